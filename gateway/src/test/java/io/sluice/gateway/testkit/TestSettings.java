package io.sluice.gateway.testkit;

import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.config.SluiceConfig.TlsSettings;
import java.util.List;

/** Settings of a gateway under test. */
public final class TestSettings {
    public static final int FRAME_BYTES = 1 << 20;
    public static final int SOCKETS_PER_ADDRESS = 50;

    /** Clients that mean to connect must manage it on a busy machine, where the first one takes long. */
    private static final int CONNECT_TIMEOUT_MS = 15_000;

    private static final int CONSUMERS = 4;

    private TestSettings() {}

    public static GatewaySettings plain() {
        return tls("", "");
    }

    public static GatewaySettings tls(String cert, String key) {
        return with(new TlsSettings(cert, key), CONNECT_TIMEOUT_MS, 5_000, List.of());
    }

    /** @param writeStallTimeoutMs see the setting of this name */
    public static GatewaySettings stalling(int writeStallTimeoutMs) {
        return with(new TlsSettings("", ""), CONNECT_TIMEOUT_MS, writeStallTimeoutMs, List.of());
    }

    /** Impatient with clients that do not connect. */
    public static GatewaySettings impatient(String cert, String key) {
        return with(
                new TlsSettings(cert, key), /* connectTimeoutMs= */ 500, /* writeStallTimeoutMs= */ 5_000, List.of());
    }

    /** Leaves time for the upgrade to a WebSocket on a busy machine, and little more. */
    public static GatewaySettings impatientAfterUpgrade() {
        return with(
                new TlsSettings("", ""), /* connectTimeoutMs= */ 4_000, /* writeStallTimeoutMs= */ 5_000, List.of());
    }

    /** Behind load balancers at these addresses. */
    public static GatewaySettings behind(String... proxies) {
        return with(new TlsSettings("", ""), CONNECT_TIMEOUT_MS, 5_000, List.of(proxies));
    }

    private static GatewaySettings with(
            TlsSettings tls, int connectTimeoutMs, int writeStallTimeoutMs, List<String> proxies) {
        return with(tls, connectTimeoutMs, writeStallTimeoutMs, proxies, /* graceMs= */ 5_000, CONSUMERS);
    }

    /** Consumers cannot resume. */
    public static GatewaySettings withoutGrace() {
        return with(
                new TlsSettings("", ""),
                CONNECT_TIMEOUT_MS,
                /* writeStallTimeoutMs= */ 5_000,
                List.of(),
                /* graceMs= */ 0,
                CONSUMERS);
    }

    /** A connection may have so many consumers. */
    public static GatewaySettings withConsumers(int count) {
        return with(
                new TlsSettings("", ""),
                CONNECT_TIMEOUT_MS,
                /* writeStallTimeoutMs= */ 5_000,
                List.of(),
                /* graceMs= */ 5_000,
                count);
    }

    private static GatewaySettings with(
            TlsSettings tls,
            int connectTimeoutMs,
            int writeStallTimeoutMs,
            List<String> proxies,
            int graceMs,
            int consumers) {
        return new GatewaySettings(
                "127.0.0.1",
                "",
                /* tcpPort= */ 0,
                /* httpPort= */ 0,
                tls,
                connectTimeoutMs,
                /* heartbeatMs= */ 10_000,
                FRAME_BYTES,
                /* maxConnections= */ 100,
                SOCKETS_PER_ADDRESS,
                proxies,
                /* allowedOrigins= */ List.of(),
                consumers,
                /* maxProducersPerConnection= */ 4,
                /* clientMemoryPercent= */ 20,
                /* maxPrefetchCount= */ 1_000,
                /* maxPrefetchBytes= */ 4 << 20,
                writeStallTimeoutMs,
                graceMs);
    }
}
