package io.sluice.gateway.json;

import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.Wire;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Serves the text messages of one client as the {@link InputScheduler} admits them. The others wait for later turns.
 * Nothing more is read meanwhile, so only the rest of one read can wait.
 *
 * <p><em>Invariants:</em> messages are served in the order of their arrival. <em>Confined to:</em> the connection's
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

    MessageThrottle(InputScheduler scheduler, Wire wire) {
        this.share = scheduler.share(wire.memory());
        this.wire = wire;
    }

    /**
     * Sets the callbacks.
     *
     * @param message serves one message
     * @param end runs after the last message, when the socket is closed
     */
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
