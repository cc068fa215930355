package io.sluice.protocol;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Where the schemas of Pulsar's messages are stored. A program that copies such messages to another tenant or cluster
 * must copy their schemas too. Stateless.
 */
public final class PulsarSchemas {
    /** The state queue with a queue group's schemas. The last word of a message key is a version in hexadecimal. */
    public static final String QUEUE = "pulsar.schemas";

    /** The {@code maxMessages} with which that queue is created. */
    public static final long MAX_COUNT = 10_000;

    /** Protobuf's wire types. */
    private static final int VARINT = 0;

    private static final int SIZED = 2;

    private static final int VERSION_TAG = 16 << 3 | SIZED;

    /** The first two bits of a version that is a hash. Any other version needs no stored schema. */
    private static final long HASH_BITS = 0b01;

    private PulsarSchemas() {}

    /** Returns the version of the stored schema that a message with this origin needs, if any. */
    public static OptionalLong versionIn(@Nullable OriginSection origin) {
        byte[] metadata = origin == null ? new byte[0] : origin.metadata();
        int from = metadata.length;
        if (origin != null && origin.protocol() == OriginSection.PULSAR) {
            from = 0;
        } else if (origin != null
                && origin.protocol() == OriginSection.KAFKA
                && metadata.length > KafkaOrigin.FIXED_BYTES
                && metadata[0] == KafkaOrigin.TOMBSTONE) {
            from = KafkaOrigin.FIXED_BYTES;
        }
        try {
            return versionIn(ByteBuffer.wrap(metadata, from, metadata.length - from));
        } catch (BufferUnderflowException malformed) {
            return OptionalLong.empty();
        }
    }

    private static OptionalLong versionIn(ByteBuffer fields) {
        while (fields.hasRemaining()) {
            long tag = varint(fields);
            long value = varint(fields);
            if (tag == VERSION_TAG && value == Long.BYTES) {
                long version = fields.getLong();
                return version >>> (Long.SIZE - 2) == HASH_BITS ? OptionalLong.of(version) : OptionalLong.empty();
            } else if ((tag & 7) == SIZED && value >= 0 && value <= fields.remaining()) {
                fields.position(fields.position() + (int) value);
            } else if ((tag & 7) != VARINT) {
                break;
            }
        }
        return OptionalLong.empty();
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        byte next = -1;
        for (int shift = 0; next < 0; shift += 7) {
            next = in.get();
            value |= (next & 0x7FL) << shift;
        }
        return value;
    }
}
