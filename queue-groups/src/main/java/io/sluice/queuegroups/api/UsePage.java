package io.sluice.queuegroups.api;

import io.sluice.protocol.RoutingChange;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Those of some queues, subscriptions, exchanges or bindings that are in use, or may be. Immutable.
 *
 * @param nextId continues the search; 0 at its end
 */
public record UsePage(List<Row> rows, long nextId) {
    /** What was used within this time is in use. */
    public static final long WINDOW_MS = 3_600_000;

    /** As an idle time: longer than the window. */
    public static final long UNUSED = Long.MAX_VALUE;

    /** As an idle time: a part of the window is not on record. */
    public static final long UNKNOWN = UNUSED - 1;

    /** As an idle time of a queue behind a route: unused here, but ask its partitions and consumer groups too. */
    public static final long UNUSED_HERE = UNKNOWN - 1;

    public static final UsePage EMPTY = new UsePage(List.of(), 0);

    /** What a query asks for. */
    public enum Subject {
        /** One queue, or all of the group. */
        QUEUES,
        /** The subscription of a queue that has the name. */
        SUBSCRIPTION,
        /** All subscriptions of a queue but the one that has the name. */
        OTHER_SUBSCRIPTIONS,
        /**
         * The routes that end with the change, or else with the queue, in a row without a name. Then the queues that
         * depend on them. One that is {@link #UNUSED_HERE} has its stored name.
         */
        ROUTING,
        /**
         * The queues whose dead letters take a route that ends with the change, or else go to the queue or through a
         * route that ends with it. Names are as for {@link #ROUTING}. A row without one says that the search gave up.
         */
        DEAD_LETTERS
    }

    /** @param queueId 0 for all queues */
    public record Query(long groupId, Subject subject, long queueId, String name, ByteBuffer change, long afterId) {
        public static Query of(long groupId, Subject subject, long queueId, String name) {
            return new Query(groupId, subject, queueId, name, ByteBuffer.allocate(0), 0);
        }

        public static Query of(long groupId, RoutingChange change) {
            return new Query(groupId, Subject.ROUTING, 0, "", ByteBuffer.wrap(change.toBytes()), 0);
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
     * @param streamId of a stream, which may have readers by offset; else 0
     * @param idleMs since its last message, pull receive or consumer; or {@link #UNKNOWN} or {@link #UNUSED}
     */
    public record Row(String name, long streamId, long consumers, long idleMs) {
        public boolean isUnused() {
            return consumers == 0 && idleMs == UNUSED;
        }
    }
}
