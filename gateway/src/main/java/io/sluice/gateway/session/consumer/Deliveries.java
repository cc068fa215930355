package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.flow.UnackedShare;
import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.SettleBatcher;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ConsumerListener;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.trace.ConsumerTrace;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.AckOverdue;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.ShardEvent.OnTrial;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries of one {@link ConsumerSession} on their way to the client. They wait here while the client does not
 * read, while its tenant is over a limit, or while a merged consumer has no capacity for them. The consumer's prefetch
 * and the tenant's memory limit how many can wait. A <em>step</em> is the piece of a run that is sent at once.
 *
 * <p><em>Invariants:</em> tags are sent in ascending order, each at most once. <em>Confined to:</em> one event loop.
 */
public final class Deliveries {
    private static final int TEXT_STEP_COUNT = 64;
    private static final int TEXT_STEP_BYTES = 16 * 1024;
    /** While this many bytes wait for the quota of unacked messages, further deliveries stay in the log. */
    private static final int MAX_OVER_QUOTA_BYTES = 256 * 1024;

    /**
     * The shard's last notice of a suspect, or of a first delivery that has failed before; null before the first
     * notice. It is never cleared, so compare its tag. Only a part of a merged consumer gets such notices.
     */
    public @Nullable OnTrial suspectNotice;

    private final SessionScope scope;
    private final ConsumerTrace trace;
    private final QueueRef queue;
    private final BufferAccount memory;
    private final UnackedShare unacked;
    private final Runnable onDrained;
    private final Runnable sendPending = this::sendPending;
    private final MemoryWaiters.Waiter heapWaiter = this::retryAfterHeapWait;
    private final ArrayDeque<Delivered> pending = new ArrayDeque<>();
    private Runnable afterSend = () -> {};
    private final int partition;
    /** Receives the deliveries of a part of a merged consumer; null if they go straight to the client. */
    private @Nullable ConsumerEvents mergedListener;
    /** Null before {@link #open}, and for a part of a merged consumer, which has one timeout for all its parts. */
    private @Nullable PlainAckTimeout timeout;
    /** The frame of the last recall, or 0. Deliveries that the shard made before it applied that frame are dropped. */
    private long recallFrame;

    private ConsumerRole role = ConsumerRole.NONE;
    private int demotions;
    private int handle;
    private long receivedTag;
    private long sentTag;
    private long deliveredTag;
    /** The highest tag that stays in the log for now; see {@link MissingDeliveries}. */
    private long deferredTag;

    private long pendingBytes;
    private long reservedBytes;
    /** Whether deliveries wait for the tenant's quota of unacked messages. */
    private boolean overQuota;

    private boolean closed;

    /**
     * With the next two fields, caches the text size of the last step, so that a waiting step is not scanned at each
     * attempt.
     */
    private long measuredTag;

    private int measuredCount;
    private long measuredBytes;

    /**
     * @param onDrained called when no delivery waits any more and the link accepts data
     */
    Deliveries(SessionScope scope, ConsumerTrace trace, QueueRef queue, Runnable onDrained) {
        this.scope = scope;
        this.trace = trace;
        this.queue = queue;
        this.partition = queue.partition();
        this.memory = scope.peer.memory().unsent();
        this.onDrained = onDrained;
        this.unacked = new UnackedShare(scope.flow.gate);
    }

    /** Continues after this tag. The client has received the earlier deliveries over another connection. */
    void startAfter(long tag) {
        receivedTag = tag;
        sentTag = tag;
        deliveredTag = tag;
    }

    /**
     * Sets the handle under which the client receives the deliveries.
     *
     * @param ackTimeout null for a part of a merged consumer
     * @param afterEach called after each delivery that was sent or recalled, or that waits for the quota
     */
    void open(int consumerHandle, @Nullable PlainAckTimeout ackTimeout, Runnable afterEach) {
        timeout = ackTimeout;
        afterSend = afterEach;
        handle = consumerHandle;
    }

    /** Sends all further events to a merged consumer, which also takes over the ack timeout. */
    public void redirectTo(ConsumerEvents to) {
        mergedListener = to;
        unacked.join(to.unackedAccount());
        stopTimeout();
        timeout = null;
    }

    private void stopTimeout() {
        if (timeout != null) {
            timeout.close();
        }
    }

    /** Returns the ack timeout. Must not be called for a part of a merged consumer, or before {@link #open}. */
    public AckTimeout ackTimeout() {
        return Objects.requireNonNull(timeout).timeout;
    }

    /** Returns whether the consumer has timed out; false for a part of a merged consumer. */
    boolean isTimedOut() {
        return timeout != null && timeout.timeout.recovery.isTimedOut();
    }

    /** Returns the merged consumer's listener for a part, and otherwise the client's link. */
    ConsumerListener listener() {
        return mergedListener == null ? scope.link : mergedListener;
    }

    public ConsumerRole role() {
        return role;
    }

    /** Stores the role with which the consumer opens. {@link #announceRole} must follow when it has its handle. */
    void startAs(ConsumerRole first) {
        role = first;
    }

    /** Applies a role that the shard reports. Ignores a repeated or an outdated report. */
    void onRole(ShardEvent.RoleChanged reported) {
        ConsumerRole before = role;
        if (reported.demotions() > demotions
                || reported.demotions() == demotions && reported.role().compareTo(before) > 0) {
            role = reported.role();
            demotions = reported.demotions();
            if (before == ConsumerRole.NONE || (before == ConsumerRole.ACTIVE) != (role == ConsumerRole.ACTIVE)) {
                announceRole();
            }
        }
    }

    void announceRole() {
        if (role != ConsumerRole.NONE && scope.clientHas(Features.ACTIVE_CONSUMER)) {
            listener().activeChanged(handle, role == ConsumerRole.ACTIVE);
        }
    }

    void onAckOverdue(AckOverdue overdue, SettleBatcher batcher) {
        if (overdue.tag() == AckOverdue.TIMED_OUT) {
            batcher.reportRecovery();
        } else if (mergedListener != null) {
            mergedListener.onAckOverdue(overdue);
        } else if (timeout != null) {
            timeout.onOverdue(overdue);
        }
    }

    /** Records that this frame recalls all unsent deliveries, including those still on their way to the gateway. */
    void recalledBy(long frame) {
        recallFrame = frame;
        scope.loop.turn().atEnd(sendPending);
    }

    private void dropRecalled() {
        while (recallFrame > 0 && !pending.isEmpty() && pending.getFirst().settledFrames() < recallFrame) {
            Delivered run = pending.removeFirst();
            releasePending(run.messages().remaining());
            sentTag = run.firstTag() + run.count() - 1;
            afterSend.run();
        }
    }

    private void releasePending(long bytes) {
        pendingBytes -= bytes;
        memory.release(bytes);
    }

    long deferredTag() {
        return deferredTag;
    }

    void deferUpTo(long tag) {
        deferredTag = tag;
        countWaiting();
    }

    /** Reports the unsent deliveries. The shard counts them as unacked, but they do not count towards the quota. */
    private void countWaiting() {
        unacked.setWaiting(closed ? 0 : Math.max(receivedTag, deferredTag) - sentTag);
    }

    /** Returns the highest tag that was sent to the client or recalled. */
    public long sentTag() {
        return sentTag;
    }

    /** Returns the highest tag that was sent to the client. Unlike {@link #sentTag}, a recall does not advance it. */
    public long deliveredTag() {
        return deliveredTag;
    }

    /** Returns how many runs wait here. */
    public int pendingCount() {
        return pending.size();
    }

    /**
     * Returns the messages that the client was sent over this connection and has not settled. The list is approximate;
     * see {@link PlainAckTimeout}.
     */
    public UnackedShare unacked() {
        return unacked;
    }

    /** Removes tags that the client has settled, perhaps not for the first time, and updates the ack timeout. */
    void onSettled(long firstTag, long lastTag) {
        removeUnacked(firstTag, lastTag);
        if (timeout != null) {
            timeout.onSettled(firstTag, lastTag);
        }
    }

    /**
     * Removes these tags from the unacked messages, without updating the ack timeout. Retries deliveries that wait for
     * the quota.
     */
    void removeUnacked(long firstTag, long lastTag) {
        unacked.settle(firstTag, lastTag);
        if (overQuota) {
            overQuota = false;
            scope.loop.turn().atEnd(sendPending);
        }
    }

    /** Returns the highest tag up to which the gateway has received all deliveries. */
    public long receivedTag() {
        return receivedTag;
    }

    /**
     * Accepts the next delivery from the shard, and sends what the limits allow. Ignores tags that were received
     * before. Returns false if there is no memory for the delivery, which must then be requested again.
     */
    boolean accept(Delivered delivered) {
        long last = delivered.firstTag() + delivered.count() - 1;
        if (last <= receivedTag) {
            return true;
        }
        unreserve();
        if (overQuota && pendingBytes >= MAX_OVER_QUOTA_BYTES
                || !takeMemory(delivered.messages().remaining())) {
            memory.waitNoMore();
            return false;
        }
        if (delivered.firstTag() <= receivedTag) {
            Delivered rest = DeliveryRuns.from(delivered, receivedTag + 1);
            memory.release(delivered.messages().remaining() - rest.messages().remaining());
            pending.addLast(rest);
        } else {
            pending.addLast(delivered);
        }
        pendingBytes += pending.getLast().messages().remaining();
        receivedTag = last;
        sendPending();
        return true;
    }

    /** Charges memory for unsent deliveries. Returns false, and charges nothing, if there is none now. */
    private boolean takeMemory(long bytes) {
        if (memory.mustDrainFor(bytes)) {
            memory.waitNoMore();
            return false;
        }
        return memory.take(bytes);
    }

    /** Returns whether no delivery waits and the link accepts data. */
    boolean isDrained() {
        return pending.isEmpty() && scope.peer.writable();
    }

    /**
     * Reserves memory for the next delivery, unless a reservation of any size exists. Returns false if there is no
     * memory now.
     */
    boolean reserve(long bytes) {
        if (reservedBytes == 0 && takeMemory(bytes)) {
            reservedBytes = bytes;
        }
        return reservedBytes > 0;
    }

    /** Releases the reserved memory, and stops waiting for memory. */
    void unreserve() {
        memory.release(reservedBytes);
        reservedBytes = 0;
        memory.waitNoMore();
    }

    /** Sends waiting deliveries until a limit is reached, and arranges to continue when that limit allows. */
    void sendPending() {
        sendWithinLimits();
        countWaiting();
    }

    private void sendWithinLimits() {
        for (dropRecalled(); !pending.isEmpty() && scope.peer.writable(); dropRecalled()) {
            int capacity =
                    mergedListener == null ? Integer.MAX_VALUE : mergedListener.requestCapacity(pending.getFirst());
            if (capacity == 0) {
                return;
            }
            if (scope.heap.blocksDeliveries()) {
                scope.peer.memory().waiters().add(heapWaiter);
                return;
            }
            if (scope.flow.deliverThrottle.paused()) {
                scope.flow.deliverThrottle.await(sendPending);
                return;
            }
            List<RuleGate> rules = scope.rules.deliverGates(queue.group(), queue.queue());
            if (scope.rules.holds(rules, sendPending)) {
                return;
            }
            Reservation text = Reservation.NONE;
            if (scope.protocolHas(Trait.ESCAPES_MESSAGES)) {
                Delivered step = textStep(pending.getFirst(), capacity);
                capacity = step.count();
                text = Reservation.forOutput(scope.peer, textBytes(step), sendPending);
            }
            if (text == null) {
                return;
            }
            overQuota = !sendNext(rules, capacity);
            text.sent();
            if (overQuota) {
                scope.flow.unackedWaiters.add(sendPending);
                scope.notifyUnackedFull();
                afterSend.run();
                return;
            }
        }
        if (isDrained()) {
            onDrained.run();
        }
    }

    private long textBytes(Delivered step) {
        if (step.firstTag() != measuredTag || step.count() != measuredCount) {
            measuredTag = step.firstTag();
            measuredCount = step.count();
            measuredBytes = scope.textBytes(step.messages(), step.count());
        }
        return measuredBytes;
    }

    /**
     * Returns the first few messages of the run. A protocol that writes messages as text converts only a few at a time,
     * so a client that does not read occupies little memory.
     */
    private static Delivered textStep(Delivered run, int capacity) {
        long byBytes = (long) TEXT_STEP_BYTES
                * run.count()
                / Math.max(1, run.messages().remaining());
        long count = Math.max(1, Math.min(byBytes, Math.min(capacity, TEXT_STEP_COUNT)));
        return count < run.count() ? DeliveryRuns.until(run, run.firstTag() + count) : run;
    }

    /**
     * Tries to send after a wait for heap. Returns true if the deliveries need no further call from the heap's waiters:
     * all are sent, or something else will trigger the next attempt.
     */
    private boolean retryAfterHeapWait() {
        sendPending();
        return pending.isEmpty()
                || overQuota
                || mergedListener != null && !scope.heap.blocksDeliveries()
                || !scope.peer.writable();
    }

    /**
     * Sends the next step, of at most {@code capacity} messages, and charges it to the rates and the quota. Returns
     * false if the quota of unacked messages allows none.
     */
    private boolean sendNext(List<RuleGate> rules, int capacity) {
        Delivered next = pending.getFirst();
        int step = rules.isEmpty()
                ? countWithinRate(next)
                : Math.min(countWithinRate(next), countWithinRules(next, rules));
        int max = unacked.take(next.firstTag(), Math.min(capacity, step));
        if (max == 0) {
            return false;
        }
        pending.removeFirst();
        if (next.count() > max) {
            pending.addFirst(DeliveryRuns.from(next, next.firstTag() + max));
            next = DeliveryRuns.until(next, next.firstTag() + max);
        }
        int bytes = next.messages().remaining();
        SessionRules.take(rules, next.count(), bytes);
        Verdict verdict = scope.flow.gate.takeDeliver(next.count(), bytes);
        if (verdict instanceof Verdict.Paced throttled) {
            scope.flow.deliverThrottle.pause(throttled);
            scope.notifyDeliverThrottled();
        }
        sentTag = next.firstTag() + next.count() - 1;
        deliveredTag = sentTag;
        if (timeout != null) {
            timeout.onSent();
        }
        scope.delivered.add(next.count());
        trace.delivered(next);
        // From here on, the link accounts for these bytes.
        releasePending(bytes);
        listener()
                .delivered(new ConsumerListener.Run(
                        handle,
                        next.firstTag(),
                        next.count(),
                        next.deliveryCount(),
                        next.timestampMs(),
                        next.settledFrames(),
                        next.deadLetter(),
                        next.messages(),
                        next.firstOffset(),
                        next.failureCount(),
                        partition,
                        /* partitionTag= */ 0));
        afterSend.run();
        return true;
    }

    /**
     * Returns how many messages of the run fit into 50 ms of the tenant's delivery rate, but at least one. Sending the
     * whole prefetch at once would cause a long pause.
     */
    private int countWithinRate(Delivered run) {
        TenantView view = scope.tenant();
        if (view == null) {
            return run.count();
        }
        Limits.Rate messages = view.limits().deliverMessages();
        Limits.Rate bytes = view.limits().deliverBytes();
        long max = messages == null ? run.count() : messages.perSecond() / 20;
        if (bytes != null) {
            max = Math.min(
                    max,
                    bytes.perSecond()
                            / 20
                            * run.count()
                            / Math.max(1, run.messages().remaining()));
        }
        return (int) Math.max(1, Math.min(run.count(), max));
    }

    /**
     * Returns how many messages of the run fit into one step of the limit rules for the group, queue or API key, but at
     * least one.
     */
    private static int countWithinRules(Delivered run, List<RuleGate> rules) {
        ClientConnection.BatchLimit step = SessionRules.step(rules);
        long byBytes = step.bytes() * run.count() / Math.max(1, run.messages().remaining());
        return (int) Math.max(1, Math.min(step.count(), byBytes));
    }

    /**
     * Drops the waiting deliveries, which stay checked out in the shard. Stops all waits and the ack timeout, and
     * releases the memory and the quota.
     */
    void close() {
        stopTimeout();
        scope.rules.forget(sendPending);
        if (scope.protocolHas(Trait.ESCAPES_MESSAGES)) {
            Reservation.cancelOutput(scope.peer, sendPending);
        }
        scope.peer.memory().waiters().remove(heapWaiter);
        closed = true;
        releasePending(pendingBytes);
        pending.clear();
        unacked.release();
        scope.flow.unackedWaiters.remove(sendPending);
        unreserve();
        scope.flow.deliverThrottle.forget(sendPending);
    }
}
