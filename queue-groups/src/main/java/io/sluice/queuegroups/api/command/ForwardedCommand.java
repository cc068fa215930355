package io.sluice.queuegroups.api.command;

import io.sluice.queuegroups.api.CommandType;

/**
 * Releases the messages of an outbox that its target has stored.
 *
 * <p>Layout 3: {@code u64 queueId, u64 endPosition}.
 *
 * @param queueId of the target
 * @param endPosition the first position that stays, or {@link #TARGET_DELETED}
 */
public record ForwardedCommand(long queueId, long endPosition) implements Payload {

    /** Drops and counts all messages of the outbox. */
    public static final long TARGET_DELETED = -1;

    @Override
    public CommandType type() {
        return CommandType.FORWARDED;
    }

    @Override
    public int layout() {
        return 3;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(endPosition);
    }

    public static ForwardedCommand read(PayloadReader in) {
        return in.whole(new ForwardedCommand(in.i64(), in.i64()));
    }
}
