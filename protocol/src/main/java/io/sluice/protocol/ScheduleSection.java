package io.sluice.protocol;

import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a scheduled message replace the one that waits under its id, and optionally repeat. It follows the
 * {@link Deferral} as the section {@link MessageFormat#HAS_SCHEDULE}: {@code u32 length}, and for a repetition
 * {@code u64 everyMs, u64 startMs, u8 length, cron, u8 length, zone}. Immutable.
 *
 * @param repetition null for a message that is due once. Otherwise the time of the deferral has no effect
 */
public record ScheduleSection(@Nullable Repetition repetition) {
    public static final ScheduleSection ONCE = new ScheduleSection(null);

    /** The most that the two headers of an occurrence add to a message, without the id. */
    public static final int OCCURRENCE_BYTES = 80;

    private static final int CRON_AT = Integer.BYTES + 2 * Long.BYTES;
    private static final byte[] ID_HEADER = utf8(Repetition.ID_HEADER);
    private static final byte[] DUE_HEADER = utf8(Repetition.DUE_HEADER);

    public int sizeBytes() {
        return repetition == null
                ? Integer.BYTES
                : CRON_AT + 2 + ByteBufUtil.utf8Bytes(repetition.cron()) + ByteBufUtil.utf8Bytes(repetition.zone());
    }

    /** Returns why no message can be published with this section and that deferral, for people, or null. */
    public @Nullable String problem(Deferral deferral) {
        if (deferral.isPrepared()) {
            return "a prepared message cannot replace another one, or repeat";
        }
        String problem = deferral.problem();
        return problem != null || repetition == null ? problem : repetition.problem();
    }

    /**
     * Returns a copy of a message with the deferral and this section. There must be no {@link #problem}.
     *
     * @param message in wire form at the buffer's position, without either
     */
    public ByteBuffer attachTo(ByteBuffer message, Deferral deferral) {
        ByteBuffer section = ByteBuffer.allocate(sizeBytes()).putInt(sizeBytes() - Integer.BYTES);
        if (repetition != null) {
            section.putLong(repetition.everyMs()).putLong(repetition.startMs());
            for (byte[] text : List.of(utf8(repetition.cron()), utf8(repetition.zone()))) {
                section.put((byte) text.length).put(text);
            }
        }
        ByteBuffer deferred = deferral.attachTo(message);
        int body = MessageFormat.bodyPosition(deferred, 0);
        return splice(deferred, body, body, section.flip(), MessageFormat.HAS_SCHEDULE);
    }

    /** Returns the section of a message with a well-formed deferral, or null if it has none or a malformed one. */
    public static @Nullable ScheduleSection of(ByteBuffer messages, int position) {
        if ((MessageFormat.flags(messages, position) & MessageFormat.HAS_SCHEDULE) == 0) {
            return null;
        }
        int end = position + MessageFormat.sizeBytes(messages, position);
        return read(messages, MessageFormat.schedulePosition(messages, position), end);
    }

    /** Reads a section that nothing has checked. Returns null if it is malformed, or reaches beyond {@code end}. */
    static @Nullable ScheduleSection read(ByteBuffer buffer, int at, int end) {
        if (end - at >= Integer.BYTES && buffer.getInt(at) == 0) {
            return ONCE;
        }
        int zoneAt = end - at < CRON_AT + 2 ? end : at + CRON_AT + 1 + (buffer.get(at + CRON_AT) & 0xFF);
        int sectionEnd = zoneAt >= end ? end + 1 : zoneAt + 1 + (buffer.get(zoneAt) & 0xFF);
        if (sectionEnd > end || buffer.getInt(at) != sectionEnd - at - Integer.BYTES) {
            return null;
        }
        try {
            return new ScheduleSection(new Repetition(
                    buffer.getLong(at + Integer.BYTES),
                    Deferral.name(buffer, at + CRON_AT),
                    Deferral.name(buffer, zoneAt),
                    buffer.getLong(at + CRON_AT - Long.BYTES)));
        } catch (CharacterCodingException notUtf8) {
            return null;
        }
    }

    /** Returns why the validated message cannot take the headers of an occurrence, for people, or null. */
    static @Nullable String headersProblem(ByteBuffer messages, int position, String id) {
        int count = MessageFormat.headerCount(messages, position);
        int bytes = count == 0 ? 0 : messages.getInt(MessageFormat.headersPosition(messages, position));
        int maxBytes = MessageValidator.MAX_HEADERS_BYTES - OCCURRENCE_BYTES - ByteBufUtil.utf8Bytes(id);
        String names = "each occurrence gets the headers " + Repetition.ID_HEADER + " and " + Repetition.DUE_HEADER;
        if (count > MessageValidator.MAX_HEADERS - 2 || bytes > maxBytes) {
            return names + ": give at most " + (MessageValidator.MAX_HEADERS - 2) + " headers of " + maxBytes
                    + " bytes";
        }
        return MessageFormat.headerPosition(messages, position, ID_HEADER) < 0
                        && MessageFormat.headerPosition(messages, position, DUE_HEADER) < 0
                ? null
                : names + ": remove them from the message";
    }

    /**
     * Returns a validated message as it enters its queue: without its deferral and this section, and with the headers
     * of an occurrence if it repeats.
     *
     * @param message at position 0
     */
    public static ByteBuffer released(ByteBuffer message, long dueMs) {
        Deferral deferral = Deferral.of(message, 0);
        if (deferral == null) {
            return message;
        }
        ScheduleSection section = of(message, 0);
        ByteBuffer plain = Deferral.removeFrom(message);
        return section == null || section.repetition == null ? plain : withHeaders(plain, deferral.id(), dueMs);
    }

    private static ByteBuffer withHeaders(ByteBuffer message, String id, long dueMs) {
        int at = MessageFormat.headersPosition(message, 0);
        int count = MessageFormat.headerCount(message, 0);
        int end = count == 0 ? at : at + Integer.BYTES + message.getInt(at);
        ByteBuffer headers = ByteBuffer.allocate(end - at + OCCURRENCE_BYTES + ByteBufUtil.utf8Bytes(id));
        headers.putInt(0).putShort((short) (count + 2));
        if (count > 0) {
            int first = at + headers.position();
            headers.put(message.slice(first, end - first));
        }
        putHeader(headers, ID_HEADER, utf8(id));
        putHeader(headers, DUE_HEADER, utf8(Instant.ofEpochMilli(dueMs).toString()));
        headers.putInt(0, headers.position() - Integer.BYTES);
        return splice(message, at, end, headers.flip(), MessageFormat.HAS_HEADERS);
    }

    private static void putHeader(ByteBuffer headers, byte[] name, byte[] value) {
        headers.putShort((short) name.length).put(name).putInt(value.length).put(value);
    }

    /** Returns a copy of the message at position 0, with that flag, and with the part in place of a range. */
    private static ByteBuffer splice(ByteBuffer message, int from, int to, ByteBuffer part, int flag) {
        int restBytes = MessageFormat.sizeBytes(message, 0) - to;
        ByteBuffer copy = ByteBuffer.allocate(from + part.remaining() + restBytes);
        copy.put(message.slice(0, from)).put(part).put(message.slice(to, restBytes));
        return Deferral.withHead(copy, MessageFormat.flags(message, 0) | flag);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
