package io.sluice.gateway.testkit;

import io.sluice.gateway.ClientTransport;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.junit5.VertxProvider;

/** Makes a Vert.x for one gateway at a time: two gateways in it would share their ports. */
public final class GatewayVertx implements VertxProvider {
    @Override
    public Vertx get() {
        return Vertx.builder()
                .with(new VertxOptions().setEventLoopPoolSize(2))
                .withTransport(ClientTransport.best())
                .build();
    }
}
