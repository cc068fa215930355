package io.sluice.queuegroups.api;

import io.sluice.protocol.RoutingChange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One page of the queues, subscriptions, exchanges or bindings that are in use, or may be in use. Immutable.
 *
 * @param nextId the {@code afterId} with which the search continues; 0 at its end
 */
public record UsePage(List<Row> rows, long nextId) {
    /** An object counts as in use if it was used within this time. */
    public static final long WINDOW_MS = 3_600_000;

    /** As an idle time: the object has been idle for longer than {@link #WINDOW_MS}. */
    public static final long UNUSED = Long.MAX_VALUE;

    /** As an idle time: the shard has no record of use for a part of {@link #WINDOW_MS}. */
    public static final long UNKNOWN = UNUSED - 1;

    /**
     * As the idle time of a queue that depends on a route: the queue is unused in this shard, but the caller must also
     * check its other partitions and its consumer groups.
     */
    public static final long UNUSED_HERE = UNKNOWN - 1;

    public static final UsePage EMPTY = new UsePage(List.of(), 0);

    /** The objects that a query examines. */
    public enum Subject {
        /** One queue, or all queues of the group. */
        QUEUES,
        /** The queue's subscription that has the query's name. */
        SUBSCRIPTION,
        /** All subscriptions of the queue except the one that has the query's name. */
        OTHER_SUBSCRIPTIONS,
        /**
         * The routes that the query's change would remove or, without a change, that deleting the queue would remove.
         * They share one row without a name. The queues that depend on these routes follow. A queue that is
         * {@link #UNUSED_HERE} has its stored name.
         */
        ROUTING,
        /**
         * The queues whose dead letters take a route that the query's change would remove. Without a change, the queues
         * whose dead letters go to the query's queue, or take a route that deleting it would remove. Names are as for
         * {@link #ROUTING}. A row without a name means that the search gave up.
         */
        DEAD_LETTERS
    }

    /**
     * Requests one page.
     *
     * @param queueId 0 for all queues
     * @param change an encoded {@link RoutingChange}, or an empty buffer
     */
    public record Query(long groupId, Subject subject, long queueId, String name, ByteBuffer change, long afterId) {
        public static Query of(long groupId, Subject subject, long queueId, String name) {
            return new Query(groupId, subject, queueId, name, ByteBuffer.allocate(0), /* afterId= */ 0);
        }

        public static Query of(long groupId, RoutingChange change) {
            return new Query(
                    groupId,
                    Subject.ROUTING,
                    /* queueId= */ 0,
                    "",
                    ByteBuffer.wrap(change.toBytes()),
                    /* afterId= */ 0);
        }

        public Query about(Subject other) {
            return new Query(groupId, other, queueId, name, change, afterId);
        }

        public Query after(long id) {
            return new Query(groupId, subject, queueId, name, change, id);
        }

        public RoutingChange decodedChange() {
            byte[] bytes = new byte[change.remaining()];
            change.duplicate().get(bytes);
            return RoutingChange.ofBytes(bytes);
        }
    }

    /**
     * The use of one object.
     *
     * @param streamId the queue id if the object is a stream, which may have readers by offset; otherwise 0
     * @param idleMs the time since the object last had a message, a pull receive or a consumer; or {@link #UNKNOWN} or
     *     {@link #UNUSED}
     */
    public record Row(String name, long streamId, long consumers, long idleMs) {
        public boolean isUnused() {
            return consumers == 0 && idleMs == UNUSED;
        }
    }
}
