package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.ListCursor;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.PendingReleases;
import io.sluice.queuegroups.machine.store.PositionRanges;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunCodec;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.machine.subscription.WaitingRun;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A deleted subscription that can be undeleted: its settings, its cursor's position, and its unacked, unread and
 * delayed messages. {@link SoftDeletedSubscriptions} stores it. It has no cursor in any list, so it gets no new
 * messages and the topic's limits do not count its messages (ADR 0216).
 *
 * <p><em>Invariants:</em> the ledger counts each of its runs once. Only relocation changes the runs.
 */
final class SoftDeletedSubscription {
    private static final int HEAP_BYTES = 1_000;
    static final int REQUEUED_HEAP_BYTES = 200;

    final long deletionId;
    final Settings settings;
    final SavedCursor cursor;
    /**
     * The ready messages that it had not read. Empty if its list {@linkplain TopicMessageList#retains retains} them.
     */
    final RunDeque unread;
    /** The delayed messages, each with its due time as {@link Run#readyMs}. */
    final RunDeque delayed;

    /** The messages that waited for redelivery, including those that were unacked until the deletion. */
    final List<WaitingRun> requeued;
    /** The estimate at the time of the deletion. It is stored, so that all replicas count the same. */
    final long heapBytes;

    /**
     * What the subscription is recreated with.
     *
     * @param id its id, or 0 if it needs a new one because receipts of its pull receives must not settle later
     *     deliveries
     * @param ownerKeyName the name of the API key that owns it, or empty
     * @param listMatch the match of its list; if that differs from its own filter and selector, selector scans applied
     *     those
     */
    record Settings(
            long id, DurablePage.Durable durable, String ownerKeyName, ListMatch listMatch, SubscriptionMode mode) {}

    /**
     * The saved cursor and counters of the subscription.
     *
     * @param sinceMs when the cursor began; it gets no delayed message that was published earlier
     * @param missedCount the messages that were dropped or expired before it consumed them
     * @param leftCount the other messages that have left it
     */
    record SavedCursor(
            long position,
            long sinceMs,
            long missedCount,
            long leftCount,
            @Nullable PositionRanges acksAhead) {}

    /** The three kinds of saved messages. */
    private record Messages(RunDeque unread, RunDeque delayed, List<WaitingRun> requeued) {}

    private SoftDeletedSubscription(
            long deletionId, Settings settings, SavedCursor savedCursor, Messages messages, long heapBytes) {
        this.deletionId = deletionId;
        this.settings = settings;
        this.cursor = savedCursor;
        this.unread = messages.unread;
        this.delayed = messages.delayed;
        this.requeued = messages.requeued;
        this.heapBytes = heapBytes;
    }

    /**
     * Saves a subscription without consumers, with its own storage references to its messages. Unread messages that no
     * other cursor needs leave the list, unless that retains messages. The caller must remove the subscription next.
     */
    static SoftDeletedSubscription of(long deletionId, TopicSubscription from, TenantLedger ledger) {
        SubscriptionStats stats = from.stats();
        ListCursor listCursor = from.listCursor();
        long id = from.subscription().pulls() == null ? from.id() : 0;
        ListMatch list = from.list.match.withPrivateId(from.list.match.privateId());
        SavedCursor savedCursor = new SavedCursor(
                Math.max(listCursor.position(), from.list.ready.headPosition()),
                listCursor.sinceMs(),
                stats.missed(),
                Math.max(0, stats.out() - stats.missed()),
                listCursor.acksAhead());
        Messages messages = new Messages(
                from.list.retains() ? new RunDeque() : listCursor.takeUnread(),
                new RunDeque(),
                new ArrayList<>(from.subscription().redeliveries().all()));
        messages.requeued.forEach(waiting -> ledger.acquire(waiting.run()));
        from.list.forEachDelayedWithDueTime(run -> {
            if (run.publishedMs() >= savedCursor.sinceMs) {
                ledger.acquire(run);
                messages.delayed.add(run);
            }
        });
        long heapBytes = fixedHeapBytes(from)
                + messages.unread.replicatedHeapBytes()
                + messages.delayed.replicatedHeapBytes()
                + (long) REQUEUED_HEAP_BYTES * messages.requeued.size();
        return new SoftDeletedSubscription(
                deletionId,
                new Settings(id, from.settings(), from.ownerKeyName(), list, from.mode),
                savedCursor,
                messages,
                heapBytes);
    }

    /** Returns the heap that the soft-deleted subscription would take without its messages. */
    static long fixedHeapBytes(TopicSubscription from) {
        PositionRanges acksAhead = from.listCursor().acksAhead();
        return HEAP_BYTES + 2 * from.match().storedHeapBytes() + (acksAhead == null ? 0 : acksAhead.heapBytes());
    }

    long bytes() {
        return unread.bytes()
                + delayed.bytes()
                + requeued.stream().mapToLong(waiting -> waiting.run().bytes()).sum();
    }

    void releaseLater(PendingReleases releases) {
        RunDeque others = new RunDeque();
        requeued.forEach(waiting -> others.add(waiting.run()));
        List.of(unread, delayed, others).forEach(releases::releaseLater);
    }

    /** Visits the saved runs. {@code wanted} selects the chunks to decode; the requeued runs are always visited. */
    void forEachRun(Predicate<Chunk> wanted, Consumer<Run> visitor) {
        unread.forEach(wanted, visitor);
        delayed.forEach(wanted, visitor);
        requeued.forEach(waiting -> visitor.accept(waiting.run()));
    }

    /**
     * Replaces the runs that {@code wantedRun} selects by their relocated ones. Only the chunks that {@code wanted}
     * selects are searched.
     */
    void rewrite(Predicate<Chunk> wanted, Predicate<Run> wantedRun, RunDeque.Rewriter rewriter) {
        unread.rewriteAndSplit(wanted, wantedRun, rewriter);
        delayed.rewriteAndSplit(wanted, wantedRun, rewriter);
        List<WaitingRun> before = List.copyOf(requeued);
        requeued.clear();
        for (WaitingRun waiting : before) {
            if (wantedRun.test(waiting.run())) {
                rewriter.rewrite(
                        waiting.run(),
                        run -> requeued.add(new WaitingRun(run, waiting.attempts(), waiting.notBeforeMs())));
            } else {
                requeued.add(waiting);
            }
        }
    }

    void write(StateWriter out) {
        out.varint(deletionId);
        out.varint(settings.id);
        out.string(settings.durable.name());
        out.string(settings.durable.filter());
        out.string(settings.durable.where());
        out.varint(settings.durable.expireAfterMs());
        out.bool(settings.durable.paused());
        out.string(settings.ownerKeyName);
        settings.listMatch.write(out);
        if (out.has(FormatFeature.SUBSCRIPTION_MODES)) {
            out.u8(settings.mode.ordinal());
        }
        out.varint(cursor.position);
        out.i64(cursor.sinceMs);
        out.varint(cursor.missedCount);
        out.varint(cursor.leftCount);
        if (out.has(FormatFeature.ACKS_BY_OFFSET)) {
            (cursor.acksAhead == null ? new PositionRanges() : cursor.acksAhead).write(out);
        }
        unread.write(out);
        delayed.write(out);
        out.varint(requeued.size());
        RunCodec codec = new RunCodec();
        requeued.forEach(waiting -> waiting.write(codec, out));
        out.varint(heapBytes);
    }

    static SoftDeletedSubscription read(StateReader in, TenantLedger ledger) {
        long deletionId = in.varint();
        Settings settings = new Settings(
                in.varint(),
                new DurablePage.Durable(in.string(), in.string(), in.string(), in.varint(), in.bool()),
                in.string(),
                ListMatch.read(in),
                SubscriptionMode.values()[in.has(FormatFeature.SUBSCRIPTION_MODES) ? in.u8() : 0]);
        SavedCursor savedCursor = new SavedCursor(in.varint(), in.i64(), in.varint(), in.varint(), readAcksAhead(in));
        Messages messages = new Messages(RunDeque.read(in, ledger.pages()), RunDeque.read(in), new ArrayList<>());
        RunCodec codec = new RunCodec();
        for (int left = in.count(); left > 0; left--) {
            messages.requeued.add(WaitingRun.read(codec, in));
        }
        SoftDeletedSubscription softDeleted =
                new SoftDeletedSubscription(deletionId, settings, savedCursor, messages, in.varint());
        softDeleted.forEachRun(LocationVisit.OF_MESSAGES, ledger::acquire);
        return softDeleted;
    }

    private static @Nullable PositionRanges readAcksAhead(StateReader in) {
        PositionRanges ranges = in.has(FormatFeature.ACKS_BY_OFFSET) ? PositionRanges.read(in) : null;
        return ranges == null || ranges.isEmpty() ? null : ranges;
    }
}
