package io.sluice.gatewaymqtt;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The requests of one connection to the gateway core that wait for an answer. */
final class CoreRequests {
    private static final int MOST_TRIES = 8;
    private static final int LEAST_PAUSE_MS = 250;

    private final ClientConnection connection;
    private final Timers timers;
    private final Map<Integer, Consumer<Frame>> waiting = new HashMap<>(2);
    private int lastId;
    private boolean closed;

    CoreRequests(ClientConnection connection, Timers timers) {
        this.connection = connection;
        this.timers = timers;
    }

    /** @param request makes the frame, given its id @param then gets the answer, which may be a {@link Failure} */
    void ask(IntFunction<Frame> request, Consumer<Frame> then) {
        if (!closed) {
            lastId = lastId % Integer.MAX_VALUE + 1;
            waiting.put(lastId, then);
            connection.accept(request.apply(lastId));
        }
    }

    /** As {@link #ask}, but tries again over the rate of operations and during an election. Clients would not. */
    void askPatiently(IntFunction<Frame> request, Consumer<Frame> then) {
        attempt(request, then, 1);
    }

    private void attempt(IntFunction<Frame> request, Consumer<Frame> then, int tries) {
        ask(request, answer -> {
            if (answer instanceof Failure failure && failure.code().retryable() && tries < MOST_TRIES) {
                timers.after(
                        Math.max(LEAST_PAUSE_MS * tries, failure.retryAfterMs()),
                        () -> attempt(request, then, tries + 1));
            } else {
                then.accept(answer);
            }
        });
    }

    void answered(int requestId, Frame answer) {
        Consumer<Frame> then = waiting.remove(requestId);
        if (then != null) {
            then.accept(answer);
        }
    }

    void close() {
        closed = true;
        waiting.clear();
    }
}
