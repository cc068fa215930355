package io.sluice.gatewaypulsar.wire;

import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.SubscriptionMode;
import org.jspecify.annotations.Nullable;

/**
 * A SUBSCRIBE. Immutable.
 *
 * @param consumerNameHash with the id, it tells a consumer from those of other clients; 0 if it is durable
 * @param creates whether it may create a missing topic
 * @param epoch of the consumer; negative if the client has none
 * @param rank from the priority level, of which 0 is the highest, and for Failover from the consumer's name
 */
public record SubscribeRequest(
        String topic,
        String subscription,
        Type type,
        long consumerId,
        int consumerNameHash,
        boolean durable,
        Start start,
        boolean creates,
        long epoch,
        ConsumerRank rank) {
    private static final int CONSUMER_NAME = 6;
    private static final int PRIORITY_LEVEL = 7;
    private static final int START_ID = 9;
    private static final int SCHEMA = 12;
    private static final int KEY_SHARING = 17;

    /** Pulsar's types of subscriptions, in the order of their numbers. */
    public enum Type {
        EXCLUSIVE(SubscriptionMode.SINGLE),
        SHARED(SubscriptionMode.SHARED),
        FAILOVER(SubscriptionMode.SINGLE),
        KEY_SHARED(SubscriptionMode.KEYED);

        public final SubscriptionMode mode;

        Type(SubscriptionMode mode) {
            this.mode = mode;
        }
    }

    /**
     * Where a new subscription begins. A durable one goes only by {@code earliest} and {@code latestMs}.
     *
     * @param rollbackSeconds not 0 for a start so long ago
     * @param latestMs not 0 for the time that takes the place of the latest position
     */
    public record Start(boolean earliest, @Nullable MessageId id, long rollbackSeconds, long latestMs) {}

    /** @throws Declined if the consumer needs a feature that Sluice lacks */
    public static SubscribeRequest read(Fields fields) {
        long type = fields.number(3);
        if (type < 0 || type >= Type.values().length) {
            throw Declined.notAllowed(
                    "the subscription type is unknown: use Exclusive, Shared, Failover or Key_Shared");
        } else if (fields.message(KEY_SHARING).number(1) != 0) {
            throw Declined.notAllowed(
                    "Sluice assigns the message keys itself: drop keyHashRange, or use the policy autoSplitHashRange");
        }
        MessageId id = fields.has(START_ID) ? MessageId.read(fields.message(START_ID)) : null;
        boolean durable = fields.flag(8, true);
        return new SubscribeRequest(
                fields.text(1),
                fields.text(2),
                Type.values()[(int) type],
                fields.number(4),
                durable ? 0 : fields.text(CONSUMER_NAME).hashCode(),
                durable,
                new Start(fields.number(13) == 1, id, fields.number(16), /* latestMs= */ 0),
                fields.flag(15, true),
                fields.number(19, -1),
                rank(fields, Type.values()[(int) type]));
    }

    /** Returns null for plain bytes. The schema is no part of the request, since a consumer keeps that in memory. */
    public static @Nullable Schema schemaIn(Fields fields) {
        return Schema.read(fields.message(SCHEMA));
    }

    /** A client gives its consumers of all partitions one name, so the name identifies it in each partition. */
    private static ConsumerRank rank(Fields fields, Type type) {
        long nameId = 1 + Integer.toUnsignedLong(fields.text(CONSUMER_NAME).hashCode());
        int priority = ConsumerRank.nearestPriority(-(long) (int) fields.number(PRIORITY_LEVEL));
        return new ConsumerRank(priority, type == Type.FAILOVER ? nameId : 0);
    }

    /** Returns this request with a start that is not later than that time. */
    public SubscribeRequest startingBy(long timeMs) {
        Start earlier = new Start(start.earliest, /* id= */ null, start.rollbackSeconds, timeMs);
        return new SubscribeRequest(
                topic, subscription, type, consumerId, consumerNameHash, durable, earlier, creates, epoch, rank);
    }

    /** Returns whether one consumer gets all messages in order, and so may ack cumulatively. */
    public boolean isSingle() {
        return type.mode == SubscriptionMode.SINGLE;
    }
}
