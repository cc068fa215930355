package io.sluice.gatewaykafka.records;

import com.github.luben.zstd.util.Native;
import io.sluice.gateway.spi.session.ScratchBytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Checks the batches of producers, and turns each record into one message.
 *
 * <p><em>Confined to:</em> one event loop. Its clients share one decoder, since that keeps buffers between batches.
 */
public final class RecordDecoder {
    /** In place of an append time: the records keep their producer's timestamps. */
    public static final long CREATE_TIME = -1;

    static final int LIKELY_RATIO = 16;
    private static final int LIKELY_RECORD_BYTES = 64;

    private final CRC32C crc = new CRC32C();
    private final ArrivedRecord record = new ArrivedRecord();
    private final BatchInflation inflation = new BatchInflation();
    private final ScratchBytes<BadBatch> arrived = new ScratchBytes<>(BadBatch::tooLarge);
    private final ScratchBytes<BadBatch> inflated = new ScratchBytes<>(BadBatch::tooLarge);
    private final ScratchBytes<BadBatch> messages = new ScratchBytes<>(BadBatch::tooLarge);

    /** Loads the native library of zstd, so that no event loop has to. Returns why that failed, or null. */
    public static @Nullable String loadZstd() {
        try {
            Native.load();
            return null;
        } catch (LinkageError e) {
            return e.toString();
        }
    }

    /** Whether the batch says that it is compressed with zstd. */
    public static boolean isZstd(ByteBuffer records) {
        return records.remaining() >= BatchLayout.HEADER_BYTES && codec(records) == BatchLayout.ZSTD;
    }

    /** Returns a size that the messages of an ordinary batch stay below. The real size is known only after decoding. */
    public static long likelyBytes(ByteBuffer records) {
        long bytes = records.remaining();
        if (bytes < BatchLayout.HEADER_BYTES) {
            return BatchLayout.HEADER_BYTES;
        }
        long count = statedCount(records);
        return (codec(records) == BatchLayout.PLAIN ? 2 : LIKELY_RATIO) * bytes + LIKELY_RECORD_BYTES * count;
    }

    /** The number of records that a batch claims to have, without checking it. */
    public static int statedCount(ByteBuffer records) {
        return records.remaining() < BatchLayout.HEADER_BYTES
                ? 0
                : Math.max(0, records.getInt(records.position() + BatchLayout.COUNT_AT));
    }

    private static int codec(ByteBuffer batch) {
        return batch.getShort(batch.position() + BatchLayout.ATTRIBUTES_AT) & BatchLayout.CODEC_BITS;
    }

    /**
     * Decodes what a request has for one partition, which is exactly one batch.
     *
     * @param records neither moved nor kept
     * @param maxBytes bounds the decompressed records, and also the messages
     * @param appendTimeMs replaces all timestamps, unless it is {@link #CREATE_TIME}
     */
    public ProducedBatch decode(ByteBuffer records, int maxBytes, long appendTimeMs) throws BadBatch {
        ByteBuffer batch = records.slice();
        checkFraming(batch);
        checkHeader(batch);
        if (maxBytes <= 0) {
            throw BadBatch.tooLarge("without compression, the request is too large: send smaller batches");
        }
        arrived.begin(maxBytes);
        inflated.begin(maxBytes);
        messages.begin(maxBytes);
        try {
            return convert(batch, plainRecords(batch), appendTimeMs);
        } catch (BadBatch e) {
            throw e.afterInflating(Math.max(inflated.reservedBytes(), messages.reservedBytes()));
        } finally {
            arrived.end();
            inflated.end();
            messages.end();
        }
    }

    private void checkFraming(ByteBuffer batch) throws BadBatch {
        int bytes = batch.limit();
        if (bytes > BatchLayout.MAGIC_AT && batch.get(BatchLayout.MAGIC_AT) != BatchLayout.MAGIC) {
            throw BadBatch.invalid("the records have format " + batch.get(BatchLayout.MAGIC_AT)
                    + ", not 2: set the client to Kafka 0.11 or later");
        }
        if (bytes < BatchLayout.HEADER_BYTES
                || batch.getInt(BatchLayout.LENGTH_AT) != bytes - BatchLayout.LEADER_EPOCH_AT) {
            throw BadBatch.malformed("the " + bytes + " bytes for a partition are not exactly one batch");
        }
        crc.reset();
        crc.update(batch.slice(BatchLayout.ATTRIBUTES_AT, bytes - BatchLayout.ATTRIBUTES_AT));
        if ((int) crc.getValue() != batch.getInt(BatchLayout.CRC_AT)) {
            throw BadBatch.corrupt("the CRC32C does not match");
        }
    }

    private static void checkHeader(ByteBuffer batch) throws BadBatch {
        int attributes = batch.getShort(BatchLayout.ATTRIBUTES_AT);
        if ((attributes & BatchLayout.CONTROL) != 0) {
            throw BadBatch.malformed("clients may not write control batches");
        }
        if ((attributes & BatchLayout.TRANSACTIONAL) != 0 && batch.getLong(BatchLayout.PRODUCER_AT) < 0) {
            throw BadBatch.malformed("the batch belongs to a transaction, but has no producer id");
        }
        int count = batch.getInt(BatchLayout.COUNT_AT);
        int lastDelta = batch.getInt(BatchLayout.LAST_DELTA_AT);
        if (count < 1 || lastDelta != count - 1) {
            throw BadBatch.malformed("the batch has " + count + " records and the last offset delta " + lastDelta);
        }
        if (batch.getLong(BatchLayout.PRODUCER_AT) >= 0
                && (batch.getInt(BatchLayout.SEQUENCE_AT) < 0 || batch.getShort(BatchLayout.PRODUCER_EPOCH_AT) < 0)) {
            throw BadBatch.malformed("the batch has a producer id, but no sequence or no epoch");
        }
    }

    /** In a buffer with an array. */
    private ByteBuffer plainRecords(ByteBuffer batch) throws BadBatch {
        ByteBuffer in = batch.slice(BatchLayout.HEADER_BYTES, batch.limit() - BatchLayout.HEADER_BYTES);
        if (!in.hasArray()) {
            arrived.reserve(in.remaining()).put(in);
            in = arrived.written();
        }
        if (codec(batch) == BatchLayout.PLAIN) {
            return in;
        }
        inflation.inflate(codec(batch), in, inflated);
        return inflated.written();
    }

    private ProducedBatch convert(ByteBuffer batch, ByteBuffer in, long appendTimeMs) throws BadBatch {
        int count = batch.getInt(BatchLayout.COUNT_AT);
        long baseMs = batch.getLong(BatchLayout.BASE_TIMESTAMP_AT);
        boolean appendTime = appendTimeMs != CREATE_TIME;
        long minMs = Long.MAX_VALUE;
        long maxMs = Long.MIN_VALUE;
        int largestBytes = 0;
        int firstKeyless = -1;
        for (int i = 0; i < count; i++) {
            record.read(in);
            int bytes = record.messageBytes();
            long timestampMs = appendTime ? appendTimeMs : baseMs + record.timestampDeltaMs();
            messages.checkRoom(bytes);
            record.writeMessage(in, timestampMs, appendTime, messages.reserve(bytes));
            minMs = Math.min(minMs, timestampMs);
            maxMs = Math.max(maxMs, timestampMs);
            largestBytes = Math.max(largestBytes, bytes);
            firstKeyless = firstKeyless < 0 && !record.hasKey() ? i : firstKeyless;
        }
        if (in.hasRemaining()) {
            throw BadBatch.malformed(in.remaining() + " bytes follow the last of " + count + " records");
        }
        return new ProducedBatch(
                messages.copy(),
                count,
                largestBytes,
                batch.getLong(BatchLayout.PRODUCER_AT),
                batch.getShort(BatchLayout.PRODUCER_EPOCH_AT),
                batch.getInt(BatchLayout.SEQUENCE_AT),
                firstKeyless,
                minMs,
                maxMs);
    }
}
