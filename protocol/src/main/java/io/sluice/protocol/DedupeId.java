package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * Reads from messages the id by which repeats are found: the value of a header, together with the key where that is the
 * scope.
 *
 * <p>An id is the first 128 bits of a SHA-256. A message that is taken for a repeat is not stored, so nobody may be
 * able to make an id that equals another one's. <em>Confined to:</em> one thread.
 */
public final class DedupeId {
    private final byte[] header;
    private final DedupeScope scope;
    private final MessageDigest digest = sha256();
    private final byte[] hash = new byte[32];
    private final ByteBuffer words = ByteBuffer.wrap(hash);

    public DedupeId(String header, DedupeScope scope) {
        this.header = header.getBytes(StandardCharsets.UTF_8);
        this.scope = scope;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /**
     * Reads the id of the message at {@code position}.
     *
     * @return false where the message has no such header
     */
    public boolean read(ByteBuffer messages, int position) {
        return read(messages, position, null);
    }

    /**
     * As {@link #read(ByteBuffer, int)}, but each retry of a message gets an id of its own.
     *
     * @param history the message's history, or null. It does not count if the message has only been passed on
     */
    public boolean read(ByteBuffer messages, int position, @Nullable MessageHistory history) {
        int value = MessageFormat.headerPosition(messages, position, header);
        if (value < 0) {
            return false;
        }
        if (scope == DedupeScope.KEY && (MessageFormat.flags(messages, position) & MessageFormat.HAS_KEY) != 0) {
            int key = position + MessageFormat.FIXED_BYTES;
            update(messages, key, 2 + (messages.getShort(key) & 0xFFFF));
        }
        update(messages, value, 4 + messages.getInt(value));
        if (history != null && history.deaths().stream().anyMatch(DedupeId::isFailureOrRepeat)) {
            // A dead-letter exchange may give all messages the same key, and an id may be reused after its window.
            update(
                    scope == DedupeScope.KEY ? history.first().keys().toString() : "",
                    history.first().timeMs());
            history.deaths().forEach(death -> update(death.queue(), death.count()));
        }
        try {
            digest.digest(hash, 0, hash.length);
        } catch (DigestException e) {
            throw new IllegalStateException("32 bytes hold a SHA-256", e);
        }
        return true;
    }

    private static boolean isFailureOrRepeat(MessageHistory.Death death) {
        return death.count() > 1
                || death.reason() == DeadLetterReason.DISCARDED
                || death.reason() == DeadLetterReason.FAILED;
    }

    private void update(String text, long number) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(number)
                .putInt(bytes.length)
                .flip());
        digest.update(bytes);
    }

    /** With its length field, so that a key and an id never run into each other. */
    private void update(ByteBuffer messages, int from, int length) {
        digest.update(messages.duplicate().limit(from + length).position(from));
    }

    /** First half of the id that was read last. */
    public long high() {
        return words.getLong(0);
    }

    /** Second half. */
    public long low() {
        return words.getLong(8);
    }
}
