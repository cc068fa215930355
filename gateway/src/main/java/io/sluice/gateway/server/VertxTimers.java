package io.sluice.gateway.server;

import io.sluice.gateway.spi.Timers;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Vertx;

/** {@link Timers} of the calling event loop. */
final class VertxTimers implements Timers {
    private final Vertx vertx;

    VertxTimers(Vertx vertx) {
        this.vertx = vertx;
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public void after(long delayMs, Runnable task) {
        if (delayMs > 0) {
            vertx.setTimer(delayMs, id -> task.run());
        } else {
            VertxRuntime.afterReading(vertx.getOrCreateContext(), task);
        }
    }
}
