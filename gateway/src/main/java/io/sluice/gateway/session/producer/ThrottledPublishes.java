package io.sluice.gateway.session.producer;

import io.sluice.gateway.flow.RuleDemand;
import io.sluice.gateway.session.consumer.DeliveryRuns;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.session.scope.TokenBucketWait;
import io.sluice.gateway.shards.MessageCopies;
import io.sluice.gateway.spi.Batch;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Publish;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The publishes of one {@link ProducerSession} that wait for a limit rule: the rate limit of a group, a queue or an API
 * key. Credit cannot throttle these publishes, since it is granted before the queue is known; it only limits how much
 * waits here. Publishes that have waited, or that go to one partition, also wait while the tenant is close to a refusal
 * for its own rate.
 *
 * <p>A publish that is refused rather than throttled over a rate waits here too, but only for earlier publishes and for
 * the response of the cluster's token buckets.
 *
 * <p><em>Invariants:</em> publishes leave in their order. One that is not atomic may leave in <em>pieces</em>: batches
 * of its consecutive messages. <em>Confined to:</em> one event loop.
 */
final class ThrottledPublishes {
    private static final int MAX_PIECE_COUNT = 1024;
    private static final int OVERHEAD_BYTES = 128;
    private static final int TENANT_PAUSE_MS = 100;
    private static final long RECENT_NS = 2_000_000_000L;
    private static final int THROTTLED_CREDIT = 64 * 1024;

    private final SessionScope scope;
    private final String group;

    /**
     * Whether the producer publishes to one partition. Its client has unused credit in each partition, and the sum may
     * exceed the tenant's burst. A refusal would let later messages of a key overtake earlier ones, so these publishes
     * also wait for the tenant's rate.
     */
    private final boolean toOnePartition;

    private final Function<Batch, PublishTarget.@Nullable Checked> validate;
    private final Predicate<Batch> rejects;
    private final Receiver receiver;
    private final Runnable drain = this::drain;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
    /** Null until a publish first needs the token buckets. */
    private @Nullable TokenBucketWait bucketWait;
    /** When a publish last left after it had been throttled. */
    private long waitedNs;

    /** The number of messages in all waiting publishes, as they arrived. */
    private long waitingCount;

    private long waitingBytes;
    private boolean ending;

    /** Receives a publish, or a piece of one, when its wait is over. */
    interface Receiver {
        void accept(Batch publish, boolean withinCredit, @Nullable Precheck precheck);
    }

    /**
     * The results of the checks that preceded a query of the token buckets, so that the admission need not repeat them.
     *
     * @param checked the check of the publish without its receipts and settlements
     */
    record Precheck(PublishTarget.Checked checked, RuleDemand demand) {}

    /** A waiting publish, of which {@code rest} has not been passed on yet. */
    private static final class Waiting {
        private final boolean withinCredit;
        private final long sinceNs;
        private final int count;
        private final int bytes;
        private Batch rest;

        /** Whether the publish is known to be valid, and waits for the rate limits instead of being refused. */
        private boolean throttled;

        /** Whether the publish has left the queue. */
        private boolean released;
        /** The memory that is charged for the publish; 0 until it has had to wait. */
        private long chargedBytes;

        /** Null except from a query of the token buckets to the next wait, in which queues and rules may change. */
        private @Nullable Precheck precheck;

        Waiting(Batch publish, boolean withinCredit, long sinceNs) {
            this.rest = publish;
            this.withinCredit = withinCredit;
            this.sinceNs = sinceNs;
            this.count = publish.count();
            this.bytes = publish.messages().remaining();
        }
    }

    /**
     * Creates the empty queue.
     *
     * @param group the producer's group, as its client addressed it
     * @param validate returns null unless a publish is valid and next in sequence
     * @param rejects tests whether a publish is refused, rather than throttled, over a rate
     */
    ThrottledPublishes(
            SessionScope scope,
            String group,
            Function<Batch, PublishTarget.@Nullable Checked> validate,
            Predicate<Batch> rejects,
            Receiver receiver) {
        this.scope = scope;
        this.group = group;
        this.toOnePartition = Partitions.numberIn(group) != Partitions.ALL;
        this.validate = validate;
        this.rejects = rejects;
        this.receiver = receiver;
        this.waitedNs = scope.loop.timers().nowNs() - RECENT_NS;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Returns the limit on the producer's credit. It is low after a recent wait, since a wide window would only take
     * memory and credit from the tenant's other producers.
     */
    long maxCredit() {
        return scope.rules.applyToPublishes() && scope.loop.timers().nowNs() - waitedNs < RECENT_NS
                ? THROTTLED_CREDIT
                : Long.MAX_VALUE;
    }

    /**
     * Passes the publish to the receiver, during this call if nothing delays it.
     *
     * @param withinCredit false if the receiver will refuse the publish, which then waits only for earlier publishes
     */
    void add(Batch publish, boolean withinCredit) {
        if (waiting.isEmpty()
                && !scope.rules.applyToPublishes()
                && !isRefusable(publish)
                && !(toOnePartition && scope.flow.gate.nearsPublishRefusal())) {
            receiver.accept(publish, withinCredit, null);
            return;
        }
        Waiting added = new Waiting(publish, withinCredit, scope.loop.timers().nowNs());
        waitingCount += added.count;
        waitingBytes += added.bytes;
        waiting.addLast(added);
        if (waiting.size() == 1) {
            drain();
        }
        if (!added.released) {
            retain(added);
        }
    }

    /**
     * Returns whether a rate limit may refuse the publish. It never refuses a batch of the batch throttle, or a
     * transaction that only acks.
     */
    private boolean isRefusable(Batch publish) {
        return !publish.passedThrottle() && publish.messages().hasRemaining() && rejects.test(publish);
    }

    /**
     * Prepares a publish for a wait: copies its messages, since the buffer belongs to the socket's reader, charges its
     * memory, and extends the leases that it acks.
     */
    private void retain(Waiting one) {
        Batch rest = one.rest;
        ByteBuffer copy = MessageCopies.copy(rest.messages());
        one.rest = rest.withMessages(copy);
        one.chargedBytes = copy.remaining()
                + OVERHEAD_BYTES * (1L + rest.settlements().size())
                + rest.receipts().stream()
                        .mapToLong(receipt -> OVERHEAD_BYTES + receipt.length)
                        .sum()
                + rest.sections().stream()
                        .mapToLong(ThrottledPublishes::heapBytes)
                        .sum();
        scope.peer.inflow().charge(one.chargedBytes);
        if (!one.rest.receipts().isEmpty()) {
            scope.leases().add(one.rest.receipts());
        }
    }

    private static long heapBytes(Publish.Section section) {
        Routing routing = section.routing();
        long keys = routing == null
                ? 0
                : TextHeap.bytes(routing.exchange())
                        + routing.moreKeys().stream()
                                .mapToLong(key -> OVERHEAD_BYTES + TextHeap.bytes(key))
                                .sum();
        return keys + OVERHEAD_BYTES + TextHeap.bytes(section.queue());
    }

    /** Passes publishes on until one must wait. A publish that will be refused does not wait for a limit rule. */
    private void drain() {
        while (!waiting.isEmpty()) {
            Waiting first = waiting.element();
            first.throttled = first.throttled
                    || first.withinCredit && !rejects.test(first.rest) && validate.apply(first.rest) != null;
            Batch piece = first.throttled ? nextPieceOrWait(first) : first.rest;
            if (piece == null || !first.throttled && startBucketWaitIfNeeded(first)) {
                first.precheck = null;
                return;
            }
            if (piece.count() == first.rest.count()) {
                release(waiting.remove());
            } else {
                first.rest = subBatch(first.rest, piece.count(), first.rest.count());
            }
            receiver.accept(piece, first.withinCredit, first.precheck);
        }
    }

    /** Returns whether the first publish must wait for the token buckets. May query them and start that wait. */
    private boolean startBucketWaitIfNeeded(Waiting first) {
        if (ending || !first.withinCredit || !isRefusable(first.rest)) {
            return false;
        }
        bucketWait = bucketWait == null
                ? new TokenBucketWait(scope.loop, () -> scope.connection.run(open -> drain()))
                : bucketWait;
        return bucketWait.startWaitIfNeeded(first.sinceNs, () -> queryBuckets(first));
    }

    /**
     * Queries the buckets of the tenant and of the limit rules, and stores the publish's precheck. Returns the response
     * to wait for, or null if none is needed.
     */
    private @Nullable CompletionStage<Void> queryBuckets(Waiting first) {
        long moreCount = waitingCount - first.count;
        long moreBytes = waitingBytes - first.bytes;
        CompletionStage<Void> ofTenant = scope.flow.gate.inquirePublish(first.count, first.bytes, moreCount, moreBytes);
        PublishTarget.Checked checked = scope.rules.applyToPublishes() ? validate.apply(first.rest) : null;
        if (checked == null) {
            return ofTenant;
        }
        first.precheck = new Precheck(checked, scope.rules.demand(group, first.rest));
        CompletionStage<Void> ofRules = first.precheck.demand.inquire(moreCount, moreBytes);
        return ofTenant == null ? ofRules : ofTenant;
    }

    /**
     * Admits or refuses the publishes that wait only for the token buckets, since the producer ends. A single node
     * would not have delayed them.
     */
    void stopAwaitingBuckets() {
        ending = true;
        if (bucketWait != null && bucketWait.cancel()) {
            drain();
        }
    }

    /**
     * Returns the next piece of a publish that the rate limits allow. If the publish must wait, schedules
     * {@link #drain} and returns null.
     */
    private @Nullable Batch nextPieceOrWait(Waiting first) {
        // The tenant's tokens for this credit were returned during the wait, so the tenant's rate is checked again.
        if ((first.chargedBytes > 0 || toOnePartition) && scope.flow.gate.nearsPublishRefusal()) {
            scope.loop.timers().after(TENANT_PAUSE_MS, drain);
            return null;
        }
        Batch piece = first.rest;
        if (first.chargedBytes > 0 && !piece.atomic()) {
            int share = scope.flow.gate.publishShare(piece.messages().remaining() / piece.count(), 0);
            piece = subBatch(piece, 0, Math.min(piece.count(), Math.min(share, MAX_PIECE_COUNT)));
        }
        RuleDemand demand = scope.rules.demand(group, piece);
        while (!piece.atomic() && piece.count() > 1 && !demand.fitsOneStep()) {
            piece = subBatch(piece, 0, piece.count() / 2);
            demand = scope.rules.demand(group, piece);
        }
        return scope.rules.holds(demand.gates(), drain) ? null : piece;
    }

    /** Returns the messages from {@code fromIndex} up to, but not including, {@code toIndex}. */
    private static Batch subBatch(Batch whole, int fromIndex, int toIndex) {
        ByteBuffer messages = whole.messages();
        List<Publish.Section> sections = new ArrayList<>();
        int at = messages.position();
        int index = 0;
        int end = at;
        int bytes = 0;
        for (Publish.Section section : whole.sections()) {
            int from = Math.max(0, fromIndex - index);
            int to = Math.min(section.count(), toIndex - index);
            if (from < to) {
                int start = DeliveryRuns.skip(messages, at, from);
                end = to == section.count() ? at + section.bytes() : DeliveryRuns.skip(messages, start, to - from);
                sections.add(section.resized(to - from, end - start));
                bytes += end - start;
            }
            at += section.bytes();
            index += section.count();
        }
        return new Batch(
                whole.flags(), whole.firstSequence() + fromIndex, sections, messages.slice(end - bytes, bytes));
    }

    private void release(Waiting one) {
        one.released = true;
        waitingCount -= one.count;
        waitingBytes -= one.bytes;
        if (one.chargedBytes > 0) {
            waitedNs = one.throttled ? scope.loop.timers().nowNs() : waitedNs;
            scope.peer.inflow().charge(-one.chargedBytes);
            if (!one.rest.receipts().isEmpty()) {
                scope.leases().remove(one.rest.receipts());
            }
        }
    }

    /**
     * Drops the waiting messages without an outcome. They have used no sequence numbers, and are lost unless the client
     * sends them again.
     */
    void close() {
        while (!waiting.isEmpty()) {
            release(waiting.remove());
        }
        scope.rules.forget(drain);
    }
}
