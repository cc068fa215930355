package io.sluice.config;

import io.sluice.config.SluiceConfig.TracingSettings;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** All settings of a node. Immutable; made by {@link ConfigLoader}, which checks the bounds and their relations. */
public record SluiceConfig(
        NodeSettings node,
        GatewaySettings gateway,
        AdminSettings admin,
        ClusterSettings cluster,
        LogSettings log,
        GroupSettings groups,
        SqsSettings sqs,
        AmqpSettings amqp,
        MqttSettings mqtt,
        KafkaSettings kafka,
        RocketmqSettings rocketmq,
        PulsarSettings pulsar,
        Format0Settings format0,
        MetricsSettings metrics,
        TracingSettings tracing,
        LoggingSettings logging) {

    /** How many data shards fit such a heap with these settings. */
    public int mostShards(long heapBytes) {
        return CrossSettingChecks.mostShards(this, heapBytes);
    }

    /** The capacity of the {@link HeapAccount} of a node with this heap. */
    public long tenantHeapBytes(long heapBytes) {
        return CrossSettingChecks.tenantHeapBytes(this, heapBytes);
    }

    /** Returns the settings of the clients' ports that may be off, by their paths, such as {@code mqtt.tlsPort}. */
    public Map<String, String> optionalClientPorts() {
        Map<String, String> ports = new LinkedHashMap<>();
        ports.put("format0.port", format0.port());
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            PortSettings settings = protocol.settings(this);
            ports.put(protocol.scheme() + ".port", settings.port());
            ports.put(protocol.scheme() + ".tlsPort", settings.tlsPort());
        }
        return ports;
    }

    /** The number in a setting for a port that may be off; empty while it is. */
    public static OptionalInt portNumber(String setting) {
        return setting.equals("off") ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(setting));
    }

    /** This process. */
    public record NodeSettings(
            @Setting(value = "n1", pattern = "[a-z0-9][a-z0-9._-]{0,63}", doc = "name of the node in its cluster")
            String id,

            @Setting(
                    value = "",
                    pattern = "[A-Za-z0-9._-]{0,63}",
                    doc = "zone or rack of the node; once all nodes have a zone, replicas are spread over the zones")
            String zone,

            @Setting(value = "data", flag = "data", doc = "directory for all data of the node")
            Path data,

            @Setting(value = "0", min = "0", max = "256", doc = "number of Vert.x event loops; 0 for one per two cores")
            int eventLoops,

            @Setting(
                    value = "30s",
                    min = "0",
                    max = "1h",
                    doc = "how long the disk or a log's state machine may hang; then /healthz fails, and the node"
                            + " exits if the other nodes can continue without it; 0 for no limit")
            long maxStallMs,

            @Setting(
                    value = "false",
                    oneOf = {"true", "false"},
                    doc = "true lets a cluster member with an empty data directory copy its replicas from the other"
                            + " nodes, as `up --replace` does")
            String replaceIfEmpty) {}

    /** The listeners for clients. */
    public record GatewaySettings(
            @Setting(value = "127.0.0.1", doc = "address on which clients are served")
            String host,

            @Setting(value = "", doc = "host that is advertised to clients; empty for gateway.host")
            String advertisedHost,

            @Setting(
                    value = "7610",
                    min = "0",
                    max = "65535",
                    flag = "tcp-port",
                    doc = "port for the binary protocol; 0 for any free port")
            int tcpPort,

            @Setting(
                    value = "7611",
                    min = "0",
                    max = "65535",
                    flag = "http-port",
                    doc = "port for WebSocket, REST and the operator's paths; 0 for any free port")
            int httpPort,

            TlsSettings tls,

            @Setting(
                    value = "5s",
                    min = "100ms",
                    max = "10m",
                    doc = "timeout for a new connection's CONNECT, and for a TLS or WebSocket handshake before it")
            int connectTimeoutMs,

            @Setting(
                    value = "15s",
                    min = "100ms",
                    max = "10m",
                    doc = "interval of heartbeats in both directions; a connection that is silent for two and a half"
                            + " intervals is closed")
            int heartbeatMs,

            @Setting(value = "4MB", min = "64KB", max = "128MB", doc = "maximum size of a frame and of a message")
            int maxFrameBytes,

            @Setting(
                    value = "0",
                    min = "0",
                    max = "1000000",
                    doc = "maximum client sockets of this node, including HTTP; 0 for as many as the open file limit"
                            + " (ulimit -n) and the heap (64 KiB each) allow, at most 20000")
            int maxConnections,

            @Setting(
                    value = "4096",
                    min = "1",
                    max = "1000000",
                    doc = "maximum sockets without a session from one client address (for IPv6, one /64); a further"
                            + " socket replaces the oldest")
            int maxConnectionsPerAddress,

            @Setting(
                    value = "",
                    pattern = "[0-9a-fA-F:.]+(/\\d{1,3})?",
                    doc = "addresses or networks (10.0.0.0/8) of load balancers that start each connection with a"
                            + " PROXY protocol header (version 2); no other sender is trusted")
            List<String> proxies,

            @Setting(value = "", doc = "origins of the web pages that may call /messages/ (CORS), or * for all")
            List<String> allowedOrigins,

            @Setting(value = "1000", min = "1", max = "65535", doc = "maximum consumers per connection")
            int maxConsumersPerConnection,

            @Setting(value = "1000", min = "1", max = "65535", doc = "maximum producers per connection")
            int maxProducersPerConnection,

            @Setting(
                    value = "20",
                    min = "5",
                    max = "60",
                    doc = "percentage of the heap for client buffers: about half for input that is not yet in the log,"
                            + " and half for output that clients have not read")
            int clientMemoryPercent,

            @Setting(value = "1000000", min = "1", max = "1000000", doc = "maximum prefetch of a consumer")
            int maxPrefetchCount,

            @Setting(
                    value = "4MB",
                    min = "64KB",
                    max = "1GB",
                    doc = "maximum and default prefetch of a consumer, in bytes")
            int maxPrefetchBytes,

            @Setting(
                    value = "30s",
                    min = "100ms",
                    max = "10m",
                    doc = "a client that reads none of its pending output for this long is disconnected")
            int writeStallTimeoutMs,

            @Setting(
                    value = "5s",
                    min = "0ms",
                    max = "10m",
                    doc = "grace period in which the consumers of a lost connection keep their unacked messages; 0 for"
                            + " none")
            int resumeGraceMs) {

        /** What all clients may use, of a heap of this size. */
        public long clientMemoryBytes(long heapBytes) {
            return heapBytes / 100 * clientMemoryPercent;
        }
    }

    /** PEM files; both or none. */
    public record TlsSettings(
            @Setting(value = "", doc = "PEM file with the certificate chain; empty for no TLS")
            String cert,

            @Setting(value = "", doc = "PEM file with the private key; empty for no TLS")
            String key,

            @Setting(
                    value = "all",
                    oneOf = {"all", "dedicated"},
                    doc = "dedicated: TLS only on the ports named tlsPort; all: also on gateway.tcpPort,"
                            + " gateway.httpPort and format0.port")
            String ports,

            @Setting(
                    value = "none",
                    oneOf = {"none", "tcp", "all"},
                    doc = "which TLS ports request a client certificate; tcp means all except gateway.httpPort")
            String clientCertificates) {

        /** For all ports. */
        public TlsSettings(String cert, String key) {
            this(cert, key, "all", "none");
        }

        /** Whether the ports of Sluice's own protocols and HTTP have TLS. */
        public boolean onMainPorts() {
            return enabled() && ports.equals("all");
        }

        public boolean enabled() {
            return !cert.isEmpty();
        }
    }

    /** The operator's way in. */
    public record AdminSettings(
            @Setting(
                    value = "",
                    secret = true,
                    doc = "the operator's bearer token; if empty, the first start generates DATA/admin.token")
            String token,

            @Setting(
                    value = "",
                    doc = "file with one or two admin tokens, one per line, reread every 5 s; replaces admin.token")
            String tokenFile,

            @Setting(
                    value = "",
                    doc = "address of a separate listener for the operator's paths; if empty, gateway.httpPort serves"
                            + " them")
            String host,

            @Setting(
                    value = "7615",
                    min = "0",
                    max = "65535",
                    flag = "admin-port",
                    doc = "port of the listener at admin.host; 0 for any free port")
            int port,

            @Setting(
                    value = "off",
                    pattern = "off|\\d{1,5}",
                    doc = "a second port at admin.host, with gateway.tls, usually 7616")
            String tlsPort,

            @Setting(
                    value = "false",
                    oneOf = {"true", "false"},
                    doc = "true lets users of the sign-in provider use their roles at gateway.httpPort, even if"
                            + " admin.host is set")
            String signOnAtGateway,

            @Setting(value = "", doc = "PEM file with CAs of identity providers, in addition to Java's")
            String providerCa,

            @Setting(value = "1MB", min = "1KB", max = "64MB", doc = "maximum size of a request body")
            int maxBodyBytes,

            @Setting(
                    value = "",
                    secret = true,
                    doc = "client secret of the console at the OpenID Connect provider; empty for a public client")
            String clientSecret) {}

    /** The other nodes. */
    public record ClusterSettings(
            @Setting(
                    value = "sluice",
                    pattern = "[a-z0-9][a-z0-9._-]{0,63}",
                    doc = "cluster name, part of every Raft group's id")
            String name,

            @Setting(
                    value = "127.0.0.1",
                    doc = "address for Raft, the event bus and Hazelcast; outsiders must never reach it")
            String host,

            @Setting(
                    value = "7612",
                    min = "0",
                    max = "65535",
                    flag = "raft-port",
                    doc = "port for Raft replication; 0 for any free port")
            int raftPort,

            @Setting(
                    value = "7613",
                    min = "0",
                    max = "65535",
                    flag = "bus-port",
                    doc = "port for the event bus; 0 for any free port")
            int busPort,

            @Setting(
                    value = "7614",
                    min = "0",
                    max = "65535",
                    flag = "grid-port",
                    doc = "port for Hazelcast; 0 for any free port")
            int gridPort,

            @Setting(
                    value = "",
                    pattern = "[a-z0-9][a-z0-9._-]{0,63}=([^=:\\[\\]\\s]+|\\[[0-9a-fA-F:.]+])(:\\d{1,5}){1,3}",
                    doc = "all nodes including this node, each as id=host:raftPort[:gridPort[:busPort]] (defaults:"
                            + " cluster.gridPort and cluster.busPort); empty for a single node")
            List<String> nodes,

            ClusterTlsSettings tls,

            @Setting(
                    value = "0",
                    min = "0",
                    max = "255",
                    doc = "format version to stay at until `sluice version raise`, so that an upgrade can be rolled"
                            + " back; 0 for none")
            int holdFormatVersion,

            @Setting(
                    value = "",
                    doc = "file with the cluster secret, which all nodes share; empty for DATA/cluster.secret, which a"
                            + " single node generates at its first start")
            String secretKey,

            @Setting(
                    value = "false",
                    oneOf = {"true", "false"},
                    doc = "true allows a start without cluster.tls on a cluster.host that other machines can reach")
            String insecure,

            @Setting(
                    value = "10s",
                    min = "1s",
                    max = "1h",
                    doc = "time without a leader change, after which the leadership of the next shard moves to its"
                            + " preferred node")
            long balanceAfterMs) {

        /** {@link #nodes} taken apart, sorted by id. */
        public List<Member> members() {
            return nodes.stream()
                    .map(this::member)
                    .sorted(Comparator.comparing(Member::id))
                    .toList();
        }

        private Member member(String node) {
            // Not at the colons of an IPv6 address, which stands in brackets.
            String[] parts = node.split("=\\[?|]?:(?![^\\[]*])");
            int grid = parts.length > 3 ? Integer.parseInt(parts[3]) : gridPort;
            int bus = parts.length > 4 ? Integer.parseInt(parts[4]) : busPort;
            return new Member(parts[0], parts[1], Integer.parseInt(parts[2]), grid, bus);
        }

        /** Whether the operator accepts Raft, event bus and grid without TLS. */
        public boolean allowsInsecure() {
            return insecure.equals("true");
        }
    }

    /** One node as the others reach it. */
    public record Member(String id, String host, int raftPort, int gridPort, int busPort) {}

    /** PEM files for mutual TLS between nodes; all three or none. */
    public record ClusterTlsSettings(
            @Setting(
                    value = "",
                    doc = "PEM file with this node's certificate chain, which names node.id; empty for no TLS"
                            + " between nodes")
            String cert,

            @Setting(value = "", doc = "PEM file with this node's private key (PKCS#8)")
            String key,

            @Setting(value = "", doc = "PEM file with the private CA that must have issued every node's certificate")
            String ca) {

        public boolean enabled() {
            return !cert.isEmpty();
        }
    }

    /** The shards' machines. */
    public record GroupSettings(
            @Setting(
                    value = "16MB",
                    min = "64KB",
                    max = "1GB",
                    doc = "maximum bytes of publishes that wait for the log, per tenant and shard; all tenants"
                            + " together may have twice as much")
            int maxPendingBytesPerTenant,

            @Setting(value = "2", min = "1", max = "64", doc = "number of threads that read message bodies from disk")
            int bodyReaderThreads,

            @Setting(
                    value = "10000",
                    min = "1",
                    max = "1000000",
                    doc = "maximum number of producers that a queue group tracks")
            int maxProducersPerGroup,

            @Setting(
                    value = "7d",
                    min = "1s",
                    max = "30d",
                    doc = "idle time after which a producer's sequence number expires")
            long producerExpiryMs,

            @Setting(
                    value = "16MB",
                    min = "64KB",
                    max = "1GB",
                    doc = "memory for the producers that a shard tracks for one tenant, at about 500 bytes each")
            long maxProducerBytesPerTenant,

            @Setting(
                    value = "10000",
                    min = "1",
                    max = "1000000",
                    doc = "maximum subscriptions of a tenant, declared or created by clients, at about 2 KB each")
            int maxSubscriptionsPerTenant,

            @Setting(
                    value = "false",
                    oneOf = {"true", "false"},
                    doc = "count as format 3 did: subscriptions, exchanges and bindings per shard, and temporary"
                            + " queues per group; these limits then never reject a definition")
            String boundsPerShard,

            @Setting(
                    value = "10s",
                    min = "800ms",
                    max = "10m",
                    doc = "time of silence after which a node's gateway counts as lost, and the unacked messages of"
                            + " its consumers are requeued")
            long gatewayLostMs,

            @Setting(
                    value = "12",
                    min = "1",
                    max = "25",
                    doc = "percentage of the heap for in-memory queue groups, divided among the shards; allocated only"
                            + " when used")
            int memoryPercent,

            @Setting(
                    value = "64MB",
                    min = "64KB",
                    max = "1GB",
                    doc = "maximum copy rate for groups that move to another shard, per source shard")
            long moveBytesPerSecond,

            ExpirySettings expiry) {

        /** With the usual pace of moves. */
        public GroupSettings(
                int maxPendingBytesPerTenant,
                int bodyReaderThreads,
                int maxProducersPerGroup,
                long producerExpiryMs,
                long gatewayLostMs) {
            this(
                    maxPendingBytesPerTenant,
                    bodyReaderThreads,
                    maxProducersPerGroup,
                    producerExpiryMs,
                    /* maxProducerBytesPerTenant= */ 16 << 20,
                    /* maxSubscriptionsPerTenant= */ 10_000,
                    "false",
                    gatewayLostMs,
                    /* memoryPercent= */ 12,
                    /* moveBytesPerSecond= */ 64 << 20,
                    ExpirySettings.DEFAULT);
        }

        public boolean countsPerShard() {
            return boundsPerShard.equals("true");
        }
    }

    /** For clients of Amazon SQS. */
    public record SqsSettings(
            @Setting(
                    value = "",
                    pattern = "(https?://[^/?#@\\s]+/?)?",
                    doc = "scheme, host and port of queue URLs; if empty, they are taken from the"
                            + " client's request")
            String publicUrl) {}

    /** Binary clients of the release with format 0. */
    public record Format0Settings(
            @Setting(
                    value = "off",
                    pattern = "off|\\d{1,5}",
                    doc = "port on gateway.host for binary clients of format 0; 0 for any free port, off for none")
            String port) {

        /** Empty while it is off. */
        public OptionalInt portNumber() {
            return SluiceConfig.portNumber(port);
        }
    }

    /** What /metrics shows. */
    public record MetricsSettings(
            @Setting(
                    value = "1000",
                    min = "0",
                    max = "100000",
                    doc = "maximum tenants with their own metric series; the others share tenant=\"_overflow\"")
            int maxTenantSeries,

            @Setting(
                    value = "50",
                    min = "0",
                    max = "10000",
                    doc = "maximum busy queues with their own series on each node, plus as many stuck queues")
            int maxQueueSeries) {}

    /** Following single messages. The budgets hold for each tenant on each node. */
    public record TracingSettings(
            @Setting(
                    value = "",
                    pattern = "(https?://[^\\s/@?#]+(/\\S*)?)?",
                    doc = "OTLP/HTTP collector for spans, such as http://collector:4318; empty for" + " none")
            String otlpEndpoint,

            @Setting(value = "", secret = true, doc = "value of the header Authorization for the collector")
            String otlpAuthorization,

            @Setting(value = "100", min = "1", max = "100000", doc = "maximum spans per second and tenant")
            int spansPerSecond,

            @Setting(
                    value = "300",
                    min = "1",
                    max = "100000",
                    doc = "maximum events per second and tenant that are recorded for `queue trace`")
            int eventsPerSecond,

            @Setting(
                    value = "5000",
                    min = "0",
                    max = "100000",
                    doc = "number of a tenant's newest trace events that are kept; 0 records none")
            int eventsPerTenant) {
        public static final TracingSettings OFF = new TracingSettings(
                "", "", /* spansPerSecond= */ 1, /* eventsPerSecond= */ 1, /* eventsPerTenant= */ 0);
    }

    /** The log on stderr. */
    public record LoggingSettings(
            @Setting(
                    value = "text",
                    oneOf = {"text", "json"},
                    flag = "log-format",
                    doc = "text for people, or one JSON object per line")
            String format,

            @Setting(
                    value = "info",
                    oneOf = {"error", "warn", "info", "debug"},
                    flag = "log-level",
                    doc = "lowest severity that is logged")
            String level) {}
}
