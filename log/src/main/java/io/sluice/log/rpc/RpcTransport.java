package io.sluice.log.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.util.Endpoint;
import io.sluice.log.api.NameResolution;
import io.sluice.log.api.PeerGreeting;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * What all RPC connections of a node share.
 *
 * <p>They have an event loop of their own. On one that serves clients, heartbeats would wait behind what clients send,
 * and a follower that hears none for a second elects another leader.
 *
 * @param self what this node says of itself on each connection
 * @param clusterId of our cluster; messages of another one are refused
 * @param addresses where each node listens; Raft itself knows nodes by id only, so an address can change
 * @param maxFrameBytes largest message taken
 * @param refusals where connections that are refused are told
 */
public record RpcTransport(
        Vertx vertx,
        NetClient client,
        PeerGreeting self,
        long clusterId,
        Map<String, SocketAddress> addresses,
        int maxFrameBytes,
        RpcRefusals refusals) {
    /** Name of the event loop's thread. */
    static final String LOOP = "log-loop";

    /** Starts the event loop. @param options of connections to other nodes */
    public static RpcTransport open(
            NetClientOptions options,
            PeerGreeting self,
            long clusterId,
            Map<String, SocketAddress> addresses,
            int maxFrameBytes,
            RpcRefusals refusals) {
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setPreferNativeTransport(true)
                .setEventLoopPoolSize(1)
                .setAddressResolverOptions(NameResolution.options()));
        vertx.runOnContext(first -> Thread.currentThread().setName(LOOP));
        return new RpcTransport(
                vertx, vertx.createNetClient(options), self, clusterId, addresses, maxFrameBytes, refusals);
    }

    /** Ends the event loop with all connections. */
    public void close() {
        vertx.close();
    }

    SocketAddress address(String nodeId) throws RemotingException {
        SocketAddress address = addresses.get(nodeId);
        if (address == null) {
            throw new RemotingException("no address is known for node " + nodeId);
        }
        return address;
    }

    /** Options of a Raft node that carry the transport to {@link VertxRpcFactory}. */
    public interface Holder {
        RpcTransport transport();

        /**
         * Told, before anything is sent, who will replicate over the client.
         *
         * @param storedIndexes the last entry that a matching peer has acknowledged over its connection, or 0
         */
        default void replicators(ReplicatorGroup group, ToLongFunction<Predicate<Endpoint>> storedIndexes) {}

        /** Whether the replica must send neither entries, heartbeats nor requests for votes. */
        default boolean isMuted() {
            return false;
        }

        /** Whether the replica may ask for pre-votes. */
        default boolean mayLead() {
            return true;
        }
    }
}
