package io.sluice.app.grid;

import io.sluice.app.tls.ClusterTls;
import io.sluice.config.SluiceConfig;
import io.sluice.log.api.PeerGreeting;
import io.sluice.metrics.Meters;
import io.sluice.metrics.MicrometerMeters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/** Starts the event bus and the grid of one node. The futures complete when it is a member of a grid. */
final class Grids {
    private Grids() {}

    static Future<Vertx> join(SluiceConfig config) {
        MicrometerMeters meters = new MicrometerMeters(0, 0);
        return join(config, null, "secret", meters).onComplete(joined -> meters.close());
    }

    /** @param tls null for none */
    static Future<Vertx> join(SluiceConfig config, ClusterTls tls, String secretId, Meters meters) {
        PeerGreeting self =
                new PeerGreeting(config.cluster().name(), config.node().id(), List.of(secretId));
        return Grid.start(config, tls, self, meters)
                .compose(vertx -> Grid.directory(vertx).joined().map(vertx));
    }
}
