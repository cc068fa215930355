package io.sluice.gateway.session.declare;

import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardCall;
import io.sluice.gateway.shards.ShardSilence;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeclareCommand;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one declaration of a {@link DeclareSession} to all partitions of a queue. The result has the sum of their
 * message counts, and the highest of their consumer counts. A purge or a deletion goes to partition 0 first, and to the
 * others only if it has succeeded there. A later failure does not undo it.
 *
 * <p>Clients declare a queue before they use it. So a declaration that only inspects the queue skips unavailable
 * shards, unless all are unavailable, and does not wait long for late ones. Its count may then be too low. The queue
 * exists already, so a request to create it is sent as an inspection.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedDeclare {
    /** The heap that is charged for each pending request to a partition. */
    private static final int CALL_BYTES = 500;

    private final SessionScope scope;
    private final Consumer<ShardEvent> response;
    private final HeapCharge heap;
    /** The sum of the responses so far; null before the first one. */
    private ShardEvent.@Nullable Declared sum;

    private int pendingCount;
    private boolean onlyInspects;
    private boolean done;

    /**
     * @param response called once, with the sum or with the first failure
     */
    MergedDeclare(SessionScope scope, Consumer<ShardEvent> response) {
        this.scope = scope;
        this.response = response;
        this.heap = scope.heap.clients.part(0);
    }

    void send(PartitionedQueue queue, DeclareCommand requested) {
        String heapRefusal = heap.refusal((long) CALL_BYTES * queue.size());
        if (heapRefusal != null) {
            respond(new ShardEvent.Failed(0, requested.type(), ErrorCode.QUOTA_EXCEEDED, heapRefusal));
            return;
        }
        onlyInspects = requested.action() == DeclareAction.INSPECT || requested.action() == DeclareAction.MAKE;
        // MAKE becomes INSPECT: if the queue is being deleted, no sibling group may create a temporary queue in its
        // place.
        DeclareCommand command = onlyInspects
                ? new DeclareCommand(
                        DeclareAction.INSPECT,
                        requested.name(),
                        /* conditions= */ 0,
                        /* manages= */ false,
                        /* sessionState= */ 0,
                        /* room= */ 0,
                        LocalQueueSpec.NONE)
                : requested;
        Timers timers = scope.loop.timers();
        List<Route> all =
                queue.partitions().stream().map(part -> scope.route(part)).toList();
        List<Route> available = all.stream()
                .filter(route -> !route.silence.lasts(timers.nowNs()))
                .toList();
        List<Route> targets = onlyInspects && !available.isEmpty() ? available : all;
        pendingCount = targets.size();
        if (onlyInspects) {
            targets.forEach(route -> call(route, command, List.of()));
        } else {
            // Partition 0 goes first. Otherwise it could forward old messages into a partition that is already purged.
            call(all.get(0), command, all.subList(1, all.size()));
        }
        heap.set((long) CALL_BYTES * pendingCount);
        scope.flow.operations.settled(pendingCount);
    }

    /**
     * Sends the command to one partition. After its response, unless that has failed, sends it to the following ones.
     */
    private void call(Route route, DeclareCommand command, List<Route> following) {
        route.silence.asked(scope.loop.timers().nowNs());
        ShardCall.start(scope.shards, route, command, ShardCall.DEFAULT_MAX_REPEATS, event -> {
            route.silence.answered(scope.loop.timers().nowNs());
            add(event);
            if (done) {
                heap.add((long) -CALL_BYTES * following.size());
            } else {
                following.forEach(next -> call(next, command, List.of()));
            }
        });
    }

    private void add(ShardEvent event) {
        pendingCount--;
        heap.add(-CALL_BYTES);
        if (event instanceof ShardEvent.Declared one) {
            if (sum == null && onlyInspects) {
                respondAfterTimeout();
            }
            // Consumers are not added up, since a consumer of the whole queue has a part in each partition.
            sum = sum == null
                    ? one
                    : new ShardEvent.Declared(
                            /* sender= */ 0,
                            /* created= */ false,
                            /* local= */ false,
                            sum.messages() + one.messages(),
                            Math.max(sum.consumers(), one.consumers()),
                            sum.spec());
            if (pendingCount == 0) {
                respond(sum);
            }
        } else {
            respond(event);
        }
    }

    /** Responds with the sum so far if the other partitions take too long. Their time starts at the first response. */
    private void respondAfterTimeout() {
        scope.loop.timers().after(ShardSilence.PATIENCE_MS, () -> respond(Objects.requireNonNull(sum)));
    }

    private void respond(ShardEvent event) {
        if (!done) {
            done = true;
            response.accept(event);
        }
    }
}
