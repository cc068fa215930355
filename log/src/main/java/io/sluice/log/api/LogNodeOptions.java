package io.sluice.log.api;

import io.sluice.config.LogSettings;
import io.sluice.log.spi.FileLayer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The options with which a node's logs start.
 *
 * @param nodeId the node's identity in every Raft group: letters, digits, {@code _}, {@code -} and {@code .}
 * @param clusterName the name of the cluster, which is checked on every message between nodes
 * @param secretIds see {@link PeerGreeting}; empty if only the name identifies the cluster
 * @param host the address to bind to
 * @param raftPort the port to bind to, or 0 for any free port
 * @param dataFolder the data directory, which has one subdirectory for each log
 * @param settings the sizes and limits of the logs
 * @param peers all voters as {@code id=host:raftPort}, including this node; empty for a single node
 * @param server the TLS and socket options of the listener; {@code host} and {@code raftPort} override its address
 * @param client the TLS and socket options of connections to peers
 * @param replace whether a replica that this node has lost rejoins its group under a new incarnation, instead of being
 *     refused
 * @param files the file system, which only tests replace
 */
public record LogNodeOptions(
        String nodeId,
        String clusterName,
        List<String> secretIds,
        String host,
        int raftPort,
        Path dataFolder,
        LogSettings settings,
        List<String> peers,
        NetServerOptions server,
        NetClientOptions client,
        boolean replace,
        FileLayer files) {

    public LogNodeOptions {
        if (!nodeId.matches("[A-Za-z0-9_.-]{1,64}")) {
            throw new IllegalArgumentException("node.id '" + nodeId + "': 1-64 letters, digits, '_', '.' or '-'");
        }
        Objects.requireNonNull(clusterName);
        if (server.isSsl() != client.isSsl() || server.isSsl() && server.getClientAuth() != ClientAuth.REQUIRED) {
            throw new IllegalArgumentException("TLS between nodes must be mutual, with client certificates");
        }
        secretIds = List.copyOf(secretIds);
        peers = List.copyOf(peers);
    }

    /** Returns the options of a single node without TLS. */
    public static LogNodeOptions of(
            String nodeId, String clusterName, String host, int raftPort, Path dataFolder, LogSettings settings) {
        return new LogNodeOptions(
                nodeId,
                clusterName,
                List.of(),
                host,
                raftPort,
                dataFolder,
                settings,
                List.of(),
                new NetServerOptions(),
                new NetClientOptions(),
                /* replace= */ false,
                FileLayer.configured());
    }

    public LogNodeOptions withPeers(List<String> voters) {
        return new LogNodeOptions(
                nodeId,
                clusterName,
                secretIds,
                host,
                raftPort,
                dataFolder,
                settings,
                voters,
                server,
                client,
                replace,
                files);
    }

    public LogNodeOptions withSecretIds(List<String> ids) {
        return new LogNodeOptions(
                nodeId, clusterName, ids, host, raftPort, dataFolder, settings, peers, server, client, replace, files);
    }

    public LogNodeOptions withFiles(FileLayer layer) {
        return new LogNodeOptions(
                nodeId,
                clusterName,
                secretIds,
                host,
                raftPort,
                dataFolder,
                settings,
                peers,
                server,
                client,
                replace,
                layer);
    }

    /**
     * Enables mutual TLS. Each certificate names its node as {@link NodeCertificate} describes, and that name is
     * checked on every connection and request.
     */
    public LogNodeOptions withTls(NetServerOptions serverTls, NetClientOptions clientTls) {
        return new LogNodeOptions(
                nodeId,
                clusterName,
                secretIds,
                host,
                raftPort,
                dataFolder,
                settings,
                peers,
                serverTls,
                clientTls,
                replace,
                files);
    }

    public LogNodeOptions withReplace(boolean allowed) {
        return new LogNodeOptions(
                nodeId,
                clusterName,
                secretIds,
                host,
                raftPort,
                dataFolder,
                settings,
                peers,
                server,
                client,
                allowed,
                files);
    }
}
