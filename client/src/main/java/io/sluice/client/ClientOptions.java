package io.sluice.client;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a client connects; made by {@link #builder()}.
 *
 * @param seeds {@code host:port} of some nodes, tried in turn
 * @param name of this client, for the server's logs
 * @param tls whether to use TLS
 * @param trustPem certificates to trust instead of the JVM's, or null
 * @param connectTimeoutMs for one attempt, the handshake included
 * @param heartbeatMs how often both sides show that they live; a peer silent for three times as long is given up
 * @param minBackoffMs wait before the first attempt to reconnect; doubles, with jitter, up to {@code maxBackoffMs}
 * @param maxFrameBytes largest frame taken from the server
 * @param maxBodyBytes largest body after decompression
 * @param certificate that the client shows, or null
 * @param followLeader whether a busy client moves to the seed that leads its queues
 */
public record ClientOptions(
        List<String> seeds,
        String tenant,
        String key,
        String name,
        boolean tls,
        @Nullable Path trustPem,
        long connectTimeoutMs,
        int heartbeatMs,
        long minBackoffMs,
        long maxBackoffMs,
        int maxFrameBytes,
        int maxBodyBytes,
        ClientListener listener,
        @Nullable Certificate certificate,
        boolean followLeader) {

    /** PEM files of a client certificate, which are read when the client is made. */
    public record Certificate(Path chain, Path key) {}

    /** Follows the leader. */
    public ClientOptions(
            List<String> seeds,
            String tenant,
            String key,
            String name,
            boolean tls,
            @Nullable Path trustPem,
            long connectTimeoutMs,
            int heartbeatMs,
            long minBackoffMs,
            long maxBackoffMs,
            int maxFrameBytes,
            int maxBodyBytes,
            ClientListener listener,
            @Nullable Certificate certificate) {
        this(
                seeds,
                tenant,
                key,
                name,
                tls,
                trustPem,
                connectTimeoutMs,
                heartbeatMs,
                minBackoffMs,
                maxBackoffMs,
                maxFrameBytes,
                maxBodyBytes,
                listener,
                certificate,
                true);
    }

    /** Without a client certificate. */
    public ClientOptions(
            List<String> seeds,
            String tenant,
            String key,
            String name,
            boolean tls,
            @Nullable Path trustPem,
            long connectTimeoutMs,
            int heartbeatMs,
            long minBackoffMs,
            long maxBackoffMs,
            int maxFrameBytes,
            int maxBodyBytes,
            ClientListener listener) {
        this(
                seeds,
                tenant,
                key,
                name,
                tls,
                trustPem,
                connectTimeoutMs,
                heartbeatMs,
                minBackoffMs,
                maxBackoffMs,
                maxFrameBytes,
                maxBodyBytes,
                listener,
                null);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Without the key. */
    @Override
    public String toString() {
        return "ClientOptions[seeds=" + seeds + ", tenant=" + tenant + ", name=" + name + ", tls=" + tls + "]";
    }

    /** Collects options; each has a default except seeds, tenant and key. */
    public static final class Builder {
        private List<String> seeds = List.of();
        private String tenant = "";
        private String key = "";
        private String name = "java";
        private boolean tls;
        private @Nullable Path trustPem;
        private @Nullable Certificate certificate;
        private long connectTimeoutMs = 5_000;
        private int heartbeatMs = 10_000;
        private long minBackoffMs = 50;
        private long maxBackoffMs = 1_000;
        private int maxFrameBytes = 32 << 20;
        private int maxBodyBytes = 64 << 20;
        private ClientListener listener = ClientListener.NONE;
        private boolean followLeader = true;

        private Builder() {}

        /** Sets seeds, tenant and key from a {@link SluiceUrl}. {@code sluices://} switches TLS on. */
        public Builder url(@Nullable String text) {
            SluiceUrl url = SluiceUrl.parse(text);
            seeds = url.seeds();
            tenant = url.tenant();
            key = url.key();
            tls |= url.tls();
            return this;
        }

        public Builder seeds(String... hostPorts) {
            seeds = List.of(hostPorts);
            return this;
        }

        /** @param value null, such as a variable that is not set, is refused by {@link #build} */
        public Builder tenant(@Nullable String value) {
            tenant = value == null ? "" : value;
            return this;
        }

        /** @param value null, such as a variable that is not set, is refused by {@link #build} */
        public Builder key(@Nullable String value) {
            key = value == null ? "" : value;
            return this;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        /** TLS, trusting what the JVM trusts. */
        public Builder tls() {
            tls = true;
            return this;
        }

        /** TLS, trusting these certificates only. */
        public Builder tls(Path trustedPem) {
            tls = true;
            trustPem = trustedPem;
            return this;
        }

        /** TLS, and a login by this certificate in place of a key. Both are PEM files. */
        public Builder certificate(Path chain, Path privateKey) {
            tls = true;
            key = "certificate";
            certificate = new Certificate(chain, privateKey);
            return this;
        }

        public Builder connectTimeoutMs(long value) {
            connectTimeoutMs = value;
            return this;
        }

        public Builder heartbeatMs(int value) {
            heartbeatMs = value;
            return this;
        }

        public Builder backoffMs(long min, long max) {
            minBackoffMs = min;
            maxBackoffMs = max;
            return this;
        }

        public Builder maxFrameBytes(int value) {
            maxFrameBytes = value;
            return this;
        }

        public Builder maxBodyBytes(int value) {
            maxBodyBytes = value;
            return this;
        }

        public Builder listener(ClientListener value) {
            listener = value;
            return this;
        }

        /** With false, the client leaves a node only if that fails or sends it away. */
        public Builder followLeader(boolean value) {
            followLeader = value;
            return this;
        }

        /** @throws IllegalArgumentException naming the option that is missing or wrong */
        public ClientOptions build() {
            require(!seeds.isEmpty(), "seeds: at least one host:port is needed");
            seeds.forEach(NodeAddress::parse);
            require(!tenant.isBlank(), "tenant: is missing; if it comes from the environment, the variable is not set");
            require(!key.isBlank(), "key: is missing; if it comes from the environment, the variable is not set");
            require(connectTimeoutMs > 0, "connectTimeoutMs: must be above 0, is " + connectTimeoutMs);
            require(heartbeatMs >= 10, "heartbeatMs: must be at least 10, is " + heartbeatMs);
            require(
                    minBackoffMs > 0 && minBackoffMs <= maxBackoffMs,
                    "backoffMs: needs 0 < min <= max, is " + minBackoffMs + ", " + maxBackoffMs);
            require(maxFrameBytes >= 1024, "maxFrameBytes: must be at least 1024, is " + maxFrameBytes);
            require(maxBodyBytes >= 0, "maxBodyBytes: must be at least 0, is " + maxBodyBytes);
            return new ClientOptions(
                    seeds,
                    tenant,
                    key,
                    name,
                    tls,
                    trustPem,
                    connectTimeoutMs,
                    heartbeatMs,
                    minBackoffMs,
                    maxBackoffMs,
                    maxFrameBytes,
                    maxBodyBytes,
                    listener,
                    certificate,
                    followLeader);
        }

        private static void require(boolean holds, String problem) {
            if (!holds) {
                throw new IllegalArgumentException(problem);
            }
        }
    }
}
