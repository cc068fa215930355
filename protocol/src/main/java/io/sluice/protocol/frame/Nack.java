package io.sluice.protocol.frame;

import io.netty.buffer.ByteBuf;

/**
 * Client: these tags were not done. Counted by {@link Settled}.
 *
 * @param delayMs before the redelivery, {@link #QUEUE_BACKOFF} for the queue's own back-off; without meaning except for
 *     {@link Outcome#REQUEUE}, and for the release of a message that {@link AckOverdue} has named
 * @param reason why the messages failed, or empty; see {@link io.sluice.protocol.LastFailure}. Unless it is empty, it
 *     follows the tags. A release ignores it, and so does a server before format version 7
 */
public record Nack(int handle, Outcome outcome, long delayMs, Ranges tags, String reason) implements Frame {
    public static final long QUEUE_BACKOFF = -1;

    /**
     * In place of a delay: the client has not rejected the message, so its queue decides whether that is a failure. It
     * is not on the wire: only a node's adapters use it, from format version 4 on.
     */
    public static final long NOT_REJECTED = -2;

    /** The same for messages behind an older one of their consumer, whose failure is excused. From version 5 on. */
    public static final long BEHIND = -4;

    /** As {@link #NOT_REJECTED}, but it fails in every queue: a leaving client rejects it. From version 5 on. */
    public static final long LEAVING = -5;

    /** What becomes of the messages. On the wire: 1 + ordinal. */
    public enum Outcome {
        /** Failed: counted as a failure, and delivered again after the delay. */
        REQUEUE,
        /** To the dead-letter queue, or dropped where there is none. */
        DISCARD,
        /** Not processed: back to the queue at once, without a failure. */
        RELEASE;

        private static final Outcome[] ALL = values();

        private static Outcome read(BodyReader in) {
            int number = in.u8("outcome");
            if (number >= 1 && number <= ALL.length) {
                return ALL[number - 1];
            }
            in.fail("outcome must be 1 (requeue), 2 (discard) or 3 (release), got " + number);
            return REQUEUE;
        }
    }

    /** Without a reason. */
    public Nack(int handle, Outcome outcome, long delayMs, Ranges tags) {
        this(handle, outcome, delayMs, tags, "");
    }

    /** @deprecated Name the {@link Outcome}. */
    @Deprecated
    public Nack(int handle, boolean discard, long delayMs, Ranges tags) {
        this(handle, discard ? Outcome.DISCARD : Outcome.REQUEUE, delayMs, tags);
    }

    /** @deprecated Use {@link #outcome}. */
    @Deprecated
    public boolean discard() {
        return outcome == Outcome.DISCARD;
    }

    static Frame read(BodyReader in) {
        int handle = in.u32("handle");
        Outcome outcome = Outcome.read(in);
        long delayMs = in.i64("delayMs");
        if (delayMs < QUEUE_BACKOFF) {
            in.fail("delayMs must be -1 or more, got " + delayMs);
        }
        return new Nack(handle, outcome, delayMs, Ranges.read(in), in.optionalString("reason"));
    }

    @Override
    public FrameType type() {
        return FrameType.NACK;
    }

    @Override
    public void writeBody(ByteBuf out) {
        out.writeInt(handle).writeByte(1 + outcome.ordinal()).writeLong(delayMs);
        tags.write(out);
        if (!reason.isEmpty()) {
            BodyWriter.string(out, reason);
        }
    }
}
