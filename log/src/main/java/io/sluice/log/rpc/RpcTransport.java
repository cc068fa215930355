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
 * The event loop, network client and settings that all Raft connections of a node share.
 *
 * <p>The connections have their own event loop. On a loop that serves clients, heartbeats would queue behind the
 * clients' traffic, and a follower that receives no heartbeat for a second starts an election.
 *
 * @param self the identity that this node sends on each connection
 * @param clusterId the id of this cluster; messages with another id are refused
 * @param addresses the Raft address of each node; JRaft uses only node ids, so an address can change
 * @param maxFrameBytes the size of the largest message that is accepted
 * @param refusals counts and logs the refused connections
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

    /**
     * Starts the event loop.
     *
     * @param options the options of connections to other nodes
     */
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

    /**
     * The options of one Raft replica, as its RPC client uses them. JRaft passes nothing but these options to
     * {@link VertxRpcFactory}, so they must carry the transport.
     */
    public interface Holder {
        RpcTransport transport();

        /**
         * Gives the replica access to the progress of its followers. The RPC client calls it before anything is sent.
         *
         * @param group JRaft's replicators, each of which sends the log to one follower
         * @param storedIndexes returns the last entry that a matching peer has acknowledged over its connection, or 0
         */
        default void replicators(ReplicatorGroup group, ToLongFunction<Predicate<Endpoint>> storedIndexes) {}

        /** Whether the replica must send neither entries, heartbeats nor requests for votes. */
        default boolean isMuted() {
            return false;
        }

        /** Whether the replica may stand for election, which begins with a request for pre-votes. */
        default boolean mayLead() {
            return true;
        }
    }
}
