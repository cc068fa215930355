package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Checks messages of a peer before anything trusts them: bounds, lengths, known flags, header structure and the body's
 * CRC32C.
 *
 * <p>Reads by absolute position, never moves the buffer, never throws for what it finds. <em>Confined to:</em> one
 * thread at a time.
 */
public final class MessageValidator {
    public static final int MAX_KEY_BYTES = 1024;
    public static final int MAX_HEADERS = 64;
    public static final int MAX_HEADERS_BYTES = 16 * 1024;

    /** Longest time to live and delay: ten years. */
    public static final long MAX_DURATION_MS = 10L * 365 * 24 * 3600 * 1000;

    /** No LZ4 block shrinks further than this. */
    public static final int MAX_COMPRESSION_RATIO = 255;

    private static final int KNOWN_FLAGS = 2 * MessageFormat.HAS_ORIGIN - 1;

    private final CRC32C crc = new CRC32C();
    private final int maxMessageBytes;
    private final MessageBounds withOrigin;

    /** @param maxMessageBytes largest message, its length field included */
    public MessageValidator(int maxMessageBytes) {
        this(maxMessageBytes, MessageBounds.NARROW);
    }

    /** @param withOrigin for messages that have an origin section */
    public MessageValidator(int maxMessageBytes, MessageBounds withOrigin) {
        this.maxMessageBytes = maxMessageBytes;
        this.withOrigin = withOrigin;
    }

    /**
     * What was found in a run of messages.
     *
     * @param flags union of the messages' flags
     * @param largestBytes size of the largest message
     * @param problem what is wrong, naming the field, or null
     * @param offset of the problem from the start of the run
     */
    public record Checked(
            int count,
            int flags,
            int largestBytes,
            @Nullable String problem,
            int offset) {
        public boolean ok() {
            return problem == null;
        }
    }

    /**
     * Checks that {@code bytes} bytes at {@code position} are exactly {@code count} good messages.
     *
     * @param position and {@code bytes} must lie within the buffer's limit
     */
    public Checked check(ByteBuffer buffer, int position, int bytes, int count) {
        return check(buffer, position, bytes, count, /* deferrable= */ false);
    }

    /** @param deferrable whether the messages may have a {@link Deferral} */
    public Checked check(ByteBuffer buffer, int position, int bytes, int count, boolean deferrable) {
        int end = position + bytes;
        int at = position;
        int flags = 0;
        int largestBytes = 0;
        for (int i = 0; i < count; i++) {
            String problem = checkOne(buffer, at, end, deferrable);
            if (problem != null) {
                return new Checked(i, flags, largestBytes, "message " + i + ": " + problem, at - position);
            }
            int size = MessageFormat.sizeBytes(buffer, at);
            flags |= MessageFormat.flags(buffer, at);
            largestBytes = Math.max(largestBytes, size);
            at += size;
        }
        String rest = at == end ? null : (end - at) + " bytes follow the last of " + count + " messages";
        return new Checked(count, flags, largestBytes, rest, at - position);
    }

    /** What is wrong with the message at {@code at}, which must not reach beyond {@code end}, or null. */
    public @Nullable String checkOne(ByteBuffer buffer, int at, int end) {
        return checkOne(buffer, at, end, false);
    }

    private @Nullable String checkOne(ByteBuffer buffer, int at, int end, boolean deferrable) {
        if (end - at < MessageFormat.FIXED_BYTES) {
            return "only " + (end - at) + " bytes are left";
        }
        int length = buffer.getInt(at);
        if (length < MessageFormat.FIXED_BYTES - 4 || length > end - at - 4) {
            return "length is " + Integer.toUnsignedString(length) + ", but " + (end - at - 4) + " bytes are left";
        }
        if (length > maxMessageBytes - 4) {
            return "message of " + (length + 4L) + " bytes, at most " + maxMessageBytes + " are allowed";
        }
        int flags = MessageFormat.flags(buffer, at);
        int optional = (flags & MessageFormat.HAS_DEFERRAL) == 0 ? 0 : MessageFormat.HAS_SCHEDULE;
        int unknown = flags & ~(KNOWN_FLAGS | optional | (deferrable ? MessageFormat.HAS_DEFERRAL : 0));
        if (unknown == MessageFormat.HAS_DEFERRAL) {
            return "a scheduled or prepared message needs a plain publish to a queue, without a transaction or an"
                    + " exchange";
        } else if (unknown != 0) {
            return "unknown flags 0x" + Integer.toHexString(unknown);
        }
        int messageEnd = at + 4 + length;
        String problem = flags == 0 ? null : checkOptional(buffer, at, messageEnd, flags);
        return problem != null ? problem : checkBody(buffer, at, messageEnd);
    }

    private MessageBounds bounds(int flags) {
        return (flags & MessageFormat.HAS_ORIGIN) == 0 ? MessageBounds.NARROW : withOrigin;
    }

    private @Nullable String checkOptional(ByteBuffer buffer, int at, int end, int flags) {
        int next = at + MessageFormat.FIXED_BYTES;
        if ((flags & MessageFormat.HAS_KEY) != 0) {
            int keyBytes = end - next < 2 ? MAX_KEY_BYTES + 1 : buffer.getShort(next) & 0xFFFF;
            if (keyBytes == 0 || keyBytes > MAX_KEY_BYTES || keyBytes > end - next - 2) {
                return "the message key must have 1 to " + MAX_KEY_BYTES + " bytes and lie within the message";
            }
            next += 2 + keyBytes;
        }
        if ((flags & MessageFormat.HAS_HEADERS) != 0) {
            int headersBytes = end - next < 6 ? -1 : buffer.getInt(next);
            if (headersBytes < 2 || headersBytes > bounds(flags).headersBytes || headersBytes > end - next - 4) {
                return "headers must have 2 to " + bounds(flags).headersBytes + " bytes and lie within the message";
            }
            String problem = checkHeaders(buffer, next + 4, next + 4 + headersBytes, bounds(flags).headerCount);
            if (problem != null) {
                return problem;
            }
            next += 4 + headersBytes;
        }
        return checkNumbers(buffer, at, next, end, flags);
    }

    private static @Nullable String checkHeaders(ByteBuffer buffer, int from, int end, int mostCount) {
        int count = buffer.getShort(from) & 0xFFFF;
        if (count == 0 || count > mostCount) {
            return count + " headers, allowed are 1 to " + mostCount;
        }
        int at = from + 2;
        for (int i = 0; i < count; i++) {
            int nameBytes = end - at < 2 ? 0 : buffer.getShort(at) & 0xFFFF;
            if (nameBytes == 0 || nameBytes > Math.min(MAX_HEADERS_BYTES, end - at - 6)) {
                return "header " + i + ": the name is empty or does not fit";
            }
            int valueBytes = buffer.getInt(at + 2 + nameBytes);
            at += 6 + nameBytes;
            if (valueBytes < 0 || valueBytes > Math.min(MAX_HEADERS_BYTES, end - at)) {
                return "header " + i + ": the value does not fit";
            }
            at += valueBytes;
        }
        return at == end ? null : (end - at) + " bytes follow the last of " + count + " headers";
    }

    private @Nullable String checkNumbers(ByteBuffer buffer, int at, int next, int end, int flags) {
        int numbers = (flags & MessageFormat.HAS_TTL) != 0 ? 8 : 0;
        numbers += (flags & MessageFormat.HAS_DELAY) != 0 ? 8 : 0;
        numbers += (flags & MessageFormat.HAS_PRIORITY) != 0 ? 1 : 0;
        numbers += (flags & MessageFormat.COMPRESSED_LZ4) != 0 ? 4 : 0;
        if (numbers > end - next) {
            return "the fields that the flags announce do not fit";
        }
        if (!isDuration(MessageFormat.ttlMs(buffer, at)) || !isDuration(MessageFormat.delayMs(buffer, at, 0))) {
            return "ttlMs and delayMs must be 0 to " + MAX_DURATION_MS;
        }
        int priority = MessageFormat.widePriority(buffer, at);
        if (priority > bounds(flags).maxPriority()) {
            return "priority is " + priority + ", allowed are 0 to "
                    + bounds(flags).maxPriority();
        }
        return checkSections(buffer, at, next + numbers, end, flags);
    }

    private static @Nullable String checkSections(ByteBuffer buffer, int at, int next, int end, int flags) {
        int body = next;
        if ((flags & MessageFormat.HAS_ORIGIN) != 0) {
            int originBytes = end - next < 5 ? 0 : buffer.getInt(next);
            boolean fits = originBytes > 0
                    && originBytes <= 1 + OriginSection.MAX_METADATA_BYTES
                    && originBytes <= end - next - 4;
            if (!fits || buffer.get(next + 4) == 0) {
                return "the origin section must name a protocol from 1 on, have at most "
                        + OriginSection.MAX_METADATA_BYTES + " bytes of metadata and lie within the message";
            }
            body += 4 + originBytes;
        }
        if ((flags & MessageFormat.HAS_DEFERRAL) != 0) {
            Deferral deferral = Deferral.read(buffer, body, end);
            if (deferral == null || deferral.problem() != null) {
                return deferral == null ? "the deferral is malformed, or exceeds the message" : deferral.problem();
            }
            body += deferral.sizeBytes();
            if ((flags & MessageFormat.HAS_SCHEDULE) != 0) {
                ScheduleSection section = ScheduleSection.read(buffer, body, end);
                String problem = section == null ? null : section.problem(deferral);
                if (section == null || problem != null) {
                    return section == null ? "the schedule section is malformed, or exceeds the message" : problem;
                }
                problem =
                        section.repetition() == null ? null : ScheduleSection.headersProblem(buffer, at, deferral.id());
                if (problem != null) {
                    return problem;
                }
                body += section.sizeBytes();
            }
        }
        if ((flags & MessageFormat.COMPRESSED_LZ4) != 0) {
            long most = (long) (end - body) * MAX_COMPRESSION_RATIO;
            int uncompressedBytes = MessageFormat.uncompressedBytes(buffer, at);
            if (uncompressedBytes < 0 || uncompressedBytes > most) {
                return "uncompressed length " + Integer.toUnsignedString(uncompressedBytes)
                        + " is impossible for this body, at most " + most;
            }
        }
        return null;
    }

    private static boolean isDuration(long ms) {
        return ms >= 0 && ms <= MAX_DURATION_MS;
    }

    private @Nullable String checkBody(ByteBuffer buffer, int at, int end) {
        int from = MessageFormat.bodyPosition(buffer, at);
        crc.reset();
        if (buffer.hasArray()) {
            crc.update(buffer.array(), buffer.arrayOffset() + from, end - from);
        } else {
            crc.update(buffer.duplicate().limit(end).position(from));
        }
        int found = (int) crc.getValue();
        int stated = MessageFormat.bodyCrc(buffer, at);
        return found == stated
                ? null
                : "the body's CRC32C is " + Integer.toHexString(found) + ", the message states "
                        + Integer.toHexString(stated);
    }
}
