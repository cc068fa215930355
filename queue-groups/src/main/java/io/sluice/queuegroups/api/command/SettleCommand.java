package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settles messages of one consumer. The command contains a batch of <em>frames</em>: the consumer's ACKs and NACKs,
 * which are numbered 1, 2, 3 … in each epoch. The machine ignores a command whose frames it has already applied. The
 * response is {@code Settled}.
 *
 * <p>Layout 1: {@code u32 epoch, u64 lastFrame, u32 frames, u32 count}, then for each settlement
 * {@code u8 outcome, u64 delayMs, u64 firstTag, u64 lastTag}. In layout 5, with the flag {@link #PART}, a list of
 * {@link ClientTags} follows. The field {@code delayMs} also holds the {@link ReturnReason}. In layout 7, two flags
 * hold the {@link TimeoutState}, and {@link FailureReasons} may follow.
 *
 * @param lastFrame the number of the last frame in this command
 * @param frames the number of frames in this command. With 0, the command only reports its {@code timeoutState},
 *     which applies if {@code lastFrame} is the last applied frame
 * @param sent the tags under which the gateway sent messages to the client. If it is not null, the consumer is a part
 *     of a merged consumer from now on (see {@link SubscribeCommand#part}). An empty list also reports that the client
 *     has made progress, in whichever partition
 * @param timeoutState the consumer's state after these frames
 */
public record SettleCommand(
        int epoch,
        long lastFrame,
        int frames,
        List<Settlement> settlements,
        @Nullable List<ClientTags> sent,
        TimeoutState timeoutState,
        FailureReasons reasons)
        implements Payload {
    public static final int PART = 2;

    /** The minimum time between two reports that the client of a merged consumer has made progress. */
    public static final long PROGRESS_INTERVAL_MS = 20_000;

    private static final int RESPONSIVE = 4;
    private static final int SILENT = 8;
    private static final int HEAD_BYTES = 20;
    private static final int SETTLEMENT_BYTES = 25;

    public SettleCommand(int epoch, long lastFrame, int frames, List<Settlement> settlements) {
        this(epoch, lastFrame, frames, settlements, null);
    }

    public SettleCommand(
            int epoch, long lastFrame, int frames, List<Settlement> settlements, @Nullable List<ClientTags> sent) {
        this(epoch, lastFrame, frames, settlements, sent, TimeoutState.NONE);
    }

    public SettleCommand(
            int epoch,
            long lastFrame,
            int frames,
            List<Settlement> settlements,
            @Nullable List<ClientTags> sent,
            TimeoutState timeoutState) {
        this(epoch, lastFrame, frames, settlements, sent, timeoutState, FailureReasons.NONE);
    }

    /**
     * Settles the messages from {@code firstTag} to {@code lastTag} with one outcome.
     *
     * @param delayMs the delay before redelivery, only with {@code REQUEUE}. It is -1 for the queue's back-off, and
     *     always -1 if there is a reason
     */
    public record Settlement(Outcome outcome, ReturnReason reason, long delayMs, long firstTag, long lastTag) {
        public Settlement {
            delayMs = DelayField.delayMs(reason, delayMs);
        }

        public Settlement(Outcome outcome, long delayMs, long firstTag, long lastTag) {
            this(outcome, ReturnReason.NONE, delayMs, firstTag, lastTag);
        }

        public Settlement withLastTag(long newLastTag) {
            return new Settlement(outcome, reason, delayMs, firstTag, newLastTag);
        }

        void write(PayloadWriter out) {
            out.u8(outcome.wire).i64(DelayField.encode(reason, delayMs));
            out.i64(firstTag).i64(lastTag);
        }

        static Settlement read(PayloadReader in) {
            Outcome outcome = Outcome.read(in);
            long delayField = in.i64();
            Settlement read = new Settlement(outcome, DelayField.reason(delayField), delayField, in.i64(), in.i64());
            if (read.firstTag < 1 || read.lastTag < read.firstTag || read.lastTag == Long.MAX_VALUE) {
                throw in.malformed("tags " + read.firstTag + " to " + read.lastTag);
            }
            return read;
        }
    }

    /** What happens to a settled message. */
    public enum Outcome {
        ACK(0),
        /** The message has failed, and is requeued after the delay. */
        REQUEUE(1),
        /** The message is dead-lettered, or dropped if there is no dead-letter queue for it. */
        DISCARD(2),
        /** The message was not processed. It is requeued at once, at its original position and without a failure. */
        RELEASE(3);

        private static final Outcome[] ALL = values();

        private final int wire;

        Outcome(int wire) {
            this.wire = wire;
        }

        /** Returns whether the message will be delivered again. */
        public boolean requeues() {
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
    public int layout() {
        if (reasons.count() > 0) {
            return FormatFeature.FAILURE_REASONS.since();
        }
        if (timeoutState != TimeoutState.NONE) {
            return FormatFeature.TIMED_OUT_CONSUMERS.since();
        }
        return sent == null ? 1 : FormatFeature.MERGED_CONSUMERS.since();
    }

    @Override
    public int flags() {
        int stateFlag = switch (timeoutState) {
            case NONE -> 0;
            case RESPONSIVE -> RESPONSIVE;
            case SILENT -> SILENT;
        };
        return (sent == null ? 0 : PART) | stateFlag | reasons.flags();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(epoch).i64(lastFrame).i32(frames).i32(settlements.size());
        for (Settlement s : settlements) {
            s.write(out);
        }
        if (sent != null) {
            ClientTagLists.write(sent, out);
        }
        reasons.write(out);
    }

    @Override
    public ByteBuffer rest() {
        return reasons.messages();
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
        List<ClientTags> sent = (in.flags() & PART) == 0 ? null : ClientTagLists.read(in);
        TimeoutState state = (in.flags() & SILENT) != 0
                ? TimeoutState.SILENT
                : (in.flags() & RESPONSIVE) != 0 ? TimeoutState.RESPONSIVE : TimeoutState.NONE;
        FailureReasons reasons = FailureReasons.read(in, settlements.size());
        return new SettleCommand(epoch, lastFrame, frames, settlements, sent, state, reasons);
    }

    /**
     * Returns the number of tags in a SETTLE that is not in an entry, but at most {@code max}. It stops reading when it
     * reaches {@code max}.
     */
    public static long tagsOf(ShardCommand settle, long max) {
        int first = settle.head().position() + HEAD_BYTES;
        int end = (settle.flags() & (PART | FailureReasons.FLAG)) == 0
                ? settle.head().limit()
                : first + SETTLEMENT_BYTES * settle.head().getInt(first - Integer.BYTES);
        long tags = (settle.flags() & PART) != 0 && end < settle.head().limit()
                ? settle.head().getInt(end)
                : 0;
        for (int at = first; tags < max && at < end; at += SETTLEMENT_BYTES) {
            tags += settle.head().getLong(at + SETTLEMENT_BYTES - 8)
                    - settle.head().getLong(at + SETTLEMENT_BYTES - 16)
                    + 1;
        }
        return Math.min(tags, max);
    }
}
