package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import java.util.ArrayList;
import java.util.List;

/**
 * Server: the queues of a group that have partitions, and that the client may publish to. Sent before the answer to an
 * {@link OpenProducer}, and after a change. It replaces what the client knew of that group.
 */
public record GroupPartitions(String group, List<Divided> queues) implements Frame {
    /** Further queues are left out. The server forwards their messages. */
    public static final int MAX_QUEUES = 256;

    private static final int LEAST_QUEUE_BYTES = 11;

    /** @param grown whether the queue existed with fewer partitions before this change */
    public record Divided(String queue, boolean grown, Partitioner partitioner) {}

    static Frame read(BodyReader in) {
        String group = in.string("group");
        List<Divided> queues = new ArrayList<>();
        for (int left = in.count16("queues", MAX_QUEUES, LEAST_QUEUE_BYTES); left > 0 && in.problem() == null; left--) {
            Divided each = new Divided(
                    in.string("queue"),
                    in.u8("grown") == 1,
                    new Partitioner(
                            in.u16("partitions"),
                            in.string("orderHeader"),
                            in.string("idHeader"),
                            in.string("neutralKey")));
            if (each.partitioner.count() < 1 || each.partitioner.count() > Partitions.MAX_COUNT) {
                in.fail("a queue claims " + each.partitioner.count() + " partitions");
            }
            queues.add(each);
        }
        return new GroupPartitions(group, List.copyOf(queues));
    }

    @Override
    public FrameType type() {
        return FrameType.PARTITIONS;
    }

    @Override
    public void writeBody(ByteBuf out) {
        BodyWriter.string(out, group);
        out.writeShort(queues.size());
        for (Divided each : queues) {
            BodyWriter.string(out, each.queue);
            out.writeByte(each.grown ? 1 : 0).writeShort(each.partitioner.count());
            BodyWriter.string(out, each.partitioner.orderHeader());
            BodyWriter.string(out, each.partitioner.idHeader());
            BodyWriter.string(out, each.partitioner.neutralKey());
        }
    }
}
