package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Reports that a consumer has lost its connection. Unless another connection takes the consumer over within the grace
 * period, its unacked messages are requeued.
 *
 * <p>If the oldest unacked message has a tag up to {@code suspectTag}, it counts as failed, because it may have crashed
 * the client. The other messages do not count as failed.
 *
 * <p>Layout 1: {@code u64 graceMs, u64 suspectTag}. The optional fields follow in the order of the components.
 *
 * @param graceMs the grace period; 0 requeues the messages at once
 * @param suspectTag the highest tag that may have caused the loss; 0 if no message can have caused it
 * @param failsAll flag 1, from layout 4, only without a grace period: every message up to {@code suspectTag} counts as
 *     failed, if the queue counts requeues as failures
 * @param orderly flag 2, only with flag 1: the client did not crash, so no message fails in a queue that does not count
 *     requeues
 * @param returnMs a {@code u32} with flag 4, from layout 5: see {@link UnsubscribeCommand}
 * @param standing a {@code u8} with flag 8, from layout 5; omitted for {@link Standing#WHOLE}
 * @param firstUnsentTag a {@code u64} with flag 16, from layout 6: see {@link UnsubscribeCommand}. The unsent messages
 *     are requeued without waiting for the grace period
 */
public record DetachConsumerCommand(
        long graceMs,
        long suspectTag,
        boolean failsAll,
        boolean orderly,
        int returnMs,
        Standing standing,
        long firstUnsentTag)
        implements Payload {
    private static final int FAILS_ALL = 1;
    private static final int ORDERLY = 2;
    private static final int HAS_RETURN_MS = 4;
    private static final int HAS_STANDING = 8;
    private static final int HAS_UNSENT = 16;

    public DetachConsumerCommand(long graceMs, long suspectTag, boolean failsAll, boolean orderly, int returnMs) {
        this(graceMs, suspectTag, failsAll, orderly, returnMs, Standing.WHOLE, /* firstUnsentTag= */ 0);
    }

    public DetachConsumerCommand(long graceMs, long suspectTag, boolean failsAll, boolean orderly) {
        this(graceMs, suspectTag, failsAll, orderly, /* returnMs= */ 0);
    }

    public DetachConsumerCommand(long graceMs, long suspectTag, boolean failsAll) {
        this(graceMs, suspectTag, failsAll, false);
    }

    public DetachConsumerCommand(long graceMs, long suspectTag) {
        this(graceMs, suspectTag, false);
    }

    @Override
    public int layout() {
        if (firstUnsentTag > 0) {
            return FormatFeature.UNSENT_AT_END.since();
        }
        if (returnMs > 0) {
            return FormatFeature.AWAITED_CLIENTS.since();
        }
        if (standing != Standing.WHOLE) {
            return FormatFeature.MERGED_TRIALS.since();
        }
        return failsAll ? FormatFeature.SUSPECT_TRIALS.since() : 1;
    }

    @Override
    public int flags() {
        return (failsAll ? FAILS_ALL : 0)
                | (orderly ? ORDERLY : 0)
                | (returnMs > 0 ? HAS_RETURN_MS : 0)
                | (standing == Standing.WHOLE ? 0 : HAS_STANDING)
                | (firstUnsentTag > 0 ? HAS_UNSENT : 0);
    }

    @Override
    public CommandType type() {
        return CommandType.DETACH_CONSUMER;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(graceMs).i64(suspectTag);
        if (returnMs > 0) {
            out.i32(returnMs);
        }
        if (standing != Standing.WHOLE) {
            out.u8(standing.ordinal());
        }
        if (firstUnsentTag > 0) {
            out.i64(firstUnsentTag);
        }
    }

    public static DetachConsumerCommand read(PayloadReader in) {
        return in.endWith(new DetachConsumerCommand(
                in.i64(),
                in.i64(),
                (in.flags() & FAILS_ALL) != 0,
                (in.flags() & ORDERLY) != 0,
                (in.flags() & HAS_RETURN_MS) == 0 ? 0 : in.i32(),
                readStanding(in),
                (in.flags() & HAS_UNSENT) == 0 ? 0 : in.i64()));
    }

    private static Standing readStanding(PayloadReader in) {
        int ordinal = (in.flags() & HAS_STANDING) == 0 ? 0 : in.u8();
        if (ordinal >= Standing.values().length) {
            throw in.malformed("an unknown standing: " + ordinal);
        }
        return Standing.values()[ordinal];
    }
}
