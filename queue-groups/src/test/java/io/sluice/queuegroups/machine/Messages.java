package io.sluice.queuegroups.machine;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Messages in wire form whose body is a number. */
final class Messages {
    private Messages() {}

    /** Name of the header that a message may have. */
    static final String HEADER = "id";

    /** Stands for a header that is there and has an empty value. */
    static final String EMPTY_VALUE = "(empty)";

    /**
     * @param key empty for none
     * @param ttlMs 0 for none
     * @param delayMs 0 for none
     * @param bodyBytes at least 8, or 0 in a {@link #deletion}
     * @param header value of its only header, empty for none
     * @param priority -1 for none
     */
    record Spec(long id, String key, long ttlMs, long delayMs, int bodyBytes, String header, int priority) {
        Spec(long id, String key, long ttlMs, long delayMs, int bodyBytes) {
            this(id, key, ttlMs, delayMs, bodyBytes, "", -1);
        }

        /** Without a body. Its TTL, which a state queue ignores, carries the number. */
        static Spec deletion(long id, String key) {
            return new Spec(id, key, id, 0, 0);
        }

        Spec withKey(String newKey) {
            return new Spec(id, newKey, ttlMs, delayMs, bodyBytes, header, priority);
        }

        Spec withHeader(String value) {
            return new Spec(id, key, ttlMs, delayMs, bodyBytes, value, priority);
        }

        Spec withPriority(int newPriority) {
            return new Spec(id, key, ttlMs, delayMs, bodyBytes, header, newPriority);
        }

        Spec withBody(int bytes) {
            return new Spec(id, key, ttlMs, delayMs, bytes, header, priority);
        }

        Spec(long id) {
            this(id, "", 0, 0, 8);
        }

        String value() {
            return header.equals(EMPTY_VALUE) ? "" : header;
        }

        int flags() {
            return (key.isEmpty() ? 0 : MessageFormat.HAS_KEY)
                    | (header.isEmpty() ? 0 : MessageFormat.HAS_HEADERS)
                    | (ttlMs == 0 ? 0 : MessageFormat.HAS_TTL)
                    | (delayMs == 0 ? 0 : MessageFormat.HAS_DELAY)
                    | (priority < 0 ? 0 : MessageFormat.HAS_PRIORITY);
        }

        int sizeBytes() {
            return MessageFormat.FIXED_BYTES
                    + (key.isEmpty() ? 0 : 2 + key.length())
                    + (header.isEmpty() ? 0 : 12 + HEADER.length() + value().length())
                    + (ttlMs == 0 ? 0 : 8)
                    + (delayMs == 0 ? 0 : 8)
                    + (priority < 0 ? 0 : 1)
                    + bodyBytes;
        }
    }

    static ByteBuffer encode(List<Spec> specs) {
        int size = specs.stream().mapToInt(Spec::sizeBytes).sum();
        ByteBuffer out = ByteBuffer.allocate(size);
        for (Spec spec : specs) {
            out.putInt(spec.sizeBytes() - 4).putShort((short) spec.flags()).putInt(0);
            if (!spec.key().isEmpty()) {
                byte[] key = spec.key().getBytes(StandardCharsets.UTF_8);
                out.putShort((short) key.length).put(key);
            }
            if (!spec.header().isEmpty()) {
                out.putInt(8 + HEADER.length() + spec.value().length()).putShort((short) 1);
                out.putShort((short) HEADER.length()).put(HEADER.getBytes(StandardCharsets.UTF_8));
                out.putInt(spec.value().length()).put(spec.value().getBytes(StandardCharsets.UTF_8));
            }
            if (spec.ttlMs() != 0) {
                out.putLong(spec.ttlMs());
            }
            if (spec.delayMs() != 0) {
                out.putLong(spec.delayMs());
            }
            if (spec.priority() >= 0) {
                out.put((byte) spec.priority());
            }
            if (spec.bodyBytes() > 0) {
                out.put(new byte[spec.bodyBytes() - 8]).putLong(spec.id());
            }
        }
        return out.flip();
    }

    /** Messages that are in a log, in wire form. */
    static ByteBuffer read(Map<Long, ByteBuffer> log, List<MessageRange> ranges) {
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        for (MessageRange range : ranges) {
            ByteBuffer slice = EntryMessages.of(log.get(range.index())).slice(range.firstOrdinal(), range.count());
            byte[] bytes = new byte[slice.remaining()];
            slice.get(bytes);
            messages.writeBytes(bytes);
        }
        return ByteBuffer.wrap(messages.toByteArray());
    }

    /** The number in the body of the message at {@code position}. */
    static long id(ByteBuffer buffer, int position) {
        return buffer.getLong(position + MessageFormat.sizeBytes(buffer, position) - 8);
    }
}
