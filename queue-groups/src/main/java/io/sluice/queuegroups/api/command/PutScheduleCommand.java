package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import java.nio.ByteBuffer;

/**
 * Stores or replaces a repeating schedule for the admin API, which has no producer. The response is 1 if it has
 * replaced one, and otherwise 0. A repeat of the command changes nothing more.
 *
 * <p>Layout 7: {@code u64 queueId}, then one message with a {@link io.sluice.protocol.ScheduleSection}.
 */
public record PutScheduleCommand(long queueId, ByteBuffer message) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.PUT_SCHEDULE;
    }

    @Override
    public int layout() {
        return FormatFeature.SCHEDULES.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId);
    }

    @Override
    public ByteBuffer rest() {
        return message;
    }

    public static PutScheduleCommand read(PayloadReader in) {
        return new PutScheduleCommand(in.i64(), in.rest());
    }
}
