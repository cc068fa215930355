package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;
import java.nio.ByteBuffer;

/**
 * The first messages of another group's outbox, for one queue. The queue takes those that fit, and each position once.
 *
 * <p>The answer is the number of messages from {@code firstPosition} on that the queue has got, now or earlier. It is
 * {@link ForwardedCommand#TARGET_DELETED} if the queue or its group was deleted. A command without messages only asks
 * for that.
 *
 * <p>Layout 3: {@code u64 queueId, u64 fromGroupId, u64 firstPosition, u32 count}, then the messages.
 */
public record ForwardCommand(long queueId, long fromGroupId, long firstPosition, int count, ByteBuffer messages)
        implements Payload {

    @Override
    public CommandType type() {
        return CommandType.FORWARD;
    }

    @Override
    public int layout() {
        return 3;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(fromGroupId).i64(firstPosition).i32(count);
    }

    @Override
    public ByteBuffer rest() {
        return messages;
    }

    public ForwardCommand to(long otherQueueId) {
        return new ForwardCommand(otherQueueId, fromGroupId, firstPosition, count, messages);
    }

    public static ForwardCommand read(PayloadReader in) {
        return new ForwardCommand(in.i64(), in.i64(), in.i64(), in.count(), in.rest());
    }
}
