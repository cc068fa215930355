package io.sluice.protocol;

import io.netty.buffer.ByteBufUtil;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a consumer group of Kafka is stored as a presence of its queue group, from {@link FormatFeature#KAFKA} on.
 *
 * <p><em>Invariants:</em> only coordinators write these entries. Numbers have a fixed width, so that a group can go on
 * committing when its state may not grow. A presence without a {@link Head} is no group.
 */
public final class ConsumerGroupEntries {
    /** The key under which coordinators claim. No key or login rule can have this name. */
    public static final String KEY_NAME = "$kafka";

    /** Begins the client id of each such presence. The same id under another key is another presence. */
    public static final String CLIENT_ID_PREFIX = "$kafka-group";

    /** The machine gives it a new value at each claim, and refuses a change that names another value. */
    public static final String CLAIM = "n";

    public static final String HEAD = "g";

    /** Holds a group id that is too long for a client id. */
    public static final String LONG_ID = "i";

    /** Followed by a member's id. Only the coordinator reads the value. */
    public static final String MEMBER_PREFIX = "m:";

    public static final String OFFSET_PREFIX = "o:";

    /** The protocol type of consumers. */
    public static final String CONSUMER_TYPE = "consumer";

    /**
     * Stands for {@link #CONSUMER_TYPE} in the head of a group with {@code group.protocol=consumer}, from
     * {@link FormatFeature#MEMBER_EPOCHS} on. Its generation is the greatest epoch. No classic member may name it.
     */
    public static final String EPOCH_TYPE = "$consumer-epochs";

    /**
     * Begins the id of each consumer group of RocketMQ, from {@link FormatFeature#ROCKETMQ} on. Such a group has a head
     * and offsets like any other, so it is listed with its lag. Kafka's clients can neither see nor use it.
     */
    public static final String ROCKETMQ_PREFIX = "%ROCKETMQ%";

    /** The protocol type of such a group. A group of Kafka may have an id with that prefix too. */
    public static final String ROCKETMQ_TYPE = "rocketmq";

    /** Of all entries, by {@link PresenceState#entryBytes}. */
    public static final int MAX_BYTES = 3 << 20;

    /** Of the entries of one change beside {@link #CLAIM}. */
    public static final int MAX_CHANGE_BYTES = PresenceState.MAX_BYTES - 128;

    private static final String PLAIN_PREFIX = CLIENT_ID_PREFIX + ":";
    private static final int MAX_PLAIN_ID_BYTES = 1000;
    private static final HexFormat HEX = HexFormat.of();

    private ConsumerGroupEntries() {}

    /**
     * A group after its last complete rebalance.
     *
     * @param protocolType such as {@code consumer}; empty if the group never had members
     */
    public record Head(int generation, int memberCount, String protocolType) {
        public String value() {
            return HEX.toHexDigits(generation) + HEX.toHexDigits(memberCount) + protocolType;
        }
    }

    /**
     * A committed offset, as Kafka counts: that of the next record to read, from 0.
     *
     * @param topicId the offset is void unless the queue still has this lasting id
     * @param brokerId of the coordinator that took the commit
     */
    public record CommittedOffset(
            String queue,
            int partition,
            long topicId,
            long offset,
            int leaderEpoch,
            long committedMs,
            int brokerId,
            String metadata) {
        public String name() {
            return offsetName(queue, partition);
        }

        public String value() {
            return HEX.toHexDigits(offset)
                    + HEX.toHexDigits(leaderEpoch)
                    + HEX.toHexDigits(committedMs)
                    + HEX.toHexDigits(brokerId)
                    + HEX.toHexDigits(topicId)
                    + metadata;
        }

        /** Reads an entry whose name begins with {@link #OFFSET_PREFIX}. */
        public static CommittedOffset of(String name, String value) {
            int colon = name.lastIndexOf(':');

            return new CommittedOffset(
                    name.substring(OFFSET_PREFIX.length(), colon),
                    Integer.parseInt(name, colon + 1, name.length(), 10),
                    HexFormat.fromHexDigitsToLong(value, 48, 64),
                    HexFormat.fromHexDigitsToLong(value, 0, 16),
                    HexFormat.fromHexDigits(value, 16, 24),
                    HexFormat.fromHexDigitsToLong(value, 24, 40),
                    HexFormat.fromHexDigits(value, 40, 48),
                    value.substring(64));
        }
    }

    /** The protocol type of a head, as clients know it. */
    public static String shownType(String protocolType) {
        return protocolType.equals(EPOCH_TYPE) ? CONSUMER_TYPE : protocolType;
    }

    /** The {@code group.protocol} of a group whose head has that protocol type. */
    public static String groupProtocol(String protocolType) {
        return protocolType.equals(EPOCH_TYPE) ? "consumer" : "classic";
    }

    public static boolean isLong(String groupId) {
        return ByteBufUtil.utf8Bytes(groupId) > MAX_PLAIN_ID_BYTES;
    }

    public static String clientId(String groupId) {
        return isLong(groupId)
                ? CLIENT_ID_PREFIX + "#" + HEX.formatHex(MappedNames.sha256(groupId))
                : PLAIN_PREFIX + groupId;
    }

    public static String groupId(String clientId, Map<String, String> state) {
        return state.getOrDefault(LONG_ID, clientId.substring(PLAIN_PREFIX.length()));
    }

    public static @Nullable Head head(Map<String, String> state) {
        String value = state.get(HEAD);
        return value == null
                ? null
                : new Head(
                        HexFormat.fromHexDigits(value, 0, 8),
                        HexFormat.fromHexDigits(value, 8, 16),
                        value.substring(16));
    }

    public static String offsetName(String queue, int partition) {
        return OFFSET_PREFIX + queue + ":" + partition;
    }

    public static List<CommittedOffset> offsets(Map<String, String> state) {
        return state.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(OFFSET_PREFIX))
                .map(entry -> CommittedOffset.of(entry.getKey(), entry.getValue()))
                .toList();
    }

    public static boolean isOfRocketMq(String groupId, String protocolType) {
        return groupId.startsWith(ROCKETMQ_PREFIX) && protocolType.equals(ROCKETMQ_TYPE);
    }
}
