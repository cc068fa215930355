package io.sluice.log.segment;

import java.nio.ByteBuffer;

/** One log entry, as the store accepts and returns it. The remaining bytes of {@code body} must never be changed. */
public record LogRecord(long index, long term, RecordType type, ByteBuffer body) {}
