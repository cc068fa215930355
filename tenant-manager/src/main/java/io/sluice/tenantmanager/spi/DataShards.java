package io.sluice.tenantmanager.spi;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RedriveState;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the tenant manager asks of the data shards; `app` implements it on the shard router. Futures fail with a cause
 * that says UNAVAILABLE when a shard has no leader.
 */
public interface DataShards {
    /** Number of data shards; groups are placed on {@code 0..count-1}. */
    int count();

    Future<Void> defineGroup(
            int shard, long tenantId, long groupId, long controlIndex, GroupForm form, String tenant, String group);

    Future<Void> defineQueue(
            int shard,
            long tenantId,
            long groupId,
            long controlIndex,
            long queueId,
            String name,
            QueueOptions options,
            long deadLetterQueueId);

    Future<Void> deleteQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId);

    Future<Void> deleteGroup(int shard, long tenantId, long groupId, long controlIndex);

    /** @param anew whether it drops what pull receives have, too, and forgets which messages were there */
    Future<Void> purgeQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId, boolean anew);

    /** Begins to send the messages of a queue back, or stops that; completes with how many are to go. */
    Future<Long> redrive(int shard, long tenantId, long groupId, Redrive redrive);

    /** Sends single messages back, or drops them; completes with how many went. */
    Future<Long> pick(int shard, long tenantId, long groupId, Pick pick);

    /**
     * Messages that go back to where they came from, or to one other queue.
     *
     * @param toQueueId 0 for the queue that each came from
     * @param most 0 to stop
     * @param perSecond 0 for as fast as possible
     */
    record Redrive(long queueId, long toQueueId, long most, int perSecond) {}

    /**
     * Single messages of a queue.
     *
     * @param discard whether they are dropped
     * @param toQueueId where they go else; 0 for the queue that each came from
     * @param positions see {@link StoredMessage#place}
     */
    record Pick(long queueId, boolean discard, long toQueueId, List<Long> positions) {}

    /**
     * How far a move is.
     *
     * @param ended whether the group serves in its new shard, or stays for good
     * @param whyNot the reason for which it stays, else empty
     */
    record Moved(boolean ended, String whyNot) {}

    /** Has a group's shard move it to another one, or goes on with that, and answers within seconds how far it is. */
    Future<Moved> moveGroup(int shard, long tenantId, long groupId, long moveId, int toShard);

    /** The group is in another shard: what it left is released. */
    Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId);

    /** The move was called off: what arrived is released. */
    Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId);

    /** Figures of some queues of a shard, by queue id; those that it does not know are missing. */
    Future<Map<Long, Stats>> stats(int shard, List<QueueId> queues);

    /** Figures of one queue; fails where its shard does not know it. */
    default Future<Stats> stats(int shard, long groupId, long queueId) {
        return stats(shard, List.of(new QueueId(groupId, queueId)))
                .map(found -> Objects.requireNonNull(found.get(queueId), "the shard does not know the queue"));
    }

    /** A queue and its group. */
    record QueueId(long groupId, long queueId) {}

    /**
     * Named subscriptions of a topic, by name.
     *
     * @param after name of the last one that was seen, empty to begin
     */
    Future<List<Subscription>> subscriptions(int shard, long groupId, long queueId, String after, int most);

    /**
     * Drops what waits for a subscription, or all of it with the subscription. Completes with false if it is unknown.
     */
    Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete);

    /** Pauses or resumes a subscription. Completes with false if it is unknown. */
    Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused);

    /** Messages of a queue for somebody who only looks: nothing is given out, counted or changed. */
    Future<Peeked> peek(int shard, Peek peek);

    /**
     * What somebody wants to look at, the oldest first.
     *
     * @param after the place that was seen last, 0 to begin
     * @param most how many messages
     * @param content whether keys, headers and bodies are read as well
     */
    record Peek(long tenantId, long groupId, long queueId, Part part, long after, int most, boolean content) {}

    /** Part of a queue. */
    enum Part {
        READY,
        DELAYED,
        UNACKED,
        /** The oldest ready message of each lane, in a queue with {@code fairBy} or {@code priority}. */
        LANES
    }

    /** @param next place where to go on, 0 at the end */
    record Peeked(List<StoredMessage> messages, long next) {}

    /**
     * A message in a queue.
     *
     * @param expiryMs 0 for never
     * @param deadLetter from where it came to this queue, null if it is no dead letter
     * @param content it in wire form, perhaps with a part of its body only; empty where it was not asked for
     */
    record StoredMessage(
            long place,
            int deliveries,
            int failures,
            long publishedMs,
            long expiryMs,
            long bytes,
            @Nullable DeadLetter deadLetter,
            ByteBuffer content) {}

    /**
     * Figures of a subscription of a topic.
     *
     * @param lag messages that it still has to deliver
     * @param missed messages that were dropped before it got them
     */
    record Subscription(
            String name,
            String filter,
            boolean durable,
            boolean paused,
            int consumers,
            long lag,
            long lagBytes,
            long oldestAgeMs,
            long unacked,
            long missed) {}

    /**
     * Figures of one queue.
     *
     * @param in messages that were published or moved to the queue, since it exists
     * @param out messages that left it, for whatever reason, since it exists
     * @param failing messages that failed {@code maxDeliveries} times and stay
     * @param blockedKeys keys whose later messages wait for one of these
     * @param deadLettered messages that went to the dead-letter queue, since the queue exists
     * @param lanes those whose oldest message waits longest, where messages take turns
     * @param redrive that runs or ran last
     * @param dropped messages that left without an ack or another queue, by reason, since the queue exists
     * @param inPerSecond messages that came of late
     * @param outPerSecond messages that left of late
     * @param stopped whether an error in its group stopped it
     */
    record Stats(
            long in,
            long out,
            long ready,
            long delayed,
            long unacked,
            int consumers,
            long bytes,
            long oldestAgeMs,
            long failing,
            long blockedKeys,
            long deadLettered,
            SortedMap<String, Long> dropped,
            double inPerSecond,
            double outPerSecond,
            boolean stopped,
            List<Lane> lanes,
            @Nullable RedriveProgress redrive) {}

    /**
     * A lane of a queue that takes turns.
     *
     * @param position of its oldest ready message
     */
    record Lane(long position, long oldestAgeMs, long ready, long unacked) {}

    /**
     * How far a queue has sent its messages back.
     *
     * @param to name of a queue, or empty where each message goes to the one that it came from
     * @param perSecond most messages a second, 0 for any number
     */
    record RedriveProgress(String to, int perSecond, long startedMs, long moved, long wanted, RedriveState state) {
        public boolean running() {
            return state == RedriveState.RUNNING;
        }
    }
}
