package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.keyed.StateCursor;
import io.sluice.queuegroups.machine.queue.keyed.StateCursors;
import io.sluice.queuegroups.machine.queue.keyed.StateUpdate;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.messages.RedriveTarget;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.queue.topic.TopicStats;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.RowSet;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.StateRow;
import io.sluice.queuegroups.machine.store.StateTable;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue of type {@code state}: it stores the newest message of each message key, its <em>value</em>, in a row of a
 * table. A message with an empty body deletes the value. A full state queue refuses updates that would exceed a limit,
 * and never drops a value for them.
 *
 * <p>Its subscriptions are those of an inner topic, to which nothing is published. They read from the table through
 * {@link StateCursors}. To <em>announce</em> an update is to mark its row as unread in each cursor whose filter
 * matches. A purge and the scan for a new subscription visit all rows, so they run in steps, in FAN_OUT commands that
 * are charged to the tenant.
 */
public final class StateQueue implements Queue {
    private static final int HEAP_BYTES = 1_200;

    /** Visiting this many rows costs about as much as delivering one run, which is one step of a dispatch. */
    private static final int ROWS_PER_STEP = 16;

    /** The steps of a {@link RoutingBudget} that it costs to announce an update to one cursor. */
    private static final int STEPS_PER_CURSOR = 8;

    /** With up to this many subscriptions, an update is charged only for its bytes, and uses no routing budget. */
    private static final int FREE_CURSORS = 16;

    private final GroupContext context;
    private final StateTable table;
    private final StateCursors cursors;
    private final TopicQueue topic;

    /** The next row that a purge visits, or {@link RowSet#NONE}. Nothing is delivered until the purge is complete. */
    private int purgeRow = RowSet.NONE;

    /** Updates from this position on came after the last purge, which therefore keeps them. */
    private long purgePosition;

    /** Whether the table was released. The command that released it may still call {@link #dispatch}. */
    private boolean released;

    StateQueue(GroupContext context, QueueDefinition definition, DeadLetters deadLetters) {
        this(context, definition, deadLetters, new StateTable(context.ledger()));
    }

    private StateQueue(GroupContext context, QueueDefinition definition, DeadLetters deadLetters, StateTable table) {
        this.context = context;
        this.table = table;
        this.cursors = new StateCursors(table, context.ledger());
        this.topic = new TopicQueue(context, definition, deadLetters, cursors);
    }

    @Override
    public QueueDefinition definition() {
        return topic.definition();
    }

    @Override
    public void redefine(QueueDefinition definition) {
        topic.redefine(definition);
    }

    @Override
    public void markChanged() {
        topic.markChanged();
    }

    @Override
    public NamedSubscriptions namedSubscriptions() {
        return topic.namedSubscriptions();
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return topic.subscriptions();
    }

    @Override
    public @Nullable Subscription subscription(long id) {
        return topic.subscription(id);
    }

    @Override
    public @Nullable Subscription join(SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        return open(spec, refuse, () -> topic.join(atEnd(spec), keyName, refuse));
    }

    @Override
    public @Nullable Subscription pullFrom(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        return open(spec, refuse, () -> topic.pullFrom(atEnd(spec), refuse));
    }

    /**
     * Replaces a start at the earliest message by one at the end, since the inner topic has no earlier messages. A
     * request that seeks stays unchanged.
     */
    private static SubscriptionSpec atEnd(SubscriptionSpec spec) {
        return spec.start().equals(StartPosition.EARLIEST) && !spec.seek()
                ? spec.withStart(StartPosition.LATEST)
                : spec;
    }

    /**
     * Opens the subscription in the inner topic. A new subscription first receives the current values, unless it starts
     * at the latest message. Refuses a selector, a start in the history, and a new subscription beyond
     * {@link StateCursors#maxSubscriptions}. Returns null after a refusal.
     *
     * @param inTopic opens the subscription in the inner topic, and returns null if that topic refuses it
     */
    private @Nullable Subscription open(
            SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse, Supplier<@Nullable Subscription> inTopic) {
        boolean isNew = !topic.hasSubscription(spec.name());
        String queue = "state queue " + definition().name();
        StartPosition.Kind start = spec.start().kind();
        if (!spec.where().isEmpty()) {
            refuse.accept(ErrorCode.FORBIDDEN, queue + " does not support where: choose message keys with a filter");
        } else if (start == StartPosition.Kind.OFFSET
                || start == StartPosition.Kind.TIME
                || start == StartPosition.Kind.LAST) {
            refuse.accept(
                    ErrorCode.FORBIDDEN,
                    queue + " keeps no history: start must be earliest or latest, is " + spec.start());
        } else if (isNew && topic.subscriptionCount() >= cursors.maxSubscriptions()) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    queue + " may have " + cursors.maxSubscriptions() + " subscriptions with its " + table.keyCount()
                            + " message keys: delete one, or share one by its name");
        } else {
            Subscription opened = inTopic.get();
            if (opened != null && isNew && start == StartPosition.Kind.LATEST) {
                cursors.open(opened.id(), spec.filter()).skipAll();
            }
            return opened;
        }
        return null;
    }

    @Override
    public void touch(Subscription subscription) {
        topic.touch(subscription);
    }

    /** Returns null: nothing can be redriven to a state queue. */
    @Override
    public @Nullable RedriveTarget redriveTarget(long subscriptionId) {
        return null;
    }

    /**
     * Rejects only a message whose key is missing or empty. A mandatory message needs no subscription, as later ones
     * receive it too.
     */
    @Override
    public @Nullable RejectReason rejectReason(NewRun single, ByteBuffer entry, boolean mandatory) {
        return StateUpdate.keyBytes(entry, single.offset()) == 0 ? RejectReason.NO_KEY : null;
    }

    /** Spends steps for each cursor that an update reaches, but none with up to {@link #FREE_CURSORS} subscriptions. */
    @Override
    public List<NewRun> prepareRouting(List<NewRun> newRuns, ByteBuffer entry, RoutingBudget budget) {
        if (topic.subscriptionCount() <= FREE_CURSORS) {
            return newRuns;
        }
        List<NewRun> singles = NewRun.singles(newRuns, entry);
        int count = 0;
        while (count < singles.size() && budget.tryContinue()) {
            byte[] key = StateUpdate.of(singles.get(count++), entry).key();
            budget.spend(
                    STEPS_PER_CURSOR * cursors.matching(ByteBuffer.wrap(key)).size());
        }
        return singles.subList(0, count);
    }

    /** Changes no state, since a state queue has nothing to free. Returns false also if a message has no key. */
    @Override
    public boolean tryFreeCapacityFor(List<NewRun> newRuns, ByteBuffer entry) {
        Map<byte[], Long> updated = new TreeMap<>(Arrays::compare);
        long keys = table.keyCount();
        long bytes = table.valueBytes();
        for (NewRun single : NewRun.singles(newRuns, entry)) {
            StateUpdate update = StateUpdate.of(single, entry);
            Long earlier = updated.put(update.key(), update.valueBytes());
            long before = earlier == null ? valueBytes(table.find(update.key())) : earlier;
            if (!fits(update, before, keys, bytes)) {
                return false;
            }
            keys += Long.signum(update.valueBytes()) - Long.signum(before);
            bytes += update.valueBytes() - before;
        }
        return true;
    }

    StateTable table() {
        return table;
    }

    static long valueBytes(@Nullable StateRow row) {
        return row == null || row.isDeleted() ? 0 : row.bytes();
    }

    /**
     * Returns whether the table can take the update. One without a key never fits. One that has a key and adds no bytes
     * always fits.
     *
     * @param before the bytes of the key's present value, or 0 if it has none
     * @param keys the number of keys with a value before the update
     * @param bytes the bytes of all values before the update
     */
    private boolean fits(StateUpdate update, long before, long keys, long bytes) {
        long addedBytes = update.valueBytes() - before;
        long maxKeys = definition().maxMessages();
        long maxBytes = definition().maxBytes();
        boolean withinLimits =
                (before > 0 || maxKeys == 0 || keys < maxKeys) && (maxBytes == 0 || bytes + addedBytes <= maxBytes);
        return update.key().length > 0 && (addedBytes <= 0 || withinLimits);
    }

    @Override
    public int offer(List<NewRun> newRuns, ByteBuffer entry) {
        int taken = 0;
        for (NewRun single : NewRun.singles(newRuns, entry)) {
            StateUpdate update = StateUpdate.of(single, entry);
            StateRow row = table.find(update.key());
            // An oversized value needs only one free byte.
            long exemptBytes = single.oversized() ? Math.max(0, update.valueBytes() - 1) : 0;
            if (!fits(update, valueBytes(row), table.keyCount(), table.valueBytes() - exemptBytes)) {
                break;
            }
            apply(update, row, false);
            taken++;
        }
        topic.totals().countAccepted(taken);
        return taken;
    }

    /**
     * Stores already confirmed messages, which all have keys, even beyond the limits: consuming frees no capacity in a
     * state queue, so they would wait forever.
     *
     * @param allDeletions whether a deletion is announced even if its key has no value; see {@link #apply}
     * @return the number of the messages
     */
    int refill(List<NewRun> singles, ByteBuffer entry, boolean allDeletions) {
        for (NewRun single : singles) {
            StateUpdate update = StateUpdate.of(single, entry);
            apply(update, table.find(update.key()), allDeletions);
        }
        return singles.size();
    }

    /**
     * Writes the update to the table, and announces it to the cursors whose filters match. An older value of the key
     * that waits for redelivery is released. Ignores the deletion of a key that has no value, unless {@code inherited}
     * is true.
     *
     * @param existing the key's row, or null if it has none
     * @param inherited whether subscriptions may have received a value of the key before the queue's type changed
     */
    private void apply(StateUpdate update, @Nullable StateRow existing, boolean inherited) {
        if (update.deletes() && valueBytes(existing) == 0 && !inherited) {
            return;
        }
        StateRow row = existing == null ? table.add(update.key(), update.message()) : existing;
        if (existing != null || update.deletes()) {
            table.update(row, update.message(), update.deletes());
        }
        cursors.onRowUpdated(row);

        for (StateCursor cursor : cursors.matching(row)) {
            Subscription subscription = cursor.announce(row.number()) ? topic.subscription(cursor.id) : null;
            if (subscription != null) {
                subscription.releaseSuperseded(row.run().key());
                topic.touch(subscription);
            }
        }
    }

    /**
     * Starts to delete all values; dispatches continue that in steps. Subscriptions receive no message about these
     * deletions.
     */
    @Override
    public void purge(PendingReleases releases) {
        purgeRow = 0;
        purgePosition = table.nextPosition();
        for (Subscription subscription : topic.subscriptions()) {
            subscription.purge();
            topic.touch(subscription);
        }
    }

    /** Continues the purge, and returns how many rows and cursors it visited. */
    private int purgeSome(int max) {
        int visits = 0;
        for (; purgeRow < table.rowCapacity() && visits < max; purgeRow++) {
            StateRow row = table.find(purgeRow);
            visits++;
            if (row != null && row.position() < purgePosition) {
                topic.totals().countDropped(row.isDeleted() ? 0 : 1, DropReason.PURGED);
                table.update(row, row.run(), true);
                cursors.onRowUpdated(row);
                for (StateCursor cursor : cursors.mayNeed(row)) {
                    cursor.removePurged(purgeRow);
                    visits++;
                }
            }
        }
        purgeRow = purgeRow == table.rowCapacity() ? RowSet.NONE : purgeRow;
        return visits;
    }

    @Override
    public QueueTotals totals() {
        return topic.totals();
    }

    /** Passes on the current values, and the deletions that a subscription has yet to settle. */
    @Override
    public void drainTo(Consumer<RunDeque> ordered, Consumer<RunDeque> unordered) {
        RunDeque values = new RunDeque();
        table.forEach(block -> true, row -> {
            if (row.position() >= purgePosition && (!row.isDeleted() || cursors.isNeeded(row))) {
                context.ledger().acquire(row.run());
                values.add(row.run());
            }
        });
        unordered.accept(values);
    }

    @Override
    public void releaseAll(PendingReleases releases) {
        topic.releaseAll(releases);
        releases.releaseLater(table);
        released = true;
    }

    /**
     * Also continues a purge and the initial scan of one new cursor, and removes the deleted rows that no cursor needs.
     * Delivers nothing until a purge is complete.
     */
    @Override
    public void dispatch() {
        if (released) {
            return;
        }
        int max = ROWS_PER_STEP * context.shard().allowedSteps(context.shard().maxFanOutRuns());
        int visits = purgeRow == RowSet.NONE ? 0 : purgeSome(max);
        if (purgeRow == RowSet.NONE) {
            visits += fillSome(max);
            topic.dispatch();
        }
        visits += cursors.removeDeleted(max);
        context.shard().consumeSteps(visits / ROWS_PER_STEP);
    }

    /** Continues the initial scan of one new cursor. Returns an upper estimate of the rows that it visited. */
    private int fillSome(int max) {
        StateCursor cursor = cursors.firstFilling();
        if (cursor == null) {
            return 0;
        }
        cursor.fill(max);
        if (!cursor.isSearching()) {
            cursors.markFilled(cursor);
        }
        Subscription subscription = topic.subscription(cursor.id);
        if (subscription != null) {
            topic.touch(subscription);
        }
        return Math.min(max, table.rowCapacity());
    }

    @Override
    public boolean needsDispatch() {
        return topic.needsDispatch() || purgeRow != RowSet.NONE || cursors.hasWork();
    }

    @Override
    public void tick(WorkBudget budget) {
        topic.tick(budget);
    }

    @Override
    public long nextDueMs() {
        return topic.nextDueMs();
    }

    @Override
    public void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        table.rewrite(wanted, wantedRun, rewriter);
        topic.rewrite(wanted, wantedRun, rewriter);
    }

    @Override
    public void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        table.forEach(wanted, row -> visitor.accept(row.run()));
        topic.forEachRun(wanted, visitor);
    }

    @Override
    public long storedMessages() {
        return table.keyCount();
    }

    @Override
    public StateHeap heap() {
        return topic.heap()
                .plus(cursors.heap())
                .plus(StateHeap.ofQueues(HEAP_BYTES))
                .plus(StateHeap.ofBacklog(table.heapBytes()));
    }

    /** The ready messages are the current values. The peek index of a value is its row number plus 1. */
    @Override
    public List<StoredMessage> peek(Peek.Part part, long after, int max) {
        if (part != Peek.Part.READY) {
            return topic.peek(part, after, max);
        }
        return PeekList.ofTable(table, after, max);
    }

    @Override
    public QueueStats stats() {
        return TopicStats.of(topic.totals(), context.nowMs(), table, subscriptions());
    }

    /** Returns the bytes of the values that subscriptions have taken and not yet settled. */
    long unsettledBytes() {
        return topic.stats().bytes();
    }

    @Override
    public QueueDetails addDetails(QueueDetails details) {
        return details.with("outdated", cursors.outdatedCount());
    }

    @Override
    public void verify() {
        table.verify();
        cursors.verify(topic.subscriptionCount());
        topic.verify();
    }

    @Override
    public void write(StateWriter out) {
        table.write(out);
        out.zigzag(purgeRow);
        out.varint(purgePosition);
        cursors.write(out);
        topic.write(out);
    }

    static StateQueue read(StateReader in, QueueDefinition definition, GroupContext context, DeadLetters deadLetters) {
        StateQueue queue = new StateQueue(context, definition, deadLetters, StateTable.read(in, context.ledger()));
        queue.purgeRow = (int) in.zigzag();
        queue.purgePosition = in.varint();
        queue.cursors.read(in);
        queue.topic.read(in);
        return queue;
    }
}
