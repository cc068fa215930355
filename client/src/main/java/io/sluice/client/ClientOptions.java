package io.sluice.client;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a client connects. Create them with {@link #builder()}.
 *
 * @param seeds {@code host:port} of some nodes, which the client tries one after the other
 * @param tenant the name of the tenant
 * @param key the API key
 * @param name the name of this client in the server's logs
 * @param tls whether to use TLS
 * @param trustPem a PEM file of certificates to trust instead of the JVM's, or null
 * @param connectTimeoutMs the timeout of one connection attempt, including the handshake
 * @param heartbeatMs the interval of heartbeats in both directions; the connection is closed if the peer sends nothing
 *     for three intervals
 * @param minBackoffMs the wait before the first attempt to reconnect; it doubles, with jitter, up to
 *     {@code maxBackoffMs}
 * @param maxFrameBytes the largest frame that the client accepts from the server
 * @param maxBodyBytes the largest body that the client accepts, after decompression
 * @param certificate the client certificate, or null
 * @param followLeader whether a busy client moves its connection to the seed that leads its queues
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
        boolean followLeader,
        boolean exceptionReasons) {

    /** The PEM files of a client certificate, which are read when the client is created. */
    public record Certificate(Path chain, Path key) {}

    /** Creates options with {@code exceptionReasons} set to true. */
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
            @Nullable Certificate certificate,
            boolean followLeader) {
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
                followLeader,
                /* exceptionReasons= */ true);
    }

    /** Creates options with {@code followLeader} set to true. */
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

    /** Creates options without a client certificate, and with {@code followLeader} set to true. */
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

    /** Returns a summary that omits the API key. */
    @Override
    public String toString() {
        return "ClientOptions[seeds=" + seeds + ", tenant=" + tenant + ", name=" + name + ", tls=" + tls + "]";
    }

    /** Builds {@link ClientOptions}. Each option has a default, except the seeds, the tenant and the API key. */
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
        private boolean exceptionReasons = true;

        private Builder() {}

        /** Sets the seeds, the tenant and the API key from a {@link SluiceUrl}. {@code sluices://} enables TLS. */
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

        /** Sets the tenant. {@link #build} refuses null, which an unset environment variable yields. */
        public Builder tenant(@Nullable String value) {
            tenant = value == null ? "" : value;
            return this;
        }

        /** Sets the API key. {@link #build} refuses null, which an unset environment variable yields. */
        public Builder key(@Nullable String value) {
            key = value == null ? "" : value;
            return this;
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        /** Enables TLS, and trusts the certificates that the JVM trusts. */
        public Builder tls() {
            tls = true;
            return this;
        }

        /** Enables TLS, and trusts only the certificates in this PEM file. */
        public Builder tls(Path trustedPem) {
            tls = true;
            trustPem = trustedPem;
            return this;
        }

        /** Enables TLS, and logs in with this certificate instead of an API key. Both files are PEM files. */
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

        /**
         * Sets whether a busy client moves to the seed that leads its queues. With false, the client leaves a node only
         * if the node fails or disconnects it.
         */
        public Builder followLeader(boolean value) {
            followLeader = value;
            return this;
        }

        /**
         * Sets whether the type and the message of a handler's exception become the reason of its nack. Turn it off if
         * exceptions may hold data that the readers of the queue must not see. Reasons given as text are always sent.
         */
        public Builder exceptionReasons(boolean value) {
            exceptionReasons = value;
            return this;
        }

        /**
         * Validates the options and returns them.
         *
         * @throws IllegalArgumentException if an option is missing or invalid; the message names the option
         */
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
                    followLeader,
                    exceptionReasons);
        }

        private static void require(boolean condition, String problem) {
            if (!condition) {
                throw new IllegalArgumentException(problem);
            }
        }
    }
}
