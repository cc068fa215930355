package io.sluice.gateway.session.scope;

import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.ShardCall;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.Payload;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the pending requests of one kind in one session: its declarations, its changes of routing, its steps of Kafka
 * transactions, its requests about deferred messages, or the changes of one session state. It also lets tasks wait
 * for the tenant's rate of operations; {@link #open} alone does not wait.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class OpenRequests {
    private static final int MAX_COUNT = 4096;
    private static final int OVERHEAD_BYTES = 512;
    private static final int RETRY_MS = 100;

    /**
     * So many retransmissions take about 15 s. A client thus learns of an unavailable shard before it abandons its
     * connection.
     */
    private static final int MAX_REPEATS = 3;

    private final SessionScope scope;
    private final Set<ShardCall> calls = new LinkedHashSet<>(0);
    private int count;
    private long chargedBytes;
    private boolean ended;

    public OpenRequests(SessionScope scope) {
        this.scope = scope;
    }

    /**
     * Starts a request, and charges it to the connection's memory until it has its response. After {@link #end}, the
     * returned future never completes.
     *
     * @param bytes the memory that the request's contents occupy
     * @param request starts the work, and completes the given promise with the response
     * @throws Refusal if {@link #MAX_COUNT} requests are pending already
     */
    public <T> Future<T> open(long bytes, Consumer<Promise<T>> request) {
        if (count >= MAX_COUNT) {
            String message = MAX_COUNT + " requests of this connection are open; wait for their responses";
            throw new Refusal(ErrorCode.THROTTLED, message, RETRY_MS);
        }
        count++;
        charge(OVERHEAD_BYTES + bytes);
        Promise<T> outcome = Promise.promise();
        request.accept(outcome);
        return Future.future(response -> outcome.future().onComplete(result -> {
            if (!ended) {
                count--;
                charge(-OVERHEAD_BYTES - bytes);
                response.handle(result);
            }
        }));
    }

    private void charge(long bytes) {
        chargedBytes += bytes;
        scope.peer.memory().received().add(bytes);
    }

    /** Charges one operation, and runs the task when the tenant's rate allows. Never runs it after {@link #end}. */
    public void chargeAndRun(Runnable task) {
        scope.flow.operations.charge(1);
        runWhenAllowed(task);
    }

    /** Like {@link #chargeAndRun}, for a task whose operation is already charged. */
    public void runWhenAllowed(Runnable task) {
        Runnable guarded = () -> {
            if (!ended) {
                task.run();
            }
        };

        if (!scope.flow.operations.holds(guarded)) {
            guarded.run();
        }
    }

    /**
     * Sends the command of an open request, and retransmits it until the request is done or {@link #end} is called.
     *
     * @param response receives the shard's response, and completes {@code done}
     */
    public void call(Route route, Payload command, Promise<?> done, Consumer<ShardEvent> response) {
        ShardCall call = ShardCall.start(scope.shards, route, command, MAX_REPEATS, response);
        calls.add(call);
        done.future().onComplete(result -> calls.remove(call));
    }

    /**
     * Releases the memory of the pending requests, and drops their responses and the tasks that wait for the rate. It
     * stops the retransmissions of {@link #call}, but the shard may still apply any command that was sent.
     */
    public void end() {
        calls.forEach(ShardCall::cancel);
        ended = true;
        charge(-chargedBytes);
    }
}
