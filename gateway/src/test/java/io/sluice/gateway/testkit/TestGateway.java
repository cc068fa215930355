package io.sluice.gateway.testkit;

import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.gateway.Gateway;
import io.sluice.gateway.spi.GatewayProtocol;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A gateway on real sockets before fake shards and tenants ({@code acme} 1, {@code beta} 2). */
public final class TestGateway implements AutoCloseable {
    private final Vertx vertx;
    public final FakeShards shards;
    public final FakeTenants tenants = new FakeTenants().add(1, "acme").add(2, "beta");
    public final Gateway gateway;

    public final NoMeters meters = new NoMeters();

    public TestGateway(Vertx vertx, GatewaySettings settings, int loops) throws Exception {
        this(vertx, settings, loops, List.of());
    }

    /** @param protocols beside those of Sluice itself */
    public TestGateway(Vertx vertx, GatewaySettings settings, int loops, List<GatewayProtocol> protocols)
            throws Exception {
        this.vertx = vertx;
        shards = new FakeShards(() -> {
            Context context = Objects.requireNonNull(Vertx.currentContext());
            return task -> context.runOnContext(nothing -> task.run());
        });
        gateway = Gateway.start(new Gateway.Parts(
                        vertx,
                        "n1",
                        settings,
                        loops,
                        tenants,
                        tenants,
                        new FakeRoutingGuard(),
                        FakeTenants.KEYS,
                        shards,
                        meters,
                        request -> request.response()
                                .end("routes " + request.path() + " from "
                                        + request.remoteAddress().hostAddress()),
                        protocols,
                        () -> List.of("127.0.0.1:7610")))
                .await(20, TimeUnit.SECONDS);
    }

    /** Closes this gateway and starts another one. */
    public TestGateway restart(GatewaySettings settings, int loops) throws Exception {
        close();
        return new TestGateway(vertx, settings, loops);
    }

    @Override
    public void close() throws Exception {
        gateway.close().await(10, TimeUnit.SECONDS);
    }
}
