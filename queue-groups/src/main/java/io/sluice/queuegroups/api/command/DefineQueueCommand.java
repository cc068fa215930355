package io.sluice.queuegroups.api.command;

import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.CommandType;

/**
 * Makes or changes a queue.
 *
 * <p>Layout 1: {@code u64 controlIndex, u64 queueId, u64 deadLetterQueueId, string name, u16 length, options}. An
 * option that layout 1 does not know is written in the layout of the release that brought it.
 *
 * @param deadLetterQueueId 0 for none
 */
public record DefineQueueCommand(
        long controlIndex, long queueId, long deadLetterQueueId, String name, QueueOptions options) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.DEFINE_QUEUE;
    }

    @Override
    public int layout() {
        return options.since();
    }

    @Override
    public void write(PayloadWriter out) {
        byte[] set = options.toBytes();
        out.i64(controlIndex).i64(queueId).i64(deadLetterQueueId).string(name);
        out.u16(set.length).bytes(set);
    }

    public static DefineQueueCommand read(PayloadReader in) {
        return in.whole(
                new DefineQueueCommand(in.i64(), in.i64(), in.i64(), in.string(), in.value(QueueOptions::ofBytes)));
    }
}
