package io.sluice.gatewaykafka.records;

import io.sluice.protocol.Stamp;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a batch that its client sends again, without decoding or checking it.
 *
 * @param stamp null unless the producer is idempotent
 * @param beginning a hash of the first record's timestamp and, without compression, of its first bytes. A client may
 *     add further records before it retries
 */
public record BatchIdentity(@Nullable Stamp stamp, long beginning) {
    private static final int HASHED_BYTES = 64;

    /** @param batch any bytes, from position 0 */
    public static BatchIdentity of(ByteBuffer batch) {
        int recordBytes = batch.limit() - BatchLayout.HEADER_BYTES;
        if (recordBytes <= 0) {
            return new BatchIdentity(null, 0);
        }
        long producerId = batch.getLong(BatchLayout.PRODUCER_AT);
        if (producerId >= 0) {
            return new BatchIdentity(
                    new Stamp(
                            producerId,
                            batch.getShort(BatchLayout.PRODUCER_EPOCH_AT),
                            batch.getInt(BatchLayout.SEQUENCE_AT),
                            /* leads= */ false,
                            (batch.getShort(BatchLayout.ATTRIBUTES_AT) & BatchLayout.TRANSACTIONAL) != 0),
                    0);
        }
        long hash = 0;
        if ((batch.getShort(BatchLayout.ATTRIBUTES_AT) & BatchLayout.CODEC_BITS) == BatchLayout.PLAIN) {
            // The length of a record takes one byte below 64.
            int length = batch.get(BatchLayout.HEADER_BYTES);
            hash = batch.slice(BatchLayout.HEADER_BYTES, Math.min(recordBytes, length < 0 ? HASHED_BYTES : length / 2))
                    .hashCode();
        }
        return new BatchIdentity(null, batch.getLong(BatchLayout.BASE_TIMESTAMP_AT) ^ hash << Integer.SIZE);
    }

    /** Whether it takes the place of that refused batch, rather than following it. */
    public boolean replaces(BatchIdentity refused) {
        return stamp != null && refused.stamp != null ? !stamp.follows(refused.stamp) : beginning == refused.beginning;
    }
}
