package io.sluice.gateway.session.merged;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.ShortQueues;
import io.sluice.gateway.session.consumer.ConsumerPrefetch;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.ShardSilence;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.vertx.core.Promise;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides the prefetch of one {@link MergedConsumer} among the partitions, and serves the partitions in rotation within
 * that prefetch. A <em>share</em> is the client's prefetch divided by the partition count; a busy partition gets
 * several. Each partition of a {@linkplain ShortQueues short queue} gets the whole prefetch. A consumer
 * with a priority above 0 starts with several shares, since a share that is used up lets lower priorities get messages.
 *
 * <p>Each partition may deliver at least one message, so together they may deliver more than the client accepts. A
 * partition whose messages wait in the gateway is <em>waiting</em>. If that lasts, the partition is <em>parked</em>:
 * its prefetch becomes 0, and its waiting messages are recalled for other consumers. Parked partitions are woken in
 * rotation when the client has capacity again. For doubtful messages, see {@link ConsumerPart#doubtfulTag}.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedPrefetch {
    private static final int TIMER_MS = 100;
    /** How long a partition may wait before it is parked. */
    private static final long PARK_AFTER_NS = 200_000_000L;

    private static final int MIN_BYTES = 16 * 1024;
    /**
     * When all shares add up to more than this multiple of the client's prefetch, each part that needs at most half of
     * its shares loses the other half.
     */
    private static final int MAX_OVERBOOKED = 4;

    /**
     * Each call of {@link #wake} wakes this many times as many parts as the last, until the client's prefetch is full.
     */
    private static final int WAKE_FACTOR = 4;

    /** The shares that each partition of a consumer with a priority above 0 has at least. */
    private static final int PRIORITY_SHARES = 16;

    final MergedSuspects suspects;

    private final SessionScope scope;
    private final MergedTags tags;
    private final QueueOptions options;
    private final List<ConsumerPart> parts = new ArrayList<>();
    private final ObjectLinkedOpenHashSet<ConsumerPart> waiting = new ObjectLinkedOpenHashSet<>(1);
    private final ObjectLinkedOpenHashSet<ConsumerPart> parked = new ObjectLinkedOpenHashSet<>(1);
    /** The parts whose last change of prefetch has no response yet, the oldest first. */
    private final ObjectLinkedOpenHashSet<ConsumerPart> changing = new ObjectLinkedOpenHashSet<>(1);

    private final Runnable review = this::review;
    /** The waiting part that is being served at this moment, or null. */
    private @Nullable ConsumerPart served;

    private Prefetch limit;
    /**
     * The count that is divided into shares. It is at most the tenant's quota of unacked messages. Otherwise each
     * partition would check out a whole quota, which would wait here and be unavailable to other consumers.
     */
    private int dividedCount;

    private long widenedBytes;
    /** The estimated size of the next message. */
    private int nextBytes = 1;

    private int partitionCount;
    private int minShares = 1;
    private int wakeCount = 1;
    /** The consumer's handle; 0 while no message may be sent. */
    private int handle;

    /** The response to the client's pending SET_PREFETCH, or null. */
    private @Nullable Promise<Long> response;
    /** Whether the client has requested no limit on the count. */
    private boolean unlimited;
    /** Whether the client has stopped the deliveries for good. */
    private boolean halted;

    private boolean reviewScheduled;
    private boolean timerScheduled;

    MergedPrefetch(SessionScope scope, MergedTags tags, Prefetch limit, PartitionedQueue queue) {
        this.scope = scope;
        this.tags = tags;
        this.suspects = new MergedSuspects(scope, tags, parts);
        this.limit = limit;
        this.dividedCount = limit.count();
        this.options = queue.options();
        this.partitionCount = queue.size();
    }

    Prefetch granted() {
        return limit;
    }

    /**
     * Returns the prefetch of a partition that has this many shares. A share is rounded up to one message and to
     * {@link #MIN_BYTES}, and the result never exceeds the client's prefetch.
     */
    Prefetch forShares(int shares) {
        if (ShortQueues.isShort(options, dividedCount, bytes())) {
            return new Prefetch(limit.count(), (int) bytes());
        }
        int effective = Math.max(shares, minShares);
        long count = ((long) dividedCount + partitionCount - 1) / partitionCount * effective;
        long bytes = Math.max(MIN_BYTES, bytes() / partitionCount + 1) * effective;
        return new Prefetch((int) Math.min(limit.count(), count), (int) Math.min(bytes(), bytes));
    }

    private long bytes() {
        return Math.min(Integer.MAX_VALUE, Math.max(limit.bytes(), widenedBytes));
    }

    /** Sets the consumer's priority for later shares. Sends no part a new prefetch. */
    void setPriority(int priority) {
        minShares = priority > 0 ? PRIORITY_SHARES : 1;
    }

    /** Sets the partition count for later shares. Sends no part a new prefetch. */
    void divideBy(int count) {
        partitionCount = count;
    }

    /** Starts the deliveries. */
    void open(int consumerHandle) {
        handle = consumerHandle;
        scheduleReview();
    }

    /** Adds a part that its shard has opened, and corrects its prefetch if necessary. */
    void add(ConsumerPart part) {
        parts.add(part);
        raiseShares(part);
        if (limit.count() == 0) {
            parked.add(part);
        }
        if (halted || unlimited || !part.session.prefetch().current().equals(forShares(part.shares))) {
            assign(part);
        }
    }

    void remove(ConsumerPart part) {
        parts.remove(part);
    }

    /** Applies a client's request; see {@code ClientConsumer.setPrefetch}. */
    void change(PrefetchRequest request, Prefetch bounded, @Nullable Promise<Long> awaited) {
        halted |= request.stops();
        boolean ceiling = !halted && request.isCeiling();
        int count = halted ? 0 : (ceiling ? bounded : bounded.within(scope.flow.gate.maxUnacked())).count();
        if (!ceiling && count > limit.count() && ConsumerPrefetch.refuseIfOverQuota(scope, awaited, count)) {
            return;
        }
        scope.flow.operations.charge(1);
        limit = new Prefetch(count, bounded.bytes());
        dividedCount = (int) Math.min(count, Math.max(1, scope.flow.gate.maxUnacked()));
        unlimited = request.count() == Integer.MAX_VALUE;
        response = awaited == null ? response : awaited;
        wakeCount = Math.max(1, Math.min(partitionCount, count - tags.count()));
        if (halted) {
            parked.clear();
        }
        if (count == 0) {
            List.copyOf(waiting).forEach(this::park);
            parts.forEach(this::park);
        } else {
            assignAll();
        }
        scheduleReview();
    }

    /** Continues the prefetch of a consumer from before the queue had partitions. */
    void inherit(ConsumerPrefetch earlier) {
        ConsumerPrefetch.Change last = earlier.takeLastChange();
        change(last.request(), last.bounded(), last.response());
        widen(earlier.bytes());
    }

    void widen(long bytes) {
        if (bytes > bytes()) {
            widenedBytes = bytes;
            assignAll();
            scheduleReview();
        }
    }

    private void assignAll() {
        if (isOverbooked()) {
            // The shares may stem from a lower prefetch. Each part gets back what it needs.
            parts.forEach(part -> part.shares = 1);
        }
        parts.stream().filter(part -> !parked.contains(part)).forEach(this::assign);
    }

    /**
     * Sends a part its current prefetch, which is 0 if the part is parked. A share that is used up would bring no
     * delivery, and so never grow.
     */
    private void assign(ConsumerPart part) {
        if (limit.count() > 1) {
            raiseShares(part);
        }
        if (changing.add(part)) {
            part.prefetchRequestedNs = scope.loop.timers().nowNs();
        }
        Promise<Long> applied = Promise.promise();
        applied.future().onSuccess(lastTag -> onChangeApplied(part));
        Prefetch share = parked.contains(part) ? new Prefetch(0, 1) : forShares(part.shares);
        part.session.prefetch().assign(share, unlimited, halted, applied);
    }

    /** Records that a part has applied its last change of prefetch, and has sent all earlier deliveries. */
    private void onChangeApplied(ConsumerPart part) {
        changing.remove(part);
        scheduleReview();
    }

    /** Updates the state of the suspects, and returns how many more messages the client may be sent now. */
    private long refreshCapacity() {
        return suspects.updateAndCheckBlocked() ? 0 : prefetchCapacity();
    }

    /**
     * Returns what the client's prefetch has left, regardless of suspects. As in a shard, one message of any size fits
     * while the unacked bytes are below the limit.
     */
    private long prefetchCapacity() {
        long byBytes = Math.max(tags.bytes() < bytes() ? 1 : 0, (bytes() - tags.bytes()) / nextBytes);
        return handle == 0 ? 0 : Math.max(0, Math.min(limit.count() - tags.count(), byBytes));
    }

    /**
     * Implements {@code ConsumerEvents.requestCapacity}. Returns 0 while other parts wait, unless this part is being
     * served. A part that gets 0 becomes a waiting part. The part's first message that is no redelivery ends its
     * doubtful tags.
     */
    int requestCapacity(ConsumerPart part, Delivered run) {
        suspects.beforeSend(part, run);
        part.doubtfulTag = run.deliveryCount() > 1 ? part.doubtfulTag : 0;
        boolean isNext = waiting.isEmpty() || part.equals(served);
        nextBytes = isNext ? run.messages().remaining() / run.count() : nextBytes;
        int capacity = isNext ? (int) refreshCapacity() : 0;
        if (capacity == 0 && waiting.add(part)) {
            part.waitingSinceNs = part.equals(served)
                    ? part.waitingSinceNs
                    : scope.loop.timers().nowNs();
            scheduleReview();
        }
        return capacity;
    }

    /** Records a sent run. A partition that has used up its shares gets more, so that it can fill the prefetch. */
    void onSent(ConsumerPart part, Run run) {
        suspects.onSent(part);
        part.waitingSinceNs = scope.loop.timers().nowNs();
        if (refreshCapacity() == 0) {
            wakeCount = 1;
            scheduleReview();
        }
        if (part.unackedCount < limit.count()) {
            growIfUsedUp(part);
        }
    }

    private void growIfUsedUp(ConsumerPart part) {
        if (!parked.contains(part) && raiseShares(part)) {
            assign(part);
            if (isOverbooked()) {
                parts.forEach(this::shrink);
            }
        }
    }

    private boolean isOverbooked() {
        return parts.stream().mapToInt(part -> part.shares).sum() > MAX_OVERBOOKED * partitionCount;
    }

    /** Doubles a part's shares until they suffice for one more message. Returns whether they have changed. */
    private boolean raiseShares(ConsumerPart part) {
        int before = part.shares;
        while (mayGrow(part) && !fits(part, part.shares)) {
            part.shares *= 2;
        }
        return part.shares != before;
    }

    /** A part needs more shares than there are partitions only if {@link #dividedCount} is below the prefetch. */
    private boolean mayGrow(ConsumerPart part) {
        if (part.shares < partitionCount) {
            return true;
        }
        int count = forShares(part.shares).count();
        return count < limit.count() && count <= part.unackedCount;
    }

    /** Returns whether this many shares cover the part's unacked messages and one more; true if it has none. */
    private boolean fits(ConsumerPart part, int shares) {
        Prefetch share = forShares(shares);
        return part.unackedCount == 0
                || part.unackedCount < share.count()
                        && part.unackedBytes + part.unackedBytes / part.unackedCount <= share.bytes();
    }

    private void shrink(ConsumerPart part) {
        if (part.shares > 1 && fits(part, part.shares / 2)) {
            part.shares /= 2;
            assign(part);
        }
    }

    /** Schedules {@link #review} for the end of this turn of the event loop, when all its settlements are known. */
    void scheduleReview() {
        if (!reviewScheduled && handle != 0) {
            reviewScheduled = true;
            scope.loop.turn().atEnd(review);
        }
    }

    /**
     * Wakes parked parts, and serves waiting parts. Responds to a pending change of the prefetch once the client has no
     * capacity, or once no part is parked and none has a recent change without a response.
     */
    private void review() {
        if (refreshCapacity() > 0 && !parked.isEmpty()) {
            wake();
        }
        while (!waiting.isEmpty() && refreshCapacity() > 0) {
            ConsumerPart suspect = suspects.awaited();
            serve(suspect != null && waiting.remove(suspect) ? suspect : waiting.removeFirst());
        }
        reviewScheduled = false;
        Promise<Long> awaited = response;
        if (awaited != null && (refreshCapacity() == 0 || parked.isEmpty() && !awaitsPartitions())) {
            response = null;
            awaited.complete(tags.lastTag());
        }
        if (!timerScheduled
                && (response != null || !waiting.isEmpty() || !parked.isEmpty() && prefetchCapacity() > 0)) {
            timerScheduled = true;
            scope.loop.timers().after(TIMER_MS, this::onTimer);
        }
    }

    private void serve(ConsumerPart part) {
        long before = tags.lastTag();
        served = part;
        part.session.onWritable();
        served = null;
        if (tags.lastTag() == before && waiting.contains(part)) {
            // The part could send nothing for now. It stays first, so that other parts cannot starve it.
            waiting.addAndMoveToFirst(part);
        }
    }

    /** Returns whether a recent change of a part's prefetch still lacks its response. */
    private boolean awaitsPartitions() {
        return !changing.isEmpty()
                && scope.loop.timers().nowNs() - changing.last().prefetchRequestedNs
                        < ShardSilence.PATIENCE_MS * 1_000_000L;
    }

    private void wake() {
        boolean overbooked = isOverbooked();
        for (int i = 0; i < wakeCount && !parked.isEmpty(); i++) {
            ConsumerPart part = parked.removeFirst();
            // Its shares may stem from messages that are settled by now.
            part.shares = overbooked ? 1 : part.shares;
            assign(part);
        }
        wakeCount = Math.min(partitionCount, wakeCount * WAKE_FACTOR);
    }

    /**
     * If the first waiting part has waited too long or is parked already, parks all waiting parts and all parts with
     * unacked messages; see {@link #parkUnlessAwaited} for the exceptions. Always schedules a review.
     */
    private void onTimer() {
        timerScheduled = false;
        if (!waiting.isEmpty()
                && (parked.contains(waiting.first())
                        || scope.loop.timers().nowNs() - waiting.first().waitingSinceNs >= PARK_AFTER_NS)) {
            List.copyOf(waiting).forEach(this::parkUnlessAwaited);
            // Parts with unacked messages are parked too. Otherwise they would refill the client's prefetch at each
            // ack, before a parked part has woken.
            parts.stream().filter(part -> part.unackedCount > 0).forEach(this::parkUnlessAwaited);
        }
        scheduleReview();
    }

    /**
     * Parks a part, with two exceptions: doubtful messages of the part wait in the gateway; or the part has the message
     * that {@link MergedSuspects} sends next, and the client's prefetch is not full. If that suspect were recalled
     * while the client settles its other messages, the other partitions would fill the prefetch again.
     */
    private void parkUnlessAwaited(ConsumerPart part) {
        if ((!suspects.awaits(part) || prefetchCapacity() == 0) && !part.hasPendingDoubtful()) {
            park(part);
        }
    }

    private void park(ConsumerPart part) {
        waiting.remove(part);
        if (parked.add(part)) {
            assign(part);
        }
        part.recallPending();
    }

    /**
     * Stops the deliveries, and recalls those that wait in the gateway, except in parts with doubtful messages. A
     * pending SET_PREFETCH gets no response.
     */
    void close() {
        handle = 0;
        response = null;
        for (ConsumerPart part : parts) {
            if (part.session.isActive() && !part.hasPendingDoubtful()) {
                park(part);
                part.session.settlements().recall();
                part.session.settlements().endFrame();
            }
        }
        parts.clear();
        waiting.clear();
        parked.clear();
    }
}
