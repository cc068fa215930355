package io.sluice.gateway.api;

import io.sluice.gateway.spi.LoopServices;
import io.vertx.core.Future;

/** The waits of a connection that ends without its client's close. <em>Confined to:</em> its event loop. */
public record ClosingSteps(LoopServices services) {
    private static final int LINGER_MS = 300;
    private static final int FINISH_MS = 3_000;

    /** Gives the client time to read why its connection ends. */
    public void linger(Runnable close) {
        services.timers().after(LINGER_MS, close);
    }

    /** Gives publishes a limited time to get their outcomes, and these to be written. The last step may run twice. */
    public void finish(Future<?> answered, Runnable last) {
        if (!answered.isComplete()) {
            atLatest(last);
        }
        answered.onComplete(done -> services.turn().atEnd(last));
    }

    /** Runs the step when that time is over. */
    public void atLatest(Runnable last) {
        services.timers().after(FINISH_MS, last);
    }
}
