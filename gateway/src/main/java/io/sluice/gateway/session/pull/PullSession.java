package io.sluice.gateway.session.pull;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.IgnoredOptions;
import io.sluice.gateway.session.scope.Receipts;
import io.sluice.gateway.session.scope.SessionHeap;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.session.scope.WorkerLeases;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.spi.Operations.Pulled;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The pull receives of one session, and its settlements by receipt. Leases do not belong to the session, and continue
 * after it has ended.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class PullSession {
    private static final int RETRY_MS = 100;

    private final SessionScope scope;
    private final Receipts receipts;
    private final PulledSubscriptions subscriptions;
    private final Map<Object, PendingReceive> waiting = new LinkedHashMap<>();

    public PullSession(SessionScope scope, PulledSubscriptions subscriptions) {
        this.scope = scope;
        this.subscriptions = subscriptions;
        this.receipts = new Receipts(scope.loop.node().keys(), scope.principal.tenantId());
    }

    /**
     * Starts a pull receive, once the tenant's rate of operations allows. After a protocol violation, the returned
     * future never completes.
     *
     * @param name identifies the request for {@link #cancel}; no other pending receive may have it
     * @param sessionState the sender number of the session state through which the connection may own the queue, or 0
     * @throws Refusal if the subscription is not allowed, or the tenant is at its quota of unacked messages or of heap
     */
    public Future<Pulled> receive(Object name, Pull pull, QueueRef queue, long sessionState) {
        if (pull.spec().hasFilterOrOptions()) {
            scope.require(Features.SUBSCRIPTION_OPTIONS, "RECEIVE");
        }
        if (pull.maxMessages() < 1 || waiting.containsKey(name)) {
            scope.onViolation("RECEIVE: maxMessages must be at least 1, and no other request " + name + " may wait");
            return Promise.<Pulled>promise().future();
        }
        long bytes = scope.heap.receiveBytes(pull.queue(), pull.spec());
        admit(pull.spec(), bytes + (PartitionedQueue.count(scope, queue) - 1L) * SessionHeap.PARTITION_PULL_BYTES);
        HeapCharge heap = scope.heap.clients.part(bytes);
        PendingReceive pending = new PendingReceive(scope, receipts, subscriptions, queue, () -> {
            waiting.remove(name);
            heap.close();
        });
        waiting.put(name, pending);
        if (scope.clientHas(Features.HOLDS)) {
            pending.result.future().onSuccess(pulled -> trackLeases(pulled, PendingReceive.leaseMsOf(pull)));
        }
        pending.result.future().onSuccess(pulled -> {
            IgnoredOptions.filtered(scope, pull.queue(), pull.spec().filter());
            if (!pulled.items().isEmpty()) {
                IgnoredOptions.leased(scope, pull.queue(), PendingReceive.leaseMsOf(pull));
            }
        });
        atOperationRate(() -> pending.start(pull, sessionState));
        return pending.result.future();
    }

    private void trackLeases(Pulled pulled, int leaseMs) {
        long nowMs = nowMs();
        for (Received.Item item : pulled.items()) {
            if (scope.workerLeases == null) {
                scope.workerLeases = new WorkerLeases(scope.heap.clients.part(0));
            }
            scope.workerLeases.add(item.receipt(), leaseMs, nowMs);
        }
    }

    private long nowMs() {
        return Math.floorDiv(scope.loop.timers().nowNs(), 1_000_000);
    }

    /** Returns whether unsettled leases are tracked. That happens only for a client with {@link Features#HOLDS}. */
    public boolean hasLeases() {
        return scope.workerLeases != null && !scope.workerLeases.isEmpty();
    }

    /**
     * Extends the leases that would expire because the node has delayed the client. Call it about once a second, but
     * only while {@link #hasLeases} is true.
     */
    public void extendLeases(long msSinceHeld) {
        WorkerLeases known = Objects.requireNonNull(scope.workerLeases);
        known.renew(nowMs(), nowMs() - msSinceHeld)
                .forEach((extendMs, due) -> scope.connection
                        .ask(core -> settle(SettleReceipts.Action.KEEP, ReturnReason.NONE, extendMs, due, null))
                        .onFailure(refused -> due.forEach(known::retry))
                        .onSuccess(states -> IntStream.range(0, due.size())
                                .filter(i -> states.get(i) != State.DONE)
                                .forEach(i -> known.remove(due.get(i)))));
    }

    private void admit(SubscriptionSpec spec, long heapBytes) {
        String problem = spec.pullProblem();
        problem = problem == null ? spec.problemInVersion(scope.loop.directory().version()) : problem;
        if (problem != null) {
            throw Refusal.of(ErrorCode.FORBIDDEN, problem);
        } else if (scope.flow.gate.checkUnacked() instanceof Verdict.Refused refused) {
            throw Refusal.of(refused);
        } else if (scope.heap.blocksDeliveries()) {
            SessionScope.requireHeap(scope.heap.unacked, 0);
        }
        SessionScope.requireHeap(scope.heap.clients, heapBytes);
    }

    /**
     * Charges a receive, and runs it when the tenant's rate allows. It costs the shard as much as one range of acks.
     */
    private void atOperationRate(Runnable task) {
        scope.flow.operations.settled(1);
        if (!scope.flow.operations.holds(task)) {
            task.run();
        }
    }

    public void followNewPartitions() {
        List.copyOf(waiting.values()).forEach(PendingReceive::followNewPartitions);
    }

    /** Cancels a pending receive, which then completes without messages. Does nothing for an unknown name. */
    public void cancel(Object name) {
        PendingReceive pending = waiting.remove(name);
        if (pending != null) {
            pending.cancel();
            pending.result.tryComplete(new Pulled(List.of(), 0));
        }
    }

    /**
     * Settles or extends the deliveries of these receipts, and returns a state for each. A receipt is {@code INVALID}
     * if it is not the tenant's, or if the API key may not consume its queue. It is {@code GONE} if its queue was
     * deleted or its message is no longer checked out. The future fails if any shard does not respond, although the
     * other settlements may be applied.
     *
     * <p>Over the tenant's rate of operations, the settlements are still sent soon; only the response waits for the
     * rate.
     *
     * @throws Refusal if too many settlements of the tenant are pending, or the format version lacks the action
     */
    public Future<List<State>> settle(
            SettleReceipts.Action action,
            ReturnReason reason,
            long delayMs,
            List<byte[]> sealed,
            @Nullable FailureReason failure) {
        if (action == SettleReceipts.Action.KEEP) {
            scope.require(Features.HOLDS, "SETTLE_RECEIPTS");
        }
        if (!scope.loop.receipts().reserve(scope.principal.tenantId(), sealed.size())) {
            String message = "too many settlements of this tenant are in progress; wait for their responses";
            throw new Refusal(ErrorCode.THROTTLED, message, RETRY_MS);
        }
        if (action != SettleReceipts.Action.KEEP && scope.workerLeases != null) {
            sealed.forEach(scope.workerLeases::remove);
        }
        SettleRequest settling = new SettleRequest(action, reason, delayMs, sealed, failure);
        scope.heap.unacked.add(settling.reasonBytes());
        scope.flow.operations.settled(sealed.size());
        // Leases could expire while the tenant is throttled. So the settlements are sent soon, and only the response
        // waits for the rate. They count as pending until then.
        settling.throttled = scope.flow.operations.gathers(settling::send);
        if (!settling.throttled) {
            settling.send();
        }
        return settling.result.future();
    }

    /** Cancels the pending receives, since the session has ended. Messages on their way to it are requeued. */
    public void end() {
        List<PendingReceive> left = List.copyOf(waiting.values());
        waiting.clear();
        left.forEach(PendingReceive::cancel);
    }

    /** One SETTLE_RECEIPTS of the client, until it has its response. */
    private final class SettleRequest {
        private final Promise<List<State>> result = Promise.promise();
        private final SettleReceipts.Action action;
        private final ReturnReason reason;
        private final long delayMs;
        private final List<byte[]> sealed;
        private final @Nullable FailureReason failure;
        private final State[] states;
        private int pendingCount;
        private boolean failed;
        private boolean throttled;

        SettleRequest(
                SettleReceipts.Action action,
                ReturnReason reason,
                long delayMs,
                List<byte[]> sealed,
                @Nullable FailureReason failure) {
            this.failure = failure;
            this.action = action;
            this.reason = reason;
            this.delayMs = delayMs;
            this.sealed = sealed;
            this.states = new State[sealed.size()];
            // The additional count prevents a response before all settlements are sent.
            this.pendingCount = states.length + 1;
        }

        long reasonBytes() {
            return failure == null ? 0 : failure.heapBytes();
        }

        void send() {
            for (int i = 0; i < states.length; i++) {
                send(i);
            }
            countDown();
        }

        private void send(int i) {
            long tenantId = scope.principal.tenantId();
            Receipts.Delivery delivery = receipts.open(sealed.get(i));
            Route route = delivery == null ? null : scope.shards.routes().find(tenantId, delivery.groupId());
            String queue = delivery == null || route == null
                    ? null
                    : scope.shards.routes().queueName(route, delivery.queueId());
            if (delivery == null || route == null || queue == null) {
                states[i] = delivery == null ? State.INVALID : State.GONE;
                countDown();
                return;
            }
            if (!Receipts.maySettle(scope.principal.permissions(), route.group, queue)) {
                states[i] = State.INVALID;
                countDown();
                return;
            }
            boolean nacks = action == SettleReceipts.Action.REQUEUE && reason == ReturnReason.NONE;
            if (nacks && IgnoredOptions.skipsBackoff(scope, delayMs)) {
                IgnoredOptions.skippedBackoff(scope, route.group + "/" + queue);
            }
            Settlement settlement = new Settlement(
                    delivery.queueId(),
                    delivery.subscriptionId(),
                    delivery.tag(),
                    delivery.position(),
                    loggedAction(),
                    reason,
                    delayMs);
            Runnable traced = scope.trace.settling(delivery.note(), route.group, queue, action);
            scope.loop.receipts().settle(route, settlement, failure, wasCheckedOut -> {
                failed |= wasCheckedOut == null;
                states[i] = wasCheckedOut != null && wasCheckedOut ? State.DONE : State.GONE;
                if (states[i] == State.DONE) {
                    traced.run();
                }
                countDown();
            });
        }

        private SettleReceiptsCommand.Action loggedAction() {
            boolean renews = action == SettleReceipts.Action.EXTEND
                    && scope.protocolHas(Trait.RENEWS_LEASES)
                    && scope.clusterAllows(FormatFeature.TIMED_PULLS);
            return renews ? SettleReceiptsCommand.Action.RENEW : SettleReceiptsCommand.Action.valueOf(action.name());
        }

        private void countDown() {
            if (--pendingCount == 0 && !(throttled && scope.flow.operations.holds(this::respond))) {
                respond();
            }
        }

        private void respond() {
            scope.loop.receipts().release(scope.principal.tenantId(), states.length);
            scope.heap.unacked.add(-reasonBytes());
            if (failed) {
                result.fail(Refusal.of(ErrorCode.UNAVAILABLE, "a shard does not respond; settle again"));
            } else {
                result.complete(List.of(states));
            }
        }
    }
}
