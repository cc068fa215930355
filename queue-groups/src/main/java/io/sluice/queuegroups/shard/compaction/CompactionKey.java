package io.sluice.queuegroups.shard.compaction;

import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.OriginSection;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key by which a later message replaces an earlier one. That is the message key, except in a Pulsar message
 * with an ordering key. Several keys can share an ordering key, and table views need the last value of each.
 */
final class CompactionKey {
    /** Fields of the protobuf metadata in the origin section of a Pulsar message. */
    private static final int KEY = 6;

    private static final int ORDERING_KEY = 18;

    private CompactionKey() {}

    /** Returns null if the message must stay, since it has no key. */
    static @Nullable ByteBuffer of(ByteBuffer messages, int at) {
        ByteBuffer messageKey = KafkaOrigin.key(messages, at);
        OriginSection origin = messageKey == null || KafkaOrigin.metadataPosition(messages, at) >= 0
                ? null
                : MessageReader.origin(messages, at);
        if (origin == null || origin.protocol() != OriginSection.PULSAR) {
            return messageKey;
        }
        try {
            return field(origin, ORDERING_KEY) == null ? messageKey : field(origin, KEY);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return messageKey;
        }
    }

    /** Returns the bytes of a field, or null. The search ends at a field that is neither a number nor bytes. */
    private static @Nullable ByteBuffer field(OriginSection origin, int number) {
        ByteBuffer in = ByteBuffer.wrap(origin.metadata());
        while (in.hasRemaining()) {
            long tag = varint(in);
            if ((tag & 0b101) != 0) {
                return null;
            }
            long value = varint(in);
            if ((tag & 0b10) != 0) {
                if (value < 0 || value > in.remaining()) {
                    throw new IllegalArgumentException("a field exceeds its metadata");
                } else if (tag >>> 3 == number) {
                    return in.slice(in.position(), (int) value);
                }
                in.position(in.position() + (int) value);
            }
        }
        return null;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
