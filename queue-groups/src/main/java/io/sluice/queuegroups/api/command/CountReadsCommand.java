package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;

/**
 * Adds messages that were read by offset to the usage records.
 *
 * <p>Layout 4: {@code u64 queueId, u64 count, u64 bytes}.
 */
public record CountReadsCommand(long queueId, long count, long bytes) implements Payload {
    @Override
    public CommandType type() {
        return CommandType.COUNT_READS;
    }

    @Override
    public int layout() {
        return FormatFeature.KAFKA.since();
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i64(count).i64(bytes);
    }

    public static CountReadsCommand read(PayloadReader in) {
        CountReadsCommand command = new CountReadsCommand(in.i64(), in.i64(), in.i64());
        in.end();
        if (command.count < 0 || command.bytes < 0) {
            throw in.malformed("a negative amount was read");
        }
        return command;
    }
}
