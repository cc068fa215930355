package io.sluice.protocol;

import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Makes a published message wait outside its queue under an id. A <em>scheduled</em> message waits until it is due, and
 * a <em>prepared</em> one until it is committed. It then enters the queue as if it were published at that moment.
 *
 * <p>The message carries this as its section {@link MessageFormat#HAS_DEFERRAL}, which consumers never see:
 * {@code u32 length, u8 kind, i16 partition, u64 timeMs, u8 length, id, u8 length, owner}. Immutable.
 *
 * @param id unique among the scheduled, or among the prepared messages that wait for the queue
 * @param timeMs see {@link Kind}
 * @param owner of a prepared message: names the producers that can tell its outcome. Otherwise empty
 * @param partition where the message goes, or {@link Partitioner#ANY} to let its key decide
 */
public record Deferral(Kind kind, String id, long timeMs, String owner, int partition) {
    /** Of an id or an owner, in UTF-8. */
    public static final int MAX_NAME_BYTES = 255;

    /** How long a prepared message waits for its outcome before its owner is asked, unless it names another time. */
    public static final long DEFAULT_CHECK_AFTER_MS = 6_000;

    /** How long an owner that was asked has for its decision, before the next one is asked. */
    public static final long CHECK_INTERVAL_MS = 30_000;

    /** After so many checks without a decision, a prepared message is parked: it waits, but no owner is asked. */
    public static final int MAX_CHECKS = 15;

    /** 1 January 2001 in milliseconds. A smaller due time is a mistake of units, and would be due at once. */
    static final long EARLIEST_TIME = 978_307_200_000L;

    /** The length field, the kind, the partition and the time. */
    private static final int ID_AT = 15;

    /** What a message waits for. The section has the ordinal plus one. */
    public enum Kind {
        /** It is due {@code timeMs} after it was stored. */
        AFTER_DELAY,
        /** It is due at {@code timeMs} since the epoch, by the cluster's clock. A time in the past means at once. */
        AT_TIME,
        /** It waits for a commit. Its owner is asked for the outcome {@code timeMs} after it was stored. */
        PREPARED
    }

    public static Deferral afterDelay(String id, long delayMs) {
        return new Deferral(Kind.AFTER_DELAY, id, delayMs, "", Partitioner.ANY);
    }

    public static Deferral atTime(String id, long epochMs) {
        return new Deferral(Kind.AT_TIME, id, epochMs, "", Partitioner.ANY);
    }

    public static Deferral prepared(String id, String owner, long checkAfterMs) {
        return new Deferral(Kind.PREPARED, id, checkAfterMs, owner, Partitioner.ANY);
    }

    public Deferral inPartition(int number) {
        return new Deferral(kind, id, timeMs, owner, number);
    }

    public boolean isPrepared() {
        return kind == Kind.PREPARED;
    }

    /** Returns when a message that is stored at {@code storedMs} is due, or when its owner is first asked. */
    public long dueMs(long storedMs) {
        return kind == Kind.AT_TIME ? timeMs : storedMs + timeMs;
    }

    /** Returns why no message can be published with this, for people, or null. */
    public @Nullable String problem() {
        if (kind == Kind.AT_TIME && timeMs < EARLIEST_TIME) {
            return "the due time " + timeMs + " is before the year 2001: give milliseconds since 1970, not seconds";
        } else if (kind != Kind.AT_TIME && (timeMs < 0 || timeMs > MessageValidator.MAX_DURATION_MS)) {
            return "the delay is " + timeMs + " ms, allowed are 0 to " + MessageValidator.MAX_DURATION_MS;
        } else if (partition < Partitioner.ANY || partition >= Partitions.MAX_COUNT) {
            return "the partition is " + partition + ", allowed are 0 to " + (Partitions.MAX_COUNT - 1);
        } else if (!isPrepared() && !owner.isEmpty()) {
            return "only a prepared message has an owner";
        }
        String problem = nameProblem("id", id);
        return problem == null && isPrepared() ? nameProblem("owner", owner) : problem;
    }

    /**
     * Returns why the text cannot be an id or an owner, or null.
     *
     * @param what the word for it in the result
     */
    public static @Nullable String nameProblem(String what, String text) {
        int bytes = ByteBufUtil.utf8Bytes(text);
        if (bytes == 0 || bytes > MAX_NAME_BYTES) {
            return "the " + what + " has " + bytes + " bytes, allowed are 1 to " + MAX_NAME_BYTES;
        }
        return text.codePoints().anyMatch(Deferral::isForbidden)
                ? "the " + what + " contains a control character or half of a surrogate pair; remove it"
                : null;
    }

    private static boolean isForbidden(int codePoint) {
        return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE;
    }

    /** Returns how many bytes the section adds to a message. */
    public int sizeBytes() {
        return ID_AT + 2 + ByteBufUtil.utf8Bytes(id) + ByteBufUtil.utf8Bytes(owner);
    }

    /**
     * Returns a copy of a message with this section. There must be no {@link #problem}.
     *
     * @param message in wire form at the buffer's position, without a deferral
     */
    public ByteBuffer attachTo(ByteBuffer message) {
        int start = message.position();
        int size = MessageFormat.sizeBytes(message, start);
        int headBytes = MessageFormat.bodyPosition(message, start) - start;
        ByteBuffer copy = ByteBuffer.allocate(size + sizeBytes()).put(message.slice(start, headBytes));
        copy.putInt(sizeBytes() - Integer.BYTES).put((byte) (kind.ordinal() + 1));
        copy.putShort((short) partition).putLong(timeMs);
        for (String name : new String[] {id, owner}) {
            byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
            copy.put((byte) bytes.length).put(bytes);
        }
        copy.put(message.slice(start + headBytes, size - headBytes));
        return withHead(copy, MessageFormat.flags(message, start) | MessageFormat.HAS_DEFERRAL);
    }

    /**
     * Returns a copy of the validated message at the buffer's position, which has a deferral, without that and without
     * a {@link ScheduleSection}.
     */
    public static ByteBuffer removeFrom(ByteBuffer message) {
        int start = message.position();
        int end = start + MessageFormat.sizeBytes(message, start);
        int section = MessageFormat.deferralPosition(message, start);
        int rest = MessageFormat.bodyPosition(message, start);
        ByteBuffer copy = ByteBuffer.allocate(section - start + end - rest)
                .put(message.slice(start, section - start))
                .put(message.slice(rest, end - rest));
        return withHead(copy, MessageFormat.flags(message, start) & (MessageFormat.HAS_DEFERRAL - 1));
    }

    static ByteBuffer withHead(ByteBuffer filled, int flags) {
        return filled.putInt(0, filled.position() - Integer.BYTES)
                .putShort(Integer.BYTES, (short) flags)
                .flip();
    }

    /** Returns whether the message at that position has a deferral. */
    public static boolean isIn(ByteBuffer messages, int position) {
        return (MessageFormat.flags(messages, position) & MessageFormat.HAS_DEFERRAL) != 0;
    }

    /**
     * Returns the deferral of a message, or null if it has none or a malformed one. The fields before the message's
     * sections must lie within it.
     */
    public static @Nullable Deferral of(ByteBuffer messages, int position) {
        if (!isIn(messages, position)) {
            return null;
        }
        int end = position + MessageFormat.sizeBytes(messages, position);
        int sections = MessageFormat.originPosition(messages, position);
        int at = end - sections < Integer.BYTES ? -1 : MessageFormat.deferralPosition(messages, position);
        return at < sections ? null : read(messages, at, end);
    }

    /** Reads a section that nothing has checked. Returns null if it is malformed, or reaches beyond {@code end}. */
    static @Nullable Deferral read(ByteBuffer buffer, int at, int end) {
        int ownerAt = end - at < ID_AT + 2 ? end : at + ID_AT + 1 + (buffer.get(at + ID_AT) & 0xFF);
        if (ownerAt >= end) {
            return null;
        }
        int sectionEnd = ownerAt + 1 + (buffer.get(ownerAt) & 0xFF);
        int kind = buffer.get(at + Integer.BYTES) - 1;
        if (sectionEnd > end
                || buffer.getInt(at) != sectionEnd - at - Integer.BYTES
                || kind < 0
                || kind >= Kind.values().length) {
            return null;
        }
        try {
            String id = name(buffer, at + ID_AT);
            long timeMs = buffer.getLong(at + ID_AT - Long.BYTES);
            int partition = buffer.getShort(at + Integer.BYTES + 1);
            return new Deferral(Kind.values()[kind], id, timeMs, name(buffer, ownerAt), partition);
        } catch (CharacterCodingException notUtf8) {
            return null;
        }
    }

    static String name(ByteBuffer buffer, int at) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(buffer.slice(at + 1, buffer.get(at) & 0xFF))
                .toString();
    }
}
