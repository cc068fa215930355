package io.sluice.gateway.session;

import io.sluice.gateway.flow.Refusal;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.tenantmanager.api.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pull receives of one session, and what it settles by receipt. Leases do not belong to it: they go on when it
 * ends.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class PullSession {
    private static final int RETRY_MS = 100;

    private final SessionScope scope;
    private final Receipts receipts;
    private final Map<Integer, PendingReceive> waiting = new HashMap<>();

    PullSession(SessionScope scope) {
        this.scope = scope;
        this.receipts = new Receipts(scope.loop.keys(), scope.principal.tenantId());
    }

    /** @param presence by which the connection may own the queue, or 0 */
    void receive(Receive wanted, QueueRef queue, long presence) {
        int id = wanted.requestId();
        String problem = wanted.spec().pullProblem();
        problem = problem == null
                ? wanted.spec().problemInVersion(scope.loop.directory().version())
                : problem;
        long bytes = scope.heap.receiveBytes(wanted.queue(), wanted.spec());
        if (wanted.maxMessages() < 1 || waiting.containsKey(id)) {
            scope.violated("RECEIVE: maxMessages must be at least 1, and no other request " + id + " may wait");
        } else if (problem != null) {
            scope.refuse(id, ErrorCode.FORBIDDEN, problem);
        } else if (mayReceive(id)
                && scope.hasHeap(
                        id, bytes + (PartitionedQueue.count(scope, queue) - 1L) * SessionHeap.PARTITION_PULL_BYTES)) {
            HeapCharge heap = scope.heap.clients.part(bytes);
            PendingReceive pending = new PendingReceive(scope, receipts, queue, id, () -> {
                waiting.remove(id);
                heap.close();
            });
            waiting.put(id, pending);
            atOperationRate(1, () -> pending.start(wanted, presence));
        }
    }

    private boolean mayReceive(int requestId) {
        if (scope.flow.gate.checkUnacked() instanceof Verdict.Refused refused) {
            refuse(requestId, Refusal.of(refused));
            return false;
        }
        String full = scope.heap.holdsDeliveries() ? scope.heap.unacked.refusal(0) : null;
        if (full != null) {
            scope.refuse(requestId, ErrorCode.QUOTA_EXCEEDED, full);
        }
        return full == null;
    }

    /** It costs the shard as much as so many scattered acks. */
    private void atOperationRate(int acks, Runnable task) {
        scope.flow.operations.settled(acks);
        if (!scope.flow.operations.holds(task)) {
            task.run();
        }
    }

    private void refuse(int requestId, Refusal refusal) {
        scope.link.send(new Failure(requestId, refusal.code(), refusal.message(), refusal.retryAfterMs()));
    }

    void followGrowth() {
        List.copyOf(waiting.values()).forEach(PendingReceive::followGrowth);
    }

    void cancel(int requestId) {
        PendingReceive pending = waiting.remove(requestId);
        if (pending != null) {
            pending.cancel();
            scope.link.send(new Received(requestId, List.of()));
        }
    }

    void settle(SettleReceipts settle) {
        int count = settle.receipts().size();
        if (!scope.loop.receipts().reserve(scope.principal.tenantId(), count)) {
            String message = "too many settlements of this tenant are under way; wait for their answers";
            refuse(settle.requestId(), new Refusal(ErrorCode.THROTTLED, message, RETRY_MS));
            return;
        }
        atOperationRate(count, () -> new Settling(settle).send());
    }

    /** The session is over: what is on its way to it returns to the queues. */
    void end() {
        List<PendingReceive> left = List.copyOf(waiting.values());
        waiting.clear();
        left.forEach(PendingReceive::cancel);
    }

    /** One SETTLE_RECEIPTS of the client, until it is answered. */
    private final class Settling {
        private final SettleReceipts settle;
        private final State[] states;
        private int open;
        private boolean failed;

        Settling(SettleReceipts settle) {
            this.settle = settle;
            this.states = new State[settle.receipts().size()];
            // One for sending them all.
            this.open = states.length + 1;
        }

        void send() {
            for (int i = 0; i < states.length; i++) {
                send(i);
            }
            close();
        }

        private void send(int i) {
            long tenantId = scope.principal.tenantId();
            Receipts.Place place = receipts.open(settle.receipts().get(i));
            Route route = place == null ? null : scope.shards.routes().find(tenantId, place.groupId());
            String queue = place == null || route == null
                    ? null
                    : scope.shards.routes().queueName(route, place.queueId());
            if (place == null || route == null || queue == null) {
                states[i] = place == null ? State.INVALID : State.GONE;
                close();
                return;
            }
            if (!LocalTargets.maySettle(scope.principal.permissions(), route.group, queue)) {
                states[i] = State.INVALID;
                close();
                return;
            }
            var action = SettleReceiptsCommand.Action.valueOf(settle.action().name());
            Settlement settlement = new Settlement(
                    place.queueId(), place.subscriptionId(), place.tag(), place.position(), action, settle.delayMs());
            Runnable traced = scope.trace.settling(place.note(), route.group, queue, settle.action());
            scope.loop.receipts().settle(route, settlement, held -> {
                failed |= held == null;
                states[i] = held != null && held ? State.DONE : State.GONE;
                if (states[i] == State.DONE) {
                    traced.run();
                }
                close();
            });
        }

        private void close() {
            if (--open > 0) {
                return;
            }
            scope.loop.receipts().release(scope.principal.tenantId(), states.length);
            if (failed) {
                scope.refuse(settle.requestId(), ErrorCode.UNAVAILABLE, "a shard does not answer; settle again");
            } else {
                scope.link.send(new ReceiptsSettled(settle.requestId(), List.of(states)));
            }
        }
    }
}
