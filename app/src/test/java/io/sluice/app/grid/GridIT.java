package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.process.LogOutput;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.sluice.config.SluiceConfig;
import io.sluice.local.FreePorts;
import io.sluice.testsupport.Sleep;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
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

    /** The kernel accepts connections for a frozen node. Without TLS, no handshake timeout ends them. */
    @Test
    void theOutputThreadRestsWhileAPeerIsSilent() throws Exception {
        List<Integer> ports = FreePorts.choose(6);
        InetAddress host = InetAddress.getByName(SecuredMember.HOST);
        Future<Vertx> joined;
        long spentNs;
        try (ServerSocket silent = new ServerSocket(SecuredMember.gridPort(ports, 1), 8, host)) {
            silent.setSoTimeout(60_000);
            joined = Grids.join(SecuredMember.config(0, ports));
            try (Socket dialled = silent.accept()) {
                dialled.setSoTimeout(60_000);
                dialled.getInputStream().read();
                long beforeNs = Grids.outputCpuNs();
                Sleep.ms(3_000, "a thread that spins would take a core for this time");
                spentNs = Grids.outputCpuNs() - beforeNs;
            }
        }
        joined.await(60, TimeUnit.SECONDS).close().await(60, TimeUnit.SECONDS);
        assertThat(Duration.ofNanos(spentNs)).isLessThan(Duration.ofMillis(200));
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
