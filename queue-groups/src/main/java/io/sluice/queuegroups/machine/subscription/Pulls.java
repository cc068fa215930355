package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Selector;
import io.sluice.protocol.frame.Nack;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.ShardEvent.Received;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.PullResponses.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pull receives of one subscription. A pull receive is a single request for messages, from a client that has no
 * consumer. {@code PullCommands} calls this class for RECEIVE and SETTLE_RECEIPTS.
 *
 * <p>One internal {@link Subscriber}, the <em>holder</em>, has the leases of all pull receives. So these leases outlive
 * connections and gateways, and each has an expiry time instead. No lease expires during a <em>suspension</em>, in
 * which SUSPEND_GROUP locks the group's clients out. After an outage, a suspension or a move, the older leases get a
 * <em>grace</em>, so that delayed acks can still arrive.
 *
 * <p>A request gets one response. The gateway can request that response again until one of its messages is settled, or
 * its lease is extended by the client or expires. Request numbers ascend within an origin, so a repeated request is
 * recognized, unless its gateway was declared lost in between.
 *
 * <p><em>Invariants:</em> the holder has credit only while a dispatch serves a request.
 */
public final class Pulls {
    private static final int HEAP_BYTES = 1_350;
    private static final int LEASE_HEAP_BYTES = 190;
    private static final int REQUEST_HEAP_BYTES = 170;

    /** The bit that marks tags which encode the time of their delivery. Tags of format version 1 count from 1. */
    private static final long TIMED_TAG = 1L << 52;

    private static final long TAGS_PER_MS = 1_024;

    /**
     * The expiry of a lease that became due during a suspension, until the suspension ends. No client can request so
     * late an expiry.
     */
    private static final long SUSPENDED_END_MS = Run.NEVER / 2;

    private final GroupContext context;
    private final QueueTotals totals;
    private final Subscription subscription;
    private final ReturnedMessages returned;
    private final CheckedOutMessages checkedOut;
    private final Subscriber holder;
    private final PullResponses responses = new PullResponses();
    /** The waiting requests without a selector. The others wait in their {@link SelectorGroup}. */
    private final WaitingPulls waiting = new WaitingPulls();
    /** The waiting requests without a selector whose node may be dead. They get no messages. */
    private final WaitingPulls paused = new WaitingPulls();
    /** The highest request number of each origin. */
    private final TreeMap<Long, Long> lastRequestNumbers = new TreeMap<>();

    Pulls(
            GroupContext context,
            QueueTotals totals,
            Subscription subscription,
            ReturnedMessages returned,
            CheckedOutMessages checkedOut,
            Subscriber holder) {
        this.context = context;
        this.totals = totals;
        this.subscription = subscription;
        this.returned = returned;
        this.checkedOut = checkedOut;
        this.holder = holder;
    }

    public Subscription subscription() {
        return subscription;
    }

    Subscriber holder() {
        return holder;
    }

    /** Returns the holder of the leases if this request's response can still be repeated, else null. */
    public @Nullable Subscriber holderOf(ClientKey request) {
        return responses.find(request) == null ? null : holder;
    }

    /**
     * Adds a new request to the waiting ones, for the next dispatch. Refuses it if too many wait, or if the
     * subscription serves only one consumer. A repeated request gets its response again, or keeps waiting, or else gets
     * an empty response. With {@link FormatFeature#KEPT_LEASES}, repeating a response also makes its leases last at
     * least {@code leaseMs} from now.
     *
     * @param selector the request's own selector in a work queue; otherwise {@link Selector#ALL}
     */
    public void receive(PullRequest request, Selector selector) {
        ClientKey client = request.client();
        Response response = responses.find(client);
        if (response != null) {
            holder.attach(client, 0);
            if (context.shard().has(FormatFeature.KEPT_LEASES)) {
                extendUntil(response.firstTag(), response.lastTag(), context.nowMs() + request.leaseMs());
            }
            checkedOut.repeat(holder, response.firstTag(), response.lastTag());
            respond(response);
        } else if (isNew(client) && waitingCount() >= context.limits().maxConsumersPerQueue()) {
            refuse(client, ErrorCode.QUOTA_EXCEEDED, "too many pull receives wait in this queue");
        } else if (isNew(client) && !subscription.isShared()) {
            refuse(client, ErrorCode.FORBIDDEN, subscription.whyNotShared());
        } else if (isNew(client)) {
            lastRequestNumbers.put(client.origin(), client.sender());
            (selector.isAll() ? waiting : subscription.selectorFilter().openPullsOf(selector)).add(request);
        } else if (waitingLists().stream().noneMatch(list -> list.contains(client))) {
            respondEmpty(client);
        } else {
            paused.moveTo(waiting, client);
        }
    }

    private boolean isNew(ClientKey client) {
        Long last = lastRequestNumbers.get(client.origin());
        return last == null || last < client.sender();
    }

    /** Returns the lists of waiting requests: two for those without a selector, and one for each selector. */
    private List<WaitingPulls> waitingLists() {
        List<WaitingPulls> lists = new ArrayList<>(2);
        lists.add(waiting);
        lists.add(paused);
        subscription.selectorFilter().forEachPulls(lists::add);
        return lists;
    }

    StateHeap heap() {
        return new StateHeap(
                /* queueBytes= */ 0,
                HEAP_BYTES,
                /* backlogBytes= */ 0,
                (long) LEASE_HEAP_BYTES * holder.leaseCount(),
                (long) REQUEST_HEAP_BYTES * waitingCount());
    }

    /** Returns the number of waiting requests, with and without a selector. */
    public int waitingCount() {
        return waiting.size() + paused.size() + subscription.selectorFilter().pullCount();
    }

    WaitingPulls withoutSelector() {
        return waiting;
    }

    /**
     * Cancels a request whose client no longer waits, and sends an empty response. If the request's response can still
     * be repeated, requeues its messages without a failure. If the request has not arrived yet, it will count as a
     * repeat, and get no messages.
     */
    public void cancel(ClientKey client) {
        lastRequestNumbers.merge(client.origin(), client.sender(), Math::max);
        waitingLists().forEach(list -> list.remove(client));
        Response response = responses.find(client);
        if (response != null) {
            responses.removeContaining(response.firstTag());
            ReturnReason reason = returned.reasonOfCancel();
            subscription.settle(
                    holder,
                    new Settlement(Outcome.RELEASE, reason, /* delayMs= */ 0, response.firstTag(), response.lastTag()));
        }
        respondEmpty(client);
    }

    /**
     * Returns whether an ack would succeed: the tag is still checked out, or its message awaits redelivery and
     * {@linkplain ReturnedMessages#findSettleable may still be settled}.
     */
    public boolean canAck(long tag, long position) {
        return holder.isCheckedOut(tag) || canSettleLate(tag, position);
    }

    /**
     * Returns whether the message that was delivered under the tag waits in the redelivery queue, where its former
     * receiver may still settle it.
     *
     * <p>A restore from a backup reuses positions, so the position alone could name another message. Tags therefore
     * encode their time. A tag from before the first delivery of the message at the position belongs to another
     * message.
     */
    private boolean canSettleLate(long tag, long position) {
        WaitingRun waiting = returned.findSettleable(position);
        if (waiting == null || tag < TIMED_TAG || !context.shard().has(FormatFeature.TIMED_RECEIPTS)) {
            return waiting != null;
        }
        long pulledMs = waiting.attempts().pulledMs();
        return pulledMs > 0 && tag >= firstTagAt(pulledMs);
    }

    /** Returns the lowest tag that a delivery at that machine time can have, under {@link #TIMED_TAG}. */
    private static long firstTagAt(long timeMs) {
        return TIMED_TAG + timeMs * TAGS_PER_MS;
    }

    /**
     * Settles one message of a pull receive. Its response can no longer be repeated afterwards. A requeue also ends the
     * later leases of the message's key; after a visibility timeout, it does so only in an SQS FIFO queue.
     *
     * @param delayMs for a requeue, as in {@link Settlement}
     * @return whether the tag was still checked out
     */
    public boolean settle(long tag, Outcome outcome, ReturnReason reason, long delayMs, @Nullable FailureRef failure) {
        responses.removeContaining(tag);
        Lease lease = outcome == Outcome.REQUEUE ? holder.leaseOf(tag) : null;
        if (lease != null) {
            hideLaterOfKey(lease, tag);
        }
        return subscription.settle(holder, new Settlement(outcome, reason, delayMs, tag, tag), failure) > 0;
    }

    /**
     * Requeues the later messages of the key, and counts a failure for each, when a message of an SQS FIFO queue is
     * requeued. Their leases would block its redelivery, so they wait out their visibility timeouts in the redelivery
     * queue instead. Does nothing unless the lease is a visibility timeout.
     */
    private void hideLaterOfKey(Lease lease, long tag) {
        if (lease.run().key() != 0 && lease.attempts().visibility() && returned.isSqsFifo()) {
            Consumer<Lease> hide = later ->
                    returned.settle(later, Outcome.REQUEUE, isSuspended(later) ? 0 : later.endMs() - context.nowMs());
            checkedOut.checkIn(holder, tag + 1, lease.lastTag(), hide);
            checkedOut.checkInLaterOfKey(holder, lease.run().key(), tag, hide);
        }
    }

    /**
     * Returns whether an ack that found no message counts as successful, because it may repeat an ack whose response
     * was lost. That is so only in an SQS FIFO queue, if the message has left it.
     */
    public boolean wasAlreadyRemoved(long tag, long position) {
        return tag <= holder.lastTag() && returned.hasLeftFifoQueue(position);
    }

    /**
     * Settles or extends a message whose lease has ended, as {@link ReturnedMessages#settleLate} describes. Returns
     * whether that succeeded.
     *
     * @param outcome null to extend
     */
    public boolean settleLate(long tag, long position, @Nullable Outcome outcome, long delayMs) {
        boolean settled = canSettleLate(tag, position) && returned.settleLate(position, outcome, delayMs);
        if (settled && outcome != null && !outcome.requeues()) {
            holder.countFinish();
        }
        return settled;
    }

    /**
     * Sets a message's lease to expire {@code leaseMs} from now, even if that shortens it. Its response can no longer
     * be repeated afterwards. Returns whether the tag was still checked out.
     */
    public boolean extend(long tag, long leaseMs) {
        responses.removeContaining(tag);
        return checkedOut.extend(holder, tag, context.nowMs() + Math.min(leaseMs, Run.NEVER / 4));
    }

    /**
     * Makes a message's lease last at least {@code leaseMs} from now. Returns whether the tag was still checked out.
     */
    public boolean extendAtLeast(long tag, long leaseMs) {
        Lease lease = holder.leaseOf(tag);
        return lease != null && (lease.endMs() - context.nowMs() >= leaseMs || extend(tag, leaseMs));
    }

    /**
     * Extends a lease for a gateway that does so without a request of its client, but not beyond the queue's ack
     * timeout since the delivery. Returns whether the tag was still checked out.
     */
    public boolean renew(long tag, long leaseMs) {
        long timeoutMs = totals.definition().ackTimeoutMs();
        if (timeoutMs == 0 || tag < TIMED_TAG) {
            return extend(tag, leaseMs);
        }
        long unackedMs = context.nowMs() - (tag - TIMED_TAG) / TAGS_PER_MS;
        return extend(tag, Math.max(0, Math.min(leaseMs, timeoutMs - Math.max(0, unackedMs))));
    }

    /** Makes the leases of a range of tags last at least until that time. The range must not split a lease. */
    private void extendUntil(long firstTag, long lastTag, long untilMs) {
        holder.replace(firstTag, lastTag, lease -> lease.withEndMs(Math.max(lease.endMs(), untilMs)));
    }

    /**
     * Removes the waiting requests and the request numbers of lost gateways. Delivered messages stay checked out until
     * their leases expire.
     */
    public void removeLostGateways(Predicate<ClientKey> lost) {
        waitingLists().forEach(list -> list.removeIf(lost));
        lastRequestNumbers.keySet().removeIf(origin -> lost.test(new ClientKey(origin, 0)));
    }

    /** Returns whether {@link #pauseOrResume} would change anything. */
    public boolean isAffectedBy(GatewaySilentCommand command) {
        return (command.silent() ? waiting : paused)
                .ofNode(command.node(), command.firstBoot())
                .findAny()
                .isPresent();
    }

    /** Pauses or resumes a node's waiting requests without a selector. */
    public void pauseOrResume(GatewaySilentCommand command) {
        WaitingPulls from = command.silent() ? waiting : paused;
        WaitingPulls to = command.silent() ? paused : waiting;
        from.ofNode(command.node(), command.firstBoot()).toList().forEach(client -> from.moveTo(to, client));
    }

    /** Sends an empty response to the paused requests whose wait is over. */
    void expirePausedWaits() {
        if (!paused.isEmpty()) {
            paused.expire(context.nowMs(), this::respondEmpty);
        }
    }

    /** Visits each origin whose request numbers are stored, whether or not one of its requests waits. */
    public void forEachOrigin(LongConsumer visitor) {
        lastRequestNumbers.keySet().forEach(visitor::accept);
    }

    /** Returns whether a request without a selector waits. */
    boolean anyWaits() {
        return !waiting.isEmpty();
    }

    /** Returns whether requests without a selector wait, and none of their waits ends before that time. */
    boolean allWaitUntil(long atMs) {
        return anyWaits() && waiting.dueMs(0) >= atMs;
    }

    /** Starts to serve the list's first request: the holder gets the request's limits as its credit. */
    void beginServing(WaitingPulls list) {
        if (context.shard().has(FormatFeature.TIMED_RECEIPTS)) {
            holder.skipToTag(firstTagAt(context.nowMs()));
        }
        holder.beginPull(list.first(), context.nowMs());
    }

    /**
     * Finishes serving the list's first request. If the request got messages, removes it, responds, and returns true.
     */
    boolean endServing(WaitingPulls list) {
        PullRequest request = list.first();
        long firstTag = Objects.requireNonNull(holder.activePull()).firstTag();
        holder.endPull();
        if (firstTag > holder.lastTag()) {
            return false;
        }
        list.remove(request.client());
        Response response = new Response(request.client(), firstTag, holder.lastTag());
        responses.add(response);
        respond(response);
        return true;
    }

    /** Emits the event that ends a response and lists its messages. Their deliveries must have been emitted before. */
    private void respond(Response response) {
        List<Received.Part> parts = new ArrayList<>();
        for (Lease lease : holder.leases(response.firstTag(), response.lastTag())) {
            parts.add(new Received.Part(
                    lease.firstTag(),
                    lease.run().count(),
                    firstPulledMs(lease),
                    lease.run().position()));
        }
        context.emit(response.client(), new Received(response.client().sender(), subscription.id(), parts));
    }

    /**
     * Returns when the messages were first pulled. For SQS clients, a dead letter keeps that time from its original
     * queue.
     */
    private static long firstPulledMs(Lease lease) {
        DeadLetterOrigin origin = lease.run().origin();
        long earlierMs = lease.attempts().visibility() && origin != null ? origin.firstPulledMs() : 0;
        return earlierMs > 0 ? earlierMs : lease.attempts().pulledMs();
    }

    void respondEmpty(ClientKey client) {
        context.emit(client, new Received(client.sender(), subscription.id(), List.of()));
    }

    private void refuse(ClientKey client, ErrorCode code, String reason) {
        context.fail(client, CommandType.RECEIVE, code, reason);
    }

    /** Sends an empty response to the requests without a selector whose wait ended by that time. */
    void expireWaits(long byMs) {
        waiting.expire(byMs, this::respondEmpty);
    }

    /**
     * Counts a failure for the messages whose leases have expired, and requeues or dead-letters them, within the
     * budget. During a suspension, and for older leases during a grace, extends the leases instead.
     */
    void expireLeases(WorkBudget budget) {
        Lease lease = holder.firstToExpire();
        while (lease != null && lease.endMs() <= context.nowMs() && budget.take(1)) {
            if (context.idleClock().suspendsLeases()) {
                extendUntil(lease.firstTag(), lease.lastTag(), SUSPENDED_END_MS);
            } else if (hasGrace(lease)) {
                extendUntil(
                        lease.firstTag(), lease.lastTag(), context.idleClock().graceEndMs());
            } else {
                responses.removeContaining(lease.firstTag());
                hideLaterOfKey(lease, lease.lastTag());
                subscription.settle(
                        holder, new Settlement(Outcome.REQUEUE, Nack.QUEUE_BACKOFF, lease.firstTag(), lease.lastTag()));
            }
            lease = holder.firstToExpire();
        }
    }

    private static boolean isSuspended(Lease lease) {
        return lease.endMs() == SUSPENDED_END_MS;
    }

    /**
     * Makes the leases that became due during a suspension expire at the end of the grace that follows it. Returns
     * whether there were any.
     */
    public boolean resumeLeases() {
        long untilMs = Math.max(context.nowMs(), context.idleClock().graceEndMs());
        List<Lease> due = new ArrayList<>();
        holder.leases().forEach(lease -> {
            if (isSuspended(lease)) {
                due.add(lease);
            }
        });
        due.forEach(lease -> holder.replace(lease.firstTag(), lease.lastTag(), each -> each.withEndMs(untilMs)));
        return !due.isEmpty();
    }

    /**
     * Returns whether an outage may still delay the lease's ack. The tag shows whether the lease began before clients
     * could reach the group again.
     */
    private boolean hasGrace(Lease lease) {
        return context.nowMs() < context.idleClock().graceEndMs()
                && lease.firstTag() < firstTagAt(context.idleClock().reachableSinceMs());
    }

    /**
     * Returns when the next lease expires or the next wait of a request without a selector ends, or {@link Run#NEVER}.
     *
     * @param graceMs how long requests may outlast their wait
     */
    long nextDueMs(long graceMs) {
        Lease lease = holder.firstToExpire();
        long endMs = lease == null ? Run.NEVER : lease.endMs();
        return Math.min(endMs, Math.min(waiting.dueMs(graceMs), paused.dueMs(0)));
    }

    /** Requeues all messages that pull receives have checked out, without a failure. */
    public void requeueAll() {
        clearResponses();
        subscription.settle(
                holder, new Settlement(Outcome.RELEASE, /* delayMs= */ 0, /* firstTag= */ 1, holder.lastTag()));
    }

    /** Drops all messages that pull receives have checked out, for the purge of a work queue. */
    public void purge() {
        checkedOut.checkIn(holder, 1, holder.lastTag(), lease -> {
            responses.removeContaining(lease.firstTag());
            returned.purge(lease);
        });
    }

    /** Discards the stored responses. Must be called before all leases are ended at once. */
    void clearResponses() {
        holder.leases().forEach(lease -> responses.removeContaining(lease.firstTag()));
    }

    /** Refuses all waiting requests, because the subscription's clients are being closed. The leases stay. */
    public void close(ErrorCode code, String reason) {
        waiting.clear(client -> refuse(client, code, reason));
        paused.clear(client -> refuse(client, code, reason));
        refuseWithSelectors(code, reason);
    }

    /** Refuses the waiting requests that have a selector. */
    public void refuseWithSelectors(ErrorCode code, String reason) {
        subscription.selectorFilter().closePulls(client -> refuse(client, code, reason));
    }

    void verify() {
        responses.verify(holder);
        Check.that(!holder.hasCredit(), "pull receives have credit outside a dispatch");
        waitingLists().forEach(WaitingPulls::verify);
    }

    void write(StateWriter out) {
        holder.write(out);
        responses.write(out);
        waiting.write(out);
        if (out.has(FormatFeature.SILENT_GATEWAYS)) {
            paused.write(out);
        }
        out.varint(lastRequestNumbers.size());
        lastRequestNumbers.forEach((origin, number) -> {
            out.i64(origin);
            out.varint(number);
        });
    }

    /** Reads the state from a snapshot, except for the holder, which the caller has read. */
    void read(StateReader in) {
        responses.read(in);
        waiting.read(in);
        if (in.has(FormatFeature.SILENT_GATEWAYS)) {
            paused.read(in);
        }
        for (int left = in.count(); left > 0; left--) {
            lastRequestNumbers.put(in.i64(), in.varint());
        }
    }
}
