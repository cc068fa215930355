package io.sluice.gatewaykafka.records;

import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.zip.CRC32C;

/** The record that is being turned into a message, as positions in its batch. <em>Confined to:</em> one thread. */
final class ArrivedRecord {
    /** The length of a SHA-256 in Base64 without padding. */
    private static final int HASHED_KEY_BYTES = 43;
    /** Its alphabet has no wildcard or separator of any filter. */
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private final SharedHeaders headers = new SharedHeaders();
    private final CRC32C crc = new CRC32C();
    private final MessageDigest digest = sha256();
    private long timestampDeltaMs;
    private int keyAt;
    private int keyBytes;
    private boolean hashedKey;
    private int valueAt;
    private int valueBytes;
    private int headersAt;
    /** 0 if the message's headers are all that the record has. */
    private int exactHeadersBytes;

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Reads the next record from a buffer with an array. */
    void read(ByteBuffer in) throws BadBatch {
        int batchEnd = in.limit();
        int bytes = RecordFields.readLength(in, 1, "a record");
        in.limit(in.position() + bytes);
        // The attributes are unused, and the stream assigns the offsets.
        RecordFields.skip(in, 1);
        timestampDeltaMs = RecordFields.readNumber(in);
        RecordFields.readNumber(in);
        keyBytes = RecordFields.readLength(in, -1, "a key");
        keyAt = RecordFields.skip(in, keyBytes);
        hashedKey = hasKey()
                && (keyBytes == 0
                        || keyBytes > MessageValidator.MAX_KEY_BYTES
                        || !RecordFields.isText(in, keyAt, keyBytes));
        valueBytes = RecordFields.readLength(in, -1, "a value");
        valueAt = RecordFields.skip(in, valueBytes);
        headersAt = in.position();
        exactHeadersBytes = headers.read(in) ? 0 : in.position() - headersAt;
        if (in.hasRemaining()) {
            throw BadBatch.malformed(in.remaining() + " bytes follow the headers of a record");
        }
        in.limit(batchEnd);
        if (metadataBytes() > OriginSection.MAX_METADATA_BYTES) {
            throw BadBatch.tooLarge("the key and the headers of a record take " + metadataBytes() + " bytes, at most "
                    + OriginSection.MAX_METADATA_BYTES + " are allowed: move data into the value");
        }
    }

    boolean hasKey() {
        return keyBytes >= 0;
    }

    long timestampDeltaMs() {
        return timestampDeltaMs;
    }

    private int metadataBytes() {
        return KafkaOrigin.FIXED_BYTES + (hashedKey ? Integer.BYTES + keyBytes : 0) + exactHeadersBytes;
    }

    int messageBytes() {
        int bytes = MessageFormat.FIXED_BYTES + headers.sizeBytes() + Integer.BYTES + 1 + metadataBytes();
        if (hasKey()) {
            bytes += Short.BYTES + (hashedKey ? HASHED_KEY_BYTES : keyBytes);
        }
        return bytes + Math.max(0, valueBytes);
    }

    void writeMessage(ByteBuffer in, long timestampMs, boolean appendTime, ByteBuffer out) {
        int bodyBytes = Math.max(0, valueBytes);
        crc.reset();
        crc.update(in.array(), in.arrayOffset() + valueAt, bodyBytes);
        int flags = MessageFormat.HAS_ORIGIN
                | (hasKey() ? MessageFormat.HAS_KEY : 0)
                | (headers.sizeBytes() > 0 ? MessageFormat.HAS_HEADERS : 0);
        out.putInt(messageBytes() - Integer.BYTES).putShort((short) flags).putInt((int) crc.getValue());
        if (hashedKey) {
            digest.update(in.array(), in.arrayOffset() + keyAt, keyBytes);
            out.putShort((short) HASHED_KEY_BYTES).put(BASE64.encode(digest.digest()));
        } else if (hasKey()) {
            RecordFields.copy(in, keyAt, keyBytes, out.putShort((short) keyBytes));
        }
        headers.write(in, out);
        writeOrigin(in, timestampMs, appendTime, out);
        RecordFields.copy(in, valueAt, bodyBytes, out);
    }

    private void writeOrigin(ByteBuffer in, long timestampMs, boolean appendTime, ByteBuffer out) {
        int flags = (valueBytes < 0 ? KafkaOrigin.TOMBSTONE : 0)
                | (appendTime ? KafkaOrigin.APPEND_TIME : 0)
                | (hashedKey ? KafkaOrigin.EXACT_KEY : 0)
                | (exactHeadersBytes > 0 ? KafkaOrigin.EXACT_HEADERS : 0);
        out.putInt(1 + metadataBytes()).put((byte) OriginSection.KAFKA);
        out.put((byte) flags).putLong(timestampMs);
        if (hashedKey) {
            RecordFields.copy(in, keyAt, keyBytes, out.putInt(keyBytes));
        }
        if (exactHeadersBytes > 0) {
            RecordFields.copy(in, headersAt, exactHeadersBytes, out);
        }
    }
}
