package io.sluice.benchmark.age;

import io.sluice.local.LocalNode;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How the clients of one protocol publish and consume in {@link AgeBench}. All queues are in the group {@code g}. */
interface AgeProtocol {
    /** Returns the protocol's name in reports. */
    String name();

    /** Returns the form of a tenant's queue. */
    default String form(int number) {
        return "work";
    }

    /** May block. */
    Publishing publisher(Login login, List<AgeQueue> queues) throws Exception;

    /** May block. The consumer gives each message to its queue, and acks it. */
    AutoCloseable consumer(Login login, List<AgeQueue> queues) throws Exception;

    /**
     * Runs a client that uses a name once, and leaves the state that its protocol keeps for that name. May block. By
     * default, that is a Java client with named producers.
     */
    default void visit(Login login, String name) throws Exception {
        AgeBinary.publishUnderFreshNames(login, name);
    }

    /** A connection that publishes, for one thread. */
    interface Publishing extends AutoCloseable {
        /** @param outcome gets null for a confirm */
        void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome) throws Exception;
    }

    /**
     * @param nodes the first one is for clients that take only one
     * @param lost to be run when the connection has ended and does not come back by itself
     * @param client is told of the connections of a Java client
     */
    record Login(
            String tenant,
            String key,
            String accessKeyId,
            List<LocalNode> nodes,
            Vertx vertx,
            Runnable lost,
            AgeRecovery.Client client) {
        String address(String scheme) {
            return nodes.get(0).address(scheme);
        }
    }
}
