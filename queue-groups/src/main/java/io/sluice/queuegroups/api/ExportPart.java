package io.sluice.queuegroups.api;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The answer to an {@link ExportAsk}.
 *
 * @param ranges where the messages are in the log
 * @param bytes messages, or a part of an image; empty after the last
 * @param waitMs until the next part may be asked for
 */
public record ExportPart(List<CapturedGroup> groups, List<LogSpan> ranges, ByteBuffer bytes, long waitMs) {
    public static ExportPart of(List<CapturedGroup> groups) {
        return new ExportPart(groups, List.of(), ByteBuffer.allocate(0), 0);
    }

    /** @param version the format of its image */
    public record CapturedGroup(long id, int version, long messages, long bytes, List<CapturedQueue> queues) {}

    /** A defined or a local queue. */
    public record CapturedQueue(long id, String name, long controlIndex) {}

    /** Adjacent messages of a log entry. */
    public record LogSpan(long index, int firstOrdinal, int count) {}
}
