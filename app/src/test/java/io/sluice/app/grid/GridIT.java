package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.process.LogOutput;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.sluice.config.SluiceConfig;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GridIT {
    @Test
    void aSingleNodeIsClusteredAndUsesTheNativeTransport() throws Exception {
        joins("127.0.0.1");
    }

    @Test
    void aNodeJoinsOnTheAddressOfAHostName() throws Exception {
        joins("localhost");
    }

    private static void joins(String host) throws Exception {
        List<String> flags = List.of("--bus-port", "0", "--grid-port", "0", "--cluster-host", host);
        SluiceConfig config = new ConfigLoader()
                .load(null, Map.of(), flags, ProcessResources.ofHeap(512L << 20))
                .config();
        LogOutput.apply(config.logging());
        Vertx vertx = Grids.join(config).await(60, TimeUnit.SECONDS);
        try {
            assertThat(vertx.isClustered()).isTrue();
            assertThat(vertx.isNativeTransportEnabled()).isTrue();
        } finally {
            vertx.close().await(60, TimeUnit.SECONDS);
        }
    }
}
