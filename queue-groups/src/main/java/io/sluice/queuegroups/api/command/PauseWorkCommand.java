package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Pauses or resumes the work with which a queue grows the heap by itself. The leader decides that from the heap
 * account, which the machine cannot use, since it differs between replicas.
 *
 * <p>Layout 7: {@code u64 queueId, u8 paused}.
 */
public record PauseWorkCommand(long queueId, boolean paused) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.PAUSE_WORK;
    }

    @Override
    public int layout() {
        return FormatFeature.PAUSED_WORK.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).u8(paused ? 1 : 0);
    }

    public static PauseWorkCommand read(PayloadReader in) {
        return in.endWith(new PauseWorkCommand(in.i64(), in.u8() != 0));
    }
}
