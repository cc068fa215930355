package io.sluice.gatewaykafka.groups.epochs;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gatewaykafka.groups.members.SubscribedTopics;
import io.sluice.protocol.KafkaNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a classic consumer, which a classic group only passes on. Partitions are listed by the names of their
 * topics. Later versions of the metadata and of assignments only add fields at the end.
 *
 * @param topics sorted and distinct
 * @param owned what a cooperative member still uses while it joins; an eager one has released everything
 */
record ClassicSubscription(List<String> topics, Map<String, List<Integer>> owned) {
    /** The size limit of one subscription or assignment. */
    static final int MAX_BYTES = 256 << 10;

    /** The version, the count of topics, and the length of the user data. */
    private static final int FRAME_BYTES = 10;

    /** Their members need no user data in an assignment. At most it helps the next leader to move fewer partitions. */
    private static final Set<String> STANDARD_ASSIGNORS = Set.of("range", "roundrobin", "sticky", "cooperative-sticky");

    private static final int NAMES_OWNED = 1;
    private static final int NULL = -1;

    /** Null if it is malformed or too large. */
    static @Nullable ClassicSubscription read(ByteBuffer metadata) {
        ByteBuf in = Unpooled.wrappedBuffer(metadata);
        if (in.readableBytes() > MAX_BYTES) {
            return null;
        }
        try {
            Set<String> topics = new TreeSet<>();
            int version = SubscribedTopics.read(in, topics::add);
            skipUserData(in);
            // Some clients name a version that has the partitions, and leave them out.
            return new ClassicSubscription(
                    topics.stream().filter(KafkaNames::isTopic).toList(),
                    version >= NAMES_OWNED && in.isReadable() ? SubscribedTopics.readPartitions(in) : Map.of());
        } catch (IndexOutOfBoundsException malformed) {
            return null;
        }
    }

    /**
     * Returns the partitions of an assignment. Returns null if it is malformed or too large, or has user data that the
     * assignor may need, since a coordinator cannot produce such data.
     *
     * @param assignor the assignor that will get the member's next assignment
     */
    static @Nullable Map<String, List<Integer>> readAssignment(ByteBuffer assignment, String assignor) {
        ByteBuf in = Unpooled.wrappedBuffer(assignment);
        if (!in.isReadable()) {
            return Map.of();
        } else if (in.readableBytes() > MAX_BYTES) {
            return null;
        }
        try {
            Map<String, List<Integer>> partitions = SubscribedTopics.readPartitions(in.skipBytes(Short.BYTES));
            return skipUserData(in) == 0 || STANDARD_ASSIGNORS.contains(assignor) ? partitions : null;
        } catch (IndexOutOfBoundsException malformed) {
            return null;
        }
    }

    private static int skipUserData(ByteBuf in) {
        int bytes = in.isReadable() ? Math.max(0, in.readInt()) : 0;
        in.skipBytes(bytes);
        return bytes;
    }

    /** Returns an upper bound for the size of a subscription in {@link #write}, without its assignment. */
    static long topicsBytes(TopicInterest interest) {
        return FRAME_BYTES + interest.nameChars + (long) Short.BYTES * interest.names.size();
    }

    /**
     * Returns an upper bound for the size of that many partitions of the subscription's topics in
     * {@link #writeAssignment}.
     */
    static long assignmentBytes(TopicInterest interest, int partitionCount) {
        long topicCount = Math.min(partitionCount, interest.names.size());
        return FRAME_BYTES
                + Math.min(interest.nameChars, topicCount * KafkaNames.MAX_TOPIC_CHARS)
                + (Short.BYTES + Integer.BYTES) * topicCount
                + (long) Integer.BYTES * partitionCount;
    }

    ByteBuffer write() {
        ByteBuf out = Unpooled.buffer().writeShort(NAMES_OWNED).writeInt(topics.size());
        topics.forEach(topic -> put(out, topic));
        return ByteBuffer.wrap(ByteBufUtil.getBytes(put(out.writeInt(NULL), owned)));
    }

    static ByteBuffer writeAssignment(Map<String, List<Integer>> partitions) {
        ByteBuf out = put(Unpooled.buffer().writeShort(0), partitions);
        return ByteBuffer.wrap(ByteBufUtil.getBytes(out.writeInt(NULL)));
    }

    private static ByteBuf put(ByteBuf out, Map<String, List<Integer>> partitions) {
        out.writeInt(partitions.size());
        partitions.forEach((topic, indexes) -> {
            put(out, topic).writeInt(indexes.size());
            indexes.forEach(out::writeInt);
        });
        return out;
    }

    private static ByteBuf put(ByteBuf out, String topic) {
        byte[] bytes = topic.getBytes(StandardCharsets.UTF_8);
        return out.writeShort(bytes.length).writeBytes(bytes);
    }
}
