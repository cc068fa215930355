package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** Fields of a {@link Deliver} that has a {@code partitionTag}, as {@link ResumeConsumer} repeats them. */
public record PartitionTags(long firstTag, int count, int partition, long partitionTag) {
    /** In one frame. */
    public static final int MAX_COUNT = 1024;

    private static final int BYTES = 24;

    static void write(List<PartitionTags> all, ByteBuf out) {
        out.writeShort(all.size());
        all.forEach(each -> out.writeLong(each.firstTag)
                .writeInt(each.count)
                .writeInt(each.partition)
                .writeLong(each.partitionTag));
    }

    static List<PartitionTags> read(BodyReader in) {
        List<PartitionTags> all = new ArrayList<>();
        for (int left = in.count16("received", MAX_COUNT, BYTES); left > 0; left--) {
            all.add(new PartitionTags(
                    in.u64("firstTag"), in.u32("count"), in.u32("partition"), in.u64("partitionTag")));
        }
        return all;
    }
}
