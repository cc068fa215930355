package io.sluice.gateway.json;

import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.Wire;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Messages of one client that a turn of the event loop does not serve any more. They wait for later turns, and nothing
 * more is read meanwhile: these are what was left of one read.
 *
 * <p><em>Invariants:</em> messages are served in the order in which they came. <em>Confined to:</em> the connection's
 * event loop.
 */
final class MessageThrottle {
    private final InputScheduler.Share share;
    private final Wire wire;
    private final ArrayDeque<String> waiting = new ArrayDeque<>();
    private final Runnable goOn = this::goOn;
    private Consumer<String> served = message -> {};
    private Runnable whenClosed = () -> {};
    private boolean closed;

    MessageThrottle(InputScheduler backlog, Wire wire) {
        this.share = backlog.share(wire.memory());
        this.wire = wire;
    }

    /** @param message serves one message @param end called after the last one, when the socket is closed */
    void serve(Consumer<String> message, Runnable end) {
        served = message;
        whenClosed = end;
    }

    void read(String message) {
        if (waiting.isEmpty() && share.admits()) {
            serve(message);
            return;
        }
        if (waiting.isEmpty()) {
            wire.read(false);
            share.continueLater(goOn);
        }
        waiting.addLast(message);
        wire.inflow().charge(message.length());
    }

    private void serve(String message) {
        served.accept(message);
        share.served(1, message.length());
    }

    private void goOn() {
        try {
            while (!waiting.isEmpty() && share.admits()) {
                String message = waiting.removeFirst();
                wire.inflow().charge(-message.length());
                serve(message);
            }
        } finally {
            continueLater();
        }
    }

    private void continueLater() {
        if (!waiting.isEmpty()) {
            share.continueLater(goOn);
        } else if (closed) {
            whenClosed.run();
        } else {
            wire.read(true);
        }
    }

    void closed() {
        closed = true;
        if (waiting.isEmpty()) {
            whenClosed.run();
        }
    }
}
