package io.sluice.tenantmanager.spi;

import io.sluice.tenantmanager.api.SecretAge;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Lists and closes the client connections of this node, for the admin API. A listed client has its <em>holds</em>,
 * which are the reasons why the node currently delays it. Safe for any thread.
 */
public interface NodeClients {
    /** The hold of a client whose consumers have used up their prefetch, because it does not ack. */
    String ACKS = "acks";

    /** The hold of a client with a consumer that waits for its tenant's quota of unacked messages. */
    String UNACKED_QUOTA = "unackedMessages";

    /** The hold of a client that does not read what the node sends. */
    String READING = "reading";

    /** The hold of a client from which the node does not read, because the node's memory for clients is short. */
    String MEMORY = "memory";

    /** Returns the clients that match, the newest first. */
    Future<List<Client>> find(Search search);

    /**
     * Passes the tenant id and the API key's name of each connection to the visitor. Do not call it on an event loop.
     */
    void forEachLogin(BiConsumer<Long, String> visitor);

    /**
     * Closes a connection, and sends the reason to its client. Its consumers' unacked messages are requeued at once.
     *
     * @param tenantId the tenant to which the connection must belong
     * @return whether this node had the connection
     */
    boolean close(String id, long tenantId, String reason);

    /**
     * A search for clients.
     *
     * @param tenantId 0 for the clients of all tenants
     * @param text a lower-case text that one of the client's names or its address must contain; empty for all
     * @param before the last id of the previous page; empty for the first page
     * @param most the maximum number of results
     * @param oldSecret whether to find only clients that use the old secret of their API key
     */
    record Search(long tenantId, String text, String before, int most, boolean oldSecret) {
        public Search(long tenantId, String text, String before, int max) {
            this(tenantId, text, before, max, false);
        }
    }

    /**
     * A connection that is logged in.
     *
     * @param id begins with the time, so that a later connection has a greater one
     * @param name that the client gave itself
     * @param protocol as {@code /metrics} names it
     */
    record Client(
            String id,
            long sinceMs,
            String tenant,
            String key,
            SecretAge secretAge,
            String name,
            String address,
            String protocol,
            Activity activity) {}

    /**
     * The current activity of a client.
     *
     * @param published messages a second
     * @param delivered messages a second
     * @param consuming the first few of its consumers
     * @param heldBy its holds: the names of its tenant's limits, {@link #ACKS}, {@link #READING} or {@link #MEMORY}
     */
    record Activity(
            double published,
            double delivered,
            int producerCount,
            int consumerCount,
            List<Consumer> consuming,
            List<String> heldBy) {}

    /**
     * One consumer of a client.
     *
     * @param queue as {@code group/queue}
     * @param unacked the number of messages that it was sent and has not yet acked or rejected
     * @param timedOut whether it has missed an ack timeout, and gets no messages until it settles one
     */
    record Consumer(String queue, int prefetch, long unacked, int priority, boolean timedOut) {
        public Consumer(String queue, int prefetch, long unacked) {
            this(queue, prefetch, unacked, /* priority= */ 0, /* timedOut= */ false);
        }

        /** Returns whether the consumer has used up its prefetch, and so gets no more messages until it acks. */
        public boolean isFull() {
            return unacked > 0 && unacked >= prefetch;
        }
    }
}
