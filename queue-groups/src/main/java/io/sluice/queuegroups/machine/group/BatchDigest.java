package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;

/**
 * Tells a repeated batch from another one with the same stamp. Snapshots hold its results, so they must never change.
 *
 * <p>It covers the size and the body's checksum of each message, and the keys and headers of the first and the last.
 * It leaves out the timestamps of Kafka's records, which a client or the gateway may set anew for a retry.
 */
final class BatchDigest {
    /** Of a batch in a sealed entry, or from before digests were kept. No batch has this digest. */
    static final int NONE = 0;

    /** Read of the fields before a record's timestamp, and again of those behind it. */
    private static final int MOST_FIELD_BYTES = 1_024;

    private BatchDigest() {}

    /** @param messages at least one, each validated; the buffer is not moved */
    static int of(ByteBuffer messages) {
        long hash = 0;
        int last = messages.position();
        for (int at = last; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
            hash = mix(mix(hash, MessageFormat.sizeBytes(messages, at)), MessageFormat.bodyCrc(messages, at));
            last = at;
        }
        hash = mixFields(hash, messages, messages.position());
        hash = last == messages.position() ? hash : mixFields(hash, messages, last);
        return (int) hash == NONE ? 1 : (int) hash;
    }

    private static long mixFields(long hash, ByteBuffer messages, int position) {
        int body = MessageFormat.bodyPosition(messages, position);
        int metadata = KafkaOrigin.metadataPosition(messages, position);
        if (metadata < 0) {
            return mixBytes(hash, messages, position, body);
        }
        long front =
                mix(mixBytes(hash, messages, position, metadata), messages.get(metadata) & ~KafkaOrigin.APPEND_TIME);
        return mixBytes(front, messages, metadata + KafkaOrigin.FIXED_BYTES, body);
    }

    private static long mixBytes(long hash, ByteBuffer bytes, int from, int to) {
        int end = Math.min(to, from + MOST_FIELD_BYTES);
        long mixed = hash;
        int at = from;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            mixed = mix(mixed, bytes.getLong(at));
        }
        for (; at < end; at++) {
            mixed = mix(mixed, bytes.get(at));
        }
        return mixed;
    }

    private static long mix(long hash, long value) {
        long product = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return product ^ product >>> Integer.SIZE;
    }
}
