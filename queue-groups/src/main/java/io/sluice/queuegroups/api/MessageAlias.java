package io.sluice.queuegroups.api;

import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;

/**
 * An <em>alias</em> is a positive number that names a scheduled message of a stream before the message has an offset.
 * A subscription can ack the message by it (ADR 0311).
 *
 * <p>Its upper 23 bits are the lowest bits of the <em>step</em> in which the message is due, and its lower 40 bits are
 * a serial number. The message carries it at the end of its origin section: {@code u32 MARK, u64 alias}. Protobuf reads
 * these bytes as an unknown field. This layout is part of the format.
 */
public final class MessageAlias {
    /** What an alias adds to a message. */
    public static final int BYTES = Integer.BYTES + Long.BYTES;

    public static final int SERIAL_BITS = 40;

    /** The length of a step, which is about a minute. */
    public static final long STEP_MS = 1 << 16;

    private static final int MARK = 0xC1D3CC2A;
    private static final long STEP_MASK = (1L << (Long.SIZE - 1 - SERIAL_BITS)) - 1;

    /** The steps repeat after 17 years. A message is due in at most ten, so the other seven lie in the past. */
    private static final long PAST_STEPS = 7 * 365 * 86_400_000L / STEP_MS;

    private MessageAlias() {}

    /** @param serial positive, and below {@code 1 << SERIAL_BITS} */
    public static long of(long dueMs, long serial) {
        return ((dueMs / STEP_MS) & STEP_MASK) << SERIAL_BITS | serial;
    }

    /** Returns the step since 1970 in which the message is or was due. */
    public static long dueStep(long alias, long nowMs) {
        long earliest = nowMs / STEP_MS - PAST_STEPS;
        return earliest + (((alias >>> SERIAL_BITS) - earliest) & STEP_MASK);
    }

    /**
     * Returns a copy of a message with the alias.
     *
     * @param message in wire form from position 0 to the limit, with an origin section
     */
    public static ByteBuffer attachTo(ByteBuffer message, long alias) {
        int origin = MessageFormat.originPosition(message, 0);
        int end = origin + Integer.BYTES + message.getInt(origin);
        return ByteBuffer.allocate(message.limit() + BYTES)
                .put(message.slice(0, end))
                .putInt(MARK)
                .putLong(alias)
                .put(message.slice(end, message.limit() - end))
                .putInt(0, message.getInt(0) + BYTES)
                .putInt(origin, message.getInt(origin) + BYTES)
                .flip();
    }

    /** Returns the alias of the message at that position, or 0. Its origin section need not be valid. */
    public static long in(ByteBuffer messages, int position) {
        if ((MessageFormat.flags(messages, position) & MessageFormat.HAS_ORIGIN) == 0) {
            return 0;
        }
        int origin = MessageFormat.originPosition(messages, position);
        int room = position + MessageFormat.sizeBytes(messages, position) - origin - Integer.BYTES;
        int length = room < 0 ? 0 : messages.getInt(origin);
        int mark = origin + Integer.BYTES + length - BYTES;
        return length > BYTES && length <= room && messages.getInt(mark) == MARK
                ? Math.max(0, messages.getLong(mark + Integer.BYTES))
                : 0;
    }
}
