package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.config.Config;
import com.hazelcast.internal.serialization.SerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.sluice.metrics.MicrometerMeters;
import io.vertx.core.Vertx;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GridTest {
    private static Config grid(String... flags) throws Exception {
        return Grid.hazelcast(new ConfigLoader()
                .load(null, Map.of(), List.of(flags), ProcessResources.ofHeap(512L << 20))
                .config()
                .cluster());
    }

    @Test
    void membersAreNamesOrAddressesOfBothFamilies() throws Exception {
        Config config =
                grid("--node-id", "a", "--cluster-nodes", "a=[::1]:7612,b=[fd00::2]:1:2:3,c=c.test:1:2,d=10.0.0.1:1");
        assertThat(config.getNetworkConfig().getJoin().getTcpIpConfig().getMembers())
                .containsExactly("[::1]:7614", "[fd00::2]:2", "c.test:2", "10.0.0.1:7614");
        assertThat(config.getNetworkConfig().getInterfaces().isEnabled()).isFalse();
    }

    @Test
    void theClassFilterTakesExceptionsButNotEveryClassOfTheJdk() throws Exception {
        SerializationService objects = new DefaultSerializationServiceBuilder()
                .setConfig(grid().getSerializationConfig())
                .build();
        Exception sent = new RetryableHazelcastException("again", new IOException("closed"));
        sent.addSuppressed(new IllegalStateException("and this"));
        assertThat(objects.<Exception>toObject(objects.toData(sent))).hasRootCauseMessage("closed");
        assertThatThrownBy(() -> objects.toObject(objects.toData(new File("x"))))
                .hasStackTraceContaining("java.io.File is not allowed");
    }

    @Test
    void nodesThatStayOutsideTheGridAreShown() {
        Vertx vertx = Vertx.vertx();
        AtomicInteger members = new AtomicInteger(1);
        try (MicrometerMeters meters = new MicrometerMeters(0, 0)) {
            GridWatch watch = new GridWatch(vertx, meters, () -> 3, members::get);
            watch.close();
            for (int i = 0; i < GridWatch.PATIENCE_CHECKS; i++) {
                assertThat(meters.scrape()).contains("sluice_grid_missing_nodes 0.0");
                watch.check();
            }
            assertThat(meters.scrape()).contains("sluice_grid_missing_nodes 2.0", "sluice_grid_members 1.0");
            members.set(3);
            watch.check();
            assertThat(meters.scrape()).contains("sluice_grid_missing_nodes 0.0");
        } finally {
            vertx.close().await();
        }
    }
}
