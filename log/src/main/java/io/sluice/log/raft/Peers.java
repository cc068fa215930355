package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogNodeOptions;
import io.vertx.core.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * This node's id, and the configured Raft addresses of all nodes. It also converts members to JRaft's types.
 *
 * <p>JRaft identifies a replica by a host and a port. Sluice puts the node id into the host, so that addresses may
 * change. Into the port it puts the replica's <em>incarnation</em>, a number that increases when a replica rejoins
 * after losing its data, so that JRaft treats it as a new member.
 */
record Peers(String nodeId, Map<String, SocketAddress> addresses) {
    static Peers of(LogNodeOptions options) {
        Map<String, SocketAddress> addresses = new LinkedHashMap<>();
        for (String peer : options.peers()) {
            parse(peer, addresses::put);
        }
        if (!addresses.isEmpty() && !addresses.containsKey(options.nodeId())) {
            throw new IllegalArgumentException("cluster.nodes does not name this node, " + options.nodeId());
        }
        return new Peers(options.nodeId(), Map.copyOf(addresses));
    }

    /** Parses {@code id=host:port}, and passes the id and the address to {@code found}. */
    static void parse(String peer, BiConsumer<String, SocketAddress> found) {
        String[] parts = peer.split("=|:(?=\\d+$)");
        if (parts.length != 3) {
            throw new IllegalArgumentException("cluster.nodes '" + peer + "': expected id=host:port");
        }
        found.accept(parts[0], SocketAddress.inetSocketAddress(Integer.parseInt(parts[2]), parts[1]));
    }

    /** Returns {@code id=host:port}, or an empty string if the node has no address. */
    static String format(String node, Map<String, SocketAddress> addresses) {
        SocketAddress address = addresses.get(node);
        return address == null ? "" : node + "=" + address.host() + ":" + address.port();
    }

    boolean isAlone() {
        return addresses.size() <= 1;
    }

    PeerId self(int incarnation) {
        return new PeerId(nodeId, incarnation);
    }

    static PeerId peer(LogMember member) {
        return new PeerId(member.node(), member.incarnation());
    }

    /** Returns all configured nodes as voters, or only this node if none is configured. */
    LogMembers all() {
        return new LogMembers(addresses.isEmpty() ? List.of(nodeId) : List.copyOf(addresses.keySet()), List.of());
    }

    /** Returns the configuration with which a group is formed. */
    static Configuration configuration(LogMembers members) {
        Configuration configuration = new Configuration();
        members.voters().forEach(id -> configuration.addPeer(new PeerId(id, ReplicaFile.FIRST_INCARNATION)));
        members.learners().forEach(id -> configuration.addLearner(new PeerId(id, ReplicaFile.FIRST_INCARNATION)));
        return configuration;
    }

    static long clusterId(String clusterName) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(clusterName.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
