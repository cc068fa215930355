package io.sluice.gateway.trace;

import io.sluice.protocol.Interchange;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The data by which tracing identifies a message.
 *
 * @param id the message id for people to read: shortened, and empty if the mark came from a receipt
 * @param key the message key, in the same form
 * @param parent the trace id and span id of its {@code traceparent} in hex, or empty
 * @param recorded whether its events go to the history
 * @param exported whether it has spans
 */
record MessageMark(
        long idHash,
        long keyHash,
        int fingerprint,
        String id,
        String key,
        String parent,
        boolean recorded,
        boolean exported) {
    private static final int MAX_CHARS = 64;
    private static final int TRACE_ID_CHARS = 32;
    private static final int FIXED_BYTES = 21;
    private static final int UUID_BYTES = 16;
    private static final byte[] ID = Interchange.MESSAGE_ID.getBytes(StandardCharsets.UTF_8);
    private static final byte[] TRACEPARENT = "traceparent".getBytes(StandardCharsets.UTF_8);

    /** The syntax of W3C Trace Context. Only a version after 00 may have more fields. */
    private static final Pattern CONTEXT = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-.*)?");

    static boolean mayBeNamed(ByteBuffer messages, int at) {
        return (MessageFormat.flags(messages, at)
                        & (MessageFormat.HAS_KEY | MessageFormat.HAS_HEADERS | MessageFormat.HAS_ORIGIN))
                != 0;
    }

    /** Returns the hash of the message's {@code traceparent}, or 0 if it has none. */
    static long contextHash(ByteBuffer messages, int at) {
        return MessageFormat.headerHash(messages, at, TRACEPARENT);
    }

    /**
     * Returns the mark of a message, or null if it has no id, message key or valid context. The mark is exported if the
     * message's producer has sampled it.
     */
    static @Nullable MessageMark of(ByteBuffer messages, int at) {
        String header = header(messages, at, TRACEPARENT);
        String parent = "";
        boolean sampled = false;
        Matcher context = header.isEmpty() ? null : CONTEXT.matcher(header.strip());
        if (context != null && context.matches()) {
            parent = context.group(1) + context.group(2);
            sampled = (HexFormat.fromHexDigits(context.group(3)) & 1) != 0;
        }
        String id = id(messages, at);
        String key = MessageFormat.key(messages, at);
        if (id.isEmpty() && key.isEmpty() && parent.isEmpty()) {
            return null;
        }
        int fingerprint = Objects.hash(id, parent, MessageFormat.bodyCrc(messages, at));
        return new MessageMark(
                hash(id), hash(key), fingerprint, cut(id), cut(key), parent, /* recorded= */ true, sampled);
    }

    /** Returns the message's id. For an SQS message, that is the MessageId at the start of its metadata. */
    private static String id(ByteBuffer messages, int at) {
        String id = header(messages, at, ID);
        if (id.isEmpty() && (MessageFormat.flags(messages, at) & MessageFormat.HAS_ORIGIN) != 0) {
            int origin = MessageFormat.originPosition(messages, at);
            if (messages.get(origin + 4) == OriginSection.SQS && messages.getInt(origin) > UUID_BYTES) {
                return new UUID(messages.getLong(origin + 5), messages.getLong(origin + 13)).toString();
            }
        }
        return id;
    }

    private static String header(ByteBuffer messages, int at, byte[] name) {
        int value = MessageFormat.headerPosition(messages, at, name);
        if (value < 0) {
            return "";
        }
        byte[] bytes = new byte[messages.getInt(value)];
        messages.get(value + 4, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** FNV-1a. Receipts carry it between nodes, so it must not change. */
    static long hash(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    static String cut(String text) {
        if (text.length() <= MAX_CHARS) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(MAX_CHARS)) ? MAX_CHARS - 1 : MAX_CHARS) + "...";
    }

    MessageMark sampled(boolean forHistory, boolean forSpans) {
        return new MessageMark(idHash, keyHash, fingerprint, id, key, parent, forHistory, forSpans);
    }

    boolean isOfTrace(String traceId) {
        return traceId.length() == TRACE_ID_CHARS && parent.startsWith(traceId);
    }

    String traceId() {
        return parent.isEmpty() ? "" : parent.substring(0, TRACE_ID_CHARS);
    }

    String parentId() {
        return parent.substring(TRACE_ID_CHARS);
    }

    int sizeBytes() {
        return FIXED_BYTES + parent.length() / 2;
    }

    ByteBuffer write(ByteBuffer out) {
        out.put((byte) ((recorded ? 1 : 0) | (exported ? 2 : 0)));
        return out.putLong(idHash)
                .putLong(keyHash)
                .putInt(fingerprint)
                .put(HexFormat.of().parseHex(parent));
    }

    /** Reads a mark from the rest of the buffer. */
    static MessageMark read(ByteBuffer in) {
        byte[] ids = new byte[in.remaining() - FIXED_BYTES];
        in.get(in.position() + FIXED_BYTES, ids);
        String parent = HexFormat.of().formatHex(ids);
        int flags = in.get();
        return new MessageMark(
                in.getLong(), in.getLong(), in.getInt(), "", "", parent, (flags & 1) != 0, (flags & 2) != 0);
    }
}
