package io.sluice.benchmark.nodes;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

/** The event loop that the clients of a benchmark share, so that they leave the other cores to the broker. */
public final class ClientLoop {
    private ClientLoop() {}

    /** The caller closes it. */
    public static Vertx start() {
        return Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true));
    }
}
