package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces committed offsets of a consumer group that has no members, all or none. The admin API sends this command.
 *
 * <p>Layout 7: {@code string consumerGroup, u8 create, u32 count}, then for each topic
 * {@code string queue, u64 topicId, u16 firstPartition, u16 count}, and a {@code u64} for each offset.
 *
 * @param create whether to create the consumer group if it does not exist
 */
public record ResetOffsetsCommand(String consumerGroup, boolean create, List<Topic> topics) implements Payload {
    public static final String HAS_MEMBERS = "it has members, which would overwrite the new offsets: stop its consumers"
            + " first. A consumer that was killed, or is static, remains a member until its session times out";

    /**
     * The new offsets in consecutive partitions of one stream.
     *
     * @param topicId the stream's lasting id
     * @param offsets they count from 0
     */
    public record Topic(String queue, long topicId, int firstPartition, List<Long> offsets) {}

    @Override
    public CommandType type() {
        return CommandType.RESET_OFFSETS;
    }

    @Override
    public int layout() {
        return FormatFeature.OFFSET_RESETS.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.string(consumerGroup).u8(create ? 1 : 0).i32(topics.size());
        for (Topic topic : topics) {
            out.string(topic.queue).i64(topic.topicId).u16(topic.firstPartition).u16(topic.offsets.size());
            topic.offsets.forEach(out::i64);
        }
    }

    public static ResetOffsetsCommand read(PayloadReader in) {
        String consumerGroup = in.string();
        boolean create = in.u8() != 0;
        List<Topic> topics = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            topics.add(new Topic(in.string(), in.i64(), in.u16(), readOffsets(in)));
        }
        return in.endWith(new ResetOffsetsCommand(consumerGroup, create, topics));
    }

    private static List<Long> readOffsets(PayloadReader in) {
        List<Long> offsets = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            offsets.add(in.i64());
        }
        return offsets;
    }
}
