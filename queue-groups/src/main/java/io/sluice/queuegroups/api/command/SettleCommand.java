package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * What a consumer decided in so many <em>frames</em>: its ACKs and NACKs, numbered 1, 2, 3 … for each epoch. One that
 * was applied before is ignored.
 *
 * <p>Layout 1: {@code u32 epoch, u64 lastFrame, u32 frames, u32 count}, then for each settlement {@code u8 outcome, u64
 * delayMs, u64 firstTag, u64 lastTag}.
 *
 * @param frames at least 1
 */
public record SettleCommand(int epoch, long lastFrame, int frames, List<Settlement> settlements) implements Payload {
    /**
     * In place of the delay of a {@code RELEASE}, with the feature {@code PARTITIONS}: no client has seen the first tag
     * or any later one. All of them return, and their delivery does not count.
     */
    public static final long UNSENT = -3;

    private static final int HEAD_BYTES = 20;
    private static final int SETTLEMENT_BYTES = 25;

    /**
     * What was decided about a range of tags.
     *
     * @param delayMs only with {@code REQUEUE}; -1: the queue's back-off; -2: see {@code Nack.NOT_REJECTED}
     */
    public record Settlement(Outcome outcome, long delayMs, long firstTag, long lastTag) {

        void write(PayloadWriter out) {
            out.u8(outcome.wire).i64(delayMs).i64(firstTag).i64(lastTag);
        }

        static Settlement read(PayloadReader in) {
            Settlement read = new Settlement(Outcome.read(in), in.i64(), in.i64(), in.i64());
            if (read.firstTag < 1 || read.lastTag < read.firstTag || read.lastTag == Long.MAX_VALUE) {
                throw in.malformed("tags " + read.firstTag + " to " + read.lastTag);
            }
            return read;
        }
    }

    /** What becomes of a message. */
    public enum Outcome {
        ACK(0),
        /** Failed: back to the queue after the delay. */
        REQUEUE(1),
        /** To the dead-letter queue. */
        DISCARD(2),
        /** Not processed: back to its place in the queue at once, without a failure. */
        RELEASE(3);

        private static final Outcome[] ALL = values();

        private final int wire;

        Outcome(int wire) {
            this.wire = wire;
        }

        /** Whether the message is to come again. */
        public boolean returns() {
            return this == REQUEUE || this == RELEASE;
        }

        private static Outcome read(PayloadReader in) {
            int wire = in.u8();
            for (Outcome outcome : ALL) {
                if (outcome.wire == wire) {
                    return outcome;
                }
            }
            throw in.malformed("unknown outcome " + wire);
        }
    }

    @Override
    public CommandType type() {
        return CommandType.SETTLE;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(epoch).i64(lastFrame).i32(frames).i32(settlements.size());
        for (Settlement s : settlements) {
            s.write(out);
        }
    }

    public static SettleCommand read(PayloadReader in) {
        int epoch = in.i32();
        long lastFrame = in.i64();
        int frames = in.i32();
        int count = in.i32();
        List<Settlement> settlements = new ArrayList<>(Math.max(0, Math.min(count, 16)));
        for (int i = 0; i < count; i++) {
            settlements.add(Settlement.read(in));
        }
        in.end();
        return new SettleCommand(epoch, lastFrame, frames, settlements);
    }

    /** Number of tags in a SETTLE that is not in an entry. Does not read all of it: stops at {@code most}. */
    public static long tagsOf(ShardCommand settle, long most) {
        int first = settle.head().position() + HEAD_BYTES;
        long tags = 0;
        for (int at = first; tags < most && at < settle.head().limit(); at += SETTLEMENT_BYTES) {
            tags += settle.head().getLong(at + SETTLEMENT_BYTES - 8)
                    - settle.head().getLong(at + SETTLEMENT_BYTES - 16)
                    + 1;
        }
        return Math.min(tags, most);
    }
}
