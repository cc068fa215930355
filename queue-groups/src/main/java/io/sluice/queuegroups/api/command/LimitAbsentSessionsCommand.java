package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Sets the heap that the messages of a topic's absent MQTT sessions may take, and drops some of the messages that
 * exceed it. The leader repeats the command while more are left.
 *
 * <p>Layout 7: {@code u64 queueId, u64 heapBytes}.
 */
public record LimitAbsentSessionsCommand(long queueId, long heapBytes) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.LIMIT_ABSENT_SESSIONS;
    }

    @Override
    public int layout() {
        return FormatFeature.ABSENT_SESSIONS_FIRST.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(heapBytes);
    }

    public static LimitAbsentSessionsCommand read(PayloadReader in) {
        LimitAbsentSessionsCommand limit = in.endWith(new LimitAbsentSessionsCommand(in.i64(), in.i64()));
        if (limit.heapBytes < 0) {
            throw in.malformed("a limit below 0: " + limit);
        }
        return limit;
    }
}
