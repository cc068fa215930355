package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;
import java.nio.ByteBuffer;

/**
 * Delivers the oldest messages of an outbox to their target queue. The queue stores the messages that fit, and stores
 * each position of the outbox only once. The outbox's shard then logs a {@link ForwardedCommand}.
 *
 * <p>The response is the number of messages from {@code firstPosition} on that the queue has stored, by this command or
 * earlier. It is {@link ForwardedCommand#TARGET_DELETED} if the queue or its group was deleted. A command without
 * messages only queries that response. A partition that refuses messages responds with a {@link ForwardVerdict}.
 *
 * <p>Layout 3: {@code u64 queueId, u64 fromGroupId, u64 firstPosition, u32 count}, then the messages. In layout 5 with
 * flag 1, {@code u32 refusableCount, string subscription} precede the messages. In layout 7 with flag 2, {@code u32
 * remainingCount} follows these fields.
 *
 * @param firstPosition the first message's position in the outbox
 * @param refusableCount how many of the first messages are not confirmed yet. A full queue may refuse these, while the
 *     others wait for capacity
 * @param subscription the topic's subscription to which redriven messages return; otherwise empty
 * @param remainingCount how many further messages wait in the outbox. It is 0 unless the queue keeps its room for them
 */
public record ForwardCommand(
        long queueId,
        long fromGroupId,
        long firstPosition,
        int count,
        int refusableCount,
        String subscription,
        int remainingCount,
        ByteBuffer messages)
        implements Payload {
    private static final int EXTENDED = 1;
    private static final int HAS_REMAINING = 2;

    /** Creates a command that does not say how many further messages wait. */
    public ForwardCommand(
            long queueId,
            long fromGroupId,
            long firstPosition,
            int count,
            int refusableCount,
            String subscription,
            ByteBuffer messages) {
        this(
                queueId,
                fromGroupId,
                firstPosition,
                count,
                refusableCount,
                subscription,
                /* remainingCount= */ 0,
                messages);
    }

    /** Creates a command whose messages all wait for capacity if the queue is full. */
    public ForwardCommand(long queueId, long fromGroupId, long firstPosition, int count, ByteBuffer messages) {
        this(queueId, fromGroupId, firstPosition, count, /* refusableCount= */ 0, "", messages);
    }

    @Override
    public CommandType type() {
        return CommandType.FORWARD;
    }

    @Override
    public int layout() {
        return remainingCount > 0 ? 7 : flags() == 0 ? 3 : 5;
    }

    @Override
    public int flags() {
        return (refusableCount == 0 && subscription.isEmpty() ? 0 : EXTENDED)
                | (remainingCount > 0 ? HAS_REMAINING : 0);
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(fromGroupId).i64(firstPosition).i32(count);
        if ((flags() & EXTENDED) != 0) {
            out.i32(refusableCount).string(subscription);
        }
        if (remainingCount > 0) {
            out.i32(remainingCount);
        }
    }

    @Override
    public ByteBuffer rest() {
        return messages;
    }

    public ForwardCommand to(long otherQueueId) {
        return new ForwardCommand(
                otherQueueId,
                fromGroupId,
                firstPosition,
                count,
                refusableCount,
                subscription,
                remainingCount,
                messages);
    }

    /** Returns a copy that says how many further messages wait, given the number of all messages in the outbox. */
    public ForwardCommand outOf(long waitingCount) {
        int remaining = (int) Math.min(Integer.MAX_VALUE, waitingCount - count);
        return new ForwardCommand(
                queueId, fromGroupId, firstPosition, count, refusableCount, subscription, remaining, messages);
    }

    public static ForwardCommand read(PayloadReader in) {
        long queueId = in.i64();
        long fromGroupId = in.i64();
        long firstPosition = in.i64();
        int count = in.count();
        boolean extended = (in.flags() & EXTENDED) != 0;
        int refusableCount = extended ? in.i32() : 0;
        if (refusableCount < 0 || refusableCount > count) {
            throw in.malformed(refusableCount + " of " + count + " messages may be refused");
        }
        String subscription = extended ? in.string() : "";
        int remainingCount = (in.flags() & HAS_REMAINING) != 0 ? in.i32() : 0;
        if (remainingCount < 0) {
            throw in.malformed(remainingCount + " messages remain in the outbox");
        }
        return new ForwardCommand(
                queueId, fromGroupId, firstPosition, count, refusableCount, subscription, remainingCount, in.rest());
    }
}
