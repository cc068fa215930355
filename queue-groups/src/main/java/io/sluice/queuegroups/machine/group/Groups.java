package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.FanOutCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.IdleClock;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IndexPages;
import io.sluice.queuegroups.machine.store.PinTable;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.machine.store.TenantUsage;
import io.sluice.queuegroups.machine.subscription.Subscription;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.longs.LongIterator;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the groups of one shard and the ids of deleted groups, and indexes the groups that have work to do.
 * {@code ShardMachine} owns the instance, and all commands and queries find their group through it.
 */
public final class Groups {
    /** The id of a deleted group only has to outlast the commands for that group which are still in transit. */
    private static final int MAX_DELETED_IDS = 10_000;

    private final ShardContext shardContext;
    private final TenantLedgers ledgers;
    private final StateMap<GroupMachine> groups = new StateMap<>();
    /** The ids of the latest groups that were deleted for good, and of all whose cleanup is not finished. */
    private final LongLinkedOpenHashSet deleted = new LongLinkedOpenHashSet();

    private final DueTimes due = new DueTimes();
    /** The groups whose topics have more messages to deliver than one command may dispatch. */
    private final LongLinkedOpenHashSet needingFanOut = new LongLinkedOpenHashSet(2);

    /** The groups that have messages or markers to forward, and are neither held nor quarantined. */
    private final LongLinkedOpenHashSet forwarding = new LongLinkedOpenHashSet(2);

    private long addedCount;

    /** Creates an instance for groups that have no index pages. */
    public Groups(ShardContext shardContext) {
        this(shardContext, IndexPages.Source.NONE);
    }

    public Groups(ShardContext shardContext, IndexPages.Source log) {
        this.ledgers = new TenantLedgers(log);
        this.shardContext = shardContext;
    }

    public PinTable pins() {
        return ledgers.pins;
    }

    public TenantLedgers ledgers() {
        return ledgers;
    }

    /**
     * Returns all groups, including deleted ones that are not cleaned up yet. During a state capture, this first
     * encodes all of them; {@link #readOnly} does not.
     */
    public Collection<GroupMachine> all() {
        return groups.all();
    }

    /**
     * Returns the tenant's stored bytes if the command can increase them without any quota throttling it; otherwise -1.
     * Call it before the command is applied, and pass the result to {@link #countUnthrottled}.
     */
    public long storedBytesIfUnthrottled(CommandReader command) {
        boolean unthrottled = switch (command.type()) {
            case FORWARD -> (command.flags() & ShardCommand.FAR_OVER_LIMIT) != 0;
            case DEFINE_GROUP, DEFINE_QUEUE, ADOPT_GROUP -> true;
            default -> false;
        };
        return unthrottled ? ledgers.usage(command.tenantId()).storageBytes() : -1;
    }

    /**
     * Records by how much an applied command has increased its tenant's stored bytes without being throttled.
     *
     * @param storedBefore the result of {@link #storedBytesIfUnthrottled} before the command was applied
     */
    public void countUnthrottled(CommandReader command, long storedBefore) {
        TenantLedger ledger = storedBefore < 0 ? null : ledgers.find(command.tenantId());
        if (ledger != null) {
            ledger.addUnthrottledGrowth(
                    ledger.usage().storageBytes() - storedBefore, command.type() == CommandType.FORWARD);
        }
    }

    /**
     * Returns the group, or null if the shard has none with this id. A group that is deleted or has moved away is still
     * found until its cleanup is finished.
     */
    @Nullable
    public GroupMachine find(long groupId) {
        return groups.find(groupId);
    }

    /**
     * Whether the group was deleted for good, so that its id is never used again. A move or a soft deletion is not
     * that. It is false again after {@link #MAX_DELETED_IDS} further deletions in this shard.
     */
    public boolean wasDeleted(long groupId) {
        return deleted.contains(groupId);
    }

    /** Creates the context for a new group, and the tenant's ledger if it is missing. */
    public GroupContext createContext(long tenantId, long groupId) {
        TenantLedger ledger = ledgers.getOrCreate(tenantId);
        return new GroupContext(
                tenantId, groupId, ledger, shardContext, groups, new IdleClock(shardContext), /* partition= */ 0);
    }

    /** Adds a group. It is not scheduled for ticks or forwarding until {@link #changed} is called for it. */
    public void add(GroupMachine group) {
        if (groups.find(group.groupId()) == null) {
            ledgers.addGroups(group.tenantId(), 1);
        }
        groups.put(group.groupId(), group);
        addedCount++;
        group.markChanged();
    }

    /** Marks the remains of a group as left behind by a move. Unlike a deleted group, it may return to this shard. */
    public void markMovedAway(long groupId) {
        deleted.remove(groupId);
        GroupMachine group = groups.find(groupId);
        if (group != null) {
            group.setMovedAway(true);
        }
    }

    /** Returns the group with the next greater id, even a deleted one, or null if there is none. */
    @Nullable
    GroupMachine after(long groupId) {
        return groups.after(groupId);
    }

    /**
     * Updates the indexes for a group that may have changed, and removes the group if it is deleted and empty. Call it
     * after every command.
     */
    public void changed(GroupMachine group) {
        group.markChanged();
        group.context().ledger().countCommand();
        if (group.quarantinedIndex() == 0) {
            group.footprint().recountSoftDeleted();
        }
        if (group.deleted() && !group.movedAway()) {
            deleted.add(group.groupId());
        }
        if (group.isRemovable()) {
            remove(group);
        }
        due.set(group.groupId(), group.isRemovable() ? Run.NEVER : group.dueMs());
        if (!group.queues().outboxes().isEmpty() && !group.isStopped() || group.markers() != null) {
            forwarding.add(group.groupId());
        } else if (!forwarding.isEmpty()) {
            forwarding.remove(group.groupId());
        }
        if (group.needsFanOut()) {
            needingFanOut.add(group.groupId());
        } else if (!needingFanOut.isEmpty()) {
            needingFanOut.remove(group.groupId());
        }
    }

    /**
     * Deletes a quarantined group at once with all its messages, including those in its outboxes. Its state may be
     * inconsistent, so this method only reads it, as a snapshot does, and releases its pins. The group has not counted
     * towards its tenant's limits since the quarantine began.
     */
    public void discard(GroupMachine group) {
        TenantLedger ledger = createContext(group.tenantId(), group.groupId()).ledger();
        group.footprint().forEachPinned(ledger::release, ledger.pages()::unpin);
        group.queues()
                .softDeleted()
                .usages()
                .forEach(load -> ledger.addSoftDeleted(-load.storageBytes(), -load.heapBytes()));
        for (Queue queue : group.queues().all()) {
            queue.subscriptions().forEach(subscription -> ledger.checkIn(subscription.unacked()));
            ledger.addOverlapBytes(-queue.overlapBytes());
        }
        group.queues().markAllChanged();
        group.markChanged();
        deleted.add(group.groupId());
        remove(group);
    }

    private void remove(GroupMachine group) {
        if (groups.find(group.groupId()) == null) {
            return;
        }
        groups.remove(group.groupId());
        ledgers.addGroups(group.tenantId(), -1);
        if (shardContext.has(FormatFeature.KEPT_GRACE)) {
            for (LongIterator oldest = deleted.iterator(); deleted.size() > MAX_DELETED_IDS && oldest.hasNext(); ) {
                // A replica that loads a snapshot would add the id of a group that is still here again.
                if (groups.find(oldest.nextLong()) == null) {
                    oldest.remove();
                }
            }
        }
    }

    /** Returns a FAN_OUT command for each group whose topics need a further command to finish their dispatch. */
    public List<ShardCommand> fanOuts() {
        return needingFanOut.isEmpty()
                ? List.of()
                : needingFanOut.longStream().mapToObj(this::fanOut).toList();
    }

    private ShardCommand fanOut(long groupId) {
        return new FanOutCommand().forGroup(groups.get(groupId).tenantId(), groupId);
    }

    /** Returns all groups without encoding them for a running state capture. The caller must not change them. */
    Iterable<GroupMachine> readOnly() {
        return groups.readOnly();
    }

    long addedCount() {
        return addedCount;
    }

    /**
     * Returns the groups that have messages or markers in outboxes, except held and quarantined ones. The outboxes of a
     * moved group belong to its new shard.
     */
    public List<GroupMachine> withOutboxes() {
        List<GroupMachine> found = new ArrayList<>();
        forwarding.forEach(groupId -> found.add(groups.get(groupId)));

        return found;
    }

    public long nextDueMs() {
        return due.nextMs();
    }

    /** Returns the ids of up to {@link WorkBudget#MAX_VISITS} groups that are due now, the longest overdue first. */
    public LongArrayList dueGroupIds() {
        return due.dueBy(shardContext.nowMs(), WorkBudget.MAX_VISITS);
    }

    /**
     * Recomputes the tenant's counts from its groups, excluding quarantined ones. An error in the middle of a change
     * leaves counts that differ from those of a restored replica, but all replicas must decide by the same counts.
     */
    public void recount(long tenantId) {
        createContext(tenantId, 0).ledger().resetLimitedCounts();
        for (GroupMachine group : groups.all()) {
            if (group.tenantId() == tenantId && group.quarantinedIndex() == 0) {
                group.footprint().addToLedger();
            }
        }
        ledgers.removeIfUnused(tenantId);
    }

    /**
     * Checks the invariants of the groups that are not quarantined. Unless one is quarantined, it also compares the
     * ledgers with a recount.
     *
     * @param otherPins adds the pins that belong to no group to the expected pins
     */
    public void verify(Consumer<PinTable> otherPins) {
        Groups expected = new Groups(shardContext);
        boolean quarantine = false;
        for (GroupMachine group : groups.all()) {
            quarantine |= group.quarantinedIndex() != 0;
            if (group.quarantinedIndex() == 0) {
                group.verify();
            }
            TenantLedger ledger =
                    expected.createContext(group.tenantId(), group.groupId()).ledger();
            group.footprint().forEachPinned(ledger::acquire, ledger.pages()::pin);
            group.footprint().addCountsTo(ledger);
            group.queues()
                    .softDeleted()
                    .usages()
                    .forEach(load -> ledger.addSoftDeleted(load.storageBytes(), load.heapBytes()));
            for (Queue queue : group.queues().all()) {
                ledger.addOverlapBytes(queue.overlapBytes());
                for (Subscription subscription : queue.subscriptions()) {
                    ledger.checkOut(subscription.unacked());
                }
            }
            ledger.addProducerBytes(group.producers().heapBytes());
            ledger.addStampBytes(group.producers().sequences.heapBytes());
            Check.same(group.dueMs(), due.dueMs(group.groupId()), "due time of a group");
        }
        otherPins.accept(expected.ledgers.pins);
        // An error in the middle of a change may have left these sums too high.
        if (!quarantine) {
            ledgers.pins.verifySame(expected.ledgers.pins);
            for (TenantLedger ledger : ledgers.all()) {
                TenantUsage recounted = expected.ledgers.usage(ledger.tenantId());
                Check.that(ledger.usage().equals(recounted), ledger.usage() + " by recount is " + recounted);
                TenantLedger counted =
                        expected.createContext(ledger.tenantId(), 0).ledger();
                Check.same(counted.stickyKeyCount(), ledger.stickyKeyCount(), "sticky keys of a tenant");
                Check.same(counted.exchangeCount(), ledger.exchangeCount(), "exchanges of a tenant");
                Check.same(counted.bindingCount(), ledger.bindingCount(), "bindings of a tenant");
                Check.same(
                        counted.counts().localQueues(), ledger.counts().localQueues(), "a tenant's temporary queues");
            }
        }
    }

    public void write(StateWriter out) {
        out.varint(deleted.size());
        deleted.forEach(out::varint);
        groups.write(out, (group, to) -> {
            to.varint(group.tenantId());
            to.varint(group.groupId());
            GroupCodec.write(group, to);
        });
    }

    public void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            deleted.add(in.varint());
        }
        for (int left = in.count(); left > 0; left--) {
            GroupMachine group = GroupCodec.read(in, createContext(in.varint(), in.varint()));
            add(group);
            changed(group);
        }
        groups.all().stream()
                .filter(group -> group.quarantinedIndex() != 0)
                .forEach(group -> recount(group.tenantId()));
    }
}
