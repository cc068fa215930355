package io.sluice.queuegroups.machine;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.Run;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Makes the machines of all shards consistent with each other after a restore or a recovery, in which their logs end at
 * different moments.
 *
 * <p>This changes the machines without log entries, so the caller must write new snapshots. <em>Confined to:</em> one
 * thread, while no node runs.
 */
public final class ShardAlignment {
    private final List<ShardMachine> shards;
    private final Map<Long, Copy> copies = new TreeMap<>();

    /** One shard's copy of a group. A group that was moving may have a copy in two shards. */
    private record Copy(int shard, GroupMachine group, long lastMoveId) {}

    private ShardAlignment(List<ShardMachine> shards) {
        this.shards = shards;
    }

    /**
     * Aborts all moves, and removes the older copy of a group that is then in two shards. Also removes the messages
     * from outboxes that their targets already have. Returns the one remaining copy of each group.
     */
    public static List<SurvivingGroup> align(List<ShardMachine> shards) {
        ShardAlignment alignment = new ShardAlignment(shards);
        for (int shard = 0; shard < shards.size(); shard++) {
            alignment.chooseCopies(shard);
        }
        shards.forEach(alignment::advanceOutboxes);
        return alignment.copies.values().stream().map(ShardAlignment::describe).toList();
    }

    /**
     * Returns the highest log index of a message in each non-empty queue of a group, by {@code group/queue}. A
     * relocated message counts with its new index. The group must exist.
     */
    public static Map<String, Long> newestEntries(ShardMachine shard, long groupId) {
        Map<String, Long> indexes = new TreeMap<>();
        GroupMachine group = Objects.requireNonNull(shard.mutableGroups().find(groupId));
        String name = withoutTenant(group);
        for (Queue queue : group.queues().all()) {
            String address = name + "/" + queue.definition().name();
            Consumer<Run> visitor = run -> indexes.merge(address, run.index(), Math::max);
            queue.forEachRun(LocationVisit.OF_MESSAGES, visitor);
            group.queues().deferred().forEachRun(queue.definition().queueId(), chunk -> true, visitor);
        }
        return indexes;
    }

    /**
     * Aborts the moves of a shard, and adds its groups to {@link #copies}. Of two copies of a group, the one whose
     * shard has ended the later move remains, or else the one that was found first. The other is removed with its
     * messages.
     */
    private void chooseCopies(int shard) {
        ShardMachine machine = shards.get(shard);
        machine.mutableMoves().abandonAll();
        for (GroupMachine group : List.copyOf(machine.mutableGroups().all())) {
            Copy copy = new Copy(shard, group, machine.mutableMoves().lastEndedId(group.groupId()));
            Copy other = group.deleted() ? null : copies.putIfAbsent(group.groupId(), copy);
            if (other != null) {
                boolean newer = copy.lastMoveId() > other.lastMoveId();
                Copy stale = newer ? other : copy;
                copies.put(group.groupId(), newer ? copy : other);
                shards.get(stale.shard()).mutableMoves().removeMovedGroup(stale.group());
            }
        }
    }

    /**
     * Advances each outbox that may be forwarded to the position that its target expects, and releases the messages
     * before it. An outbox that is behind would assign positions to new messages that the target drops as duplicates.
     */
    private void advanceOutboxes(ShardMachine machine) {
        for (OutboxId id : machine.outboxes().toForward()) {
            Copy target = copies.get(id.toGroupId());
            GroupMachine source = Objects.requireNonNull(machine.mutableGroups().find(id.groupId()));
            if (target != null) {
                if (OutboxId.isForPartition(id.toQueueId())) {
                    catchUpWithPartition(source, id);
                } else {
                    source.forwarding()
                            .catchUp(id.toQueueId(), target.group().queues().inboxes(), id.toQueueId());
                }
                machine.mutableGroups().changed(source);
            }
        }
    }

    /** Advances an outbox for another partition. It finds that partition by name, as the leader does. */
    private void catchUpWithPartition(GroupMachine home, OutboxId id) {
        long firstId = OutboxId.queueIdOf(id.toQueueId());
        String name = Partitions.group(Partitions.home(withoutTenant(home)), OutboxId.partitionOf(id.toQueueId()));
        copies.values().stream()
                .map(Copy::group)
                .filter(group -> group.tenantId() == id.tenantId()
                        && withoutTenant(group).equals(name))
                .map(GroupMachine::queues)
                .forEach(sibling -> sibling.all().stream()
                        .mapToLong(queue -> queue.definition().queueId())
                        .filter(queueId -> sibling.deadLetters()
                                        .name(queueId)
                                        .equals(home.queues().deadLetters().name(firstId))
                                && deletionIndex(sibling, queueId) == deletionIndex(home.queues(), firstId))
                        .forEach(queueId -> home.forwarding()
                                .catchUp(
                                        id.toQueueId(),
                                        sibling.inboxes(),
                                        OutboxId.inPartition(id.toQueueId(), queueId))));
    }

    /**
     * Returns the control index of the queue's soft deletion, or 0 if the queue is active. That distinguishes queues
     * with the same name.
     */
    private static long deletionIndex(Queues queues, long queueId) {
        return queues.softDeleted().has(queueId) ? queues.softDeleted().controlIndex(queueId) : 0;
    }

    /** Returns the group's name without the tenant's name, because the tenant may have been renamed. */
    private static String withoutTenant(GroupMachine group) {
        return group.name().substring(group.name().indexOf('/') + 1);
    }

    private static SurvivingGroup describe(Copy copy) {
        GroupMachine group = copy.group();
        Map<Long, SurvivingGroup.Defined> queues = new TreeMap<>();
        for (Queue queue : group.queues().all()) {
            QueueDefinition defined = queue.definition();
            if (!LocalQueueIds.isLocal(defined.queueId())) {
                NamedSubscriptions named = queue.namedSubscriptions();
                queues.put(
                        defined.queueId(),
                        new SurvivingGroup.Defined(
                                defined.name(),
                                defined.controlIndex(),
                                queue.storedMessages()
                                        + group.queues().deferred().count(defined.queueId()),
                                named == null
                                        ? new TreeMap<>()
                                        : named.softDeleted().names()));
            }
        }
        return new SurvivingGroup(
                copy.shard(),
                group.tenantId(),
                group.groupId(),
                group.name(),
                queues,
                !group.queues().softDeleted().isEmpty());
    }
}
