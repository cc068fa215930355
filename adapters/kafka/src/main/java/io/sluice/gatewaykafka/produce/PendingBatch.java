package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.records.BadBatch;
import io.sluice.gatewaykafka.records.BatchIdentity;
import io.sluice.gatewaykafka.records.ProducedBatch;
import io.sluice.gatewaykafka.records.RecordDecoder;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.function.IntPredicate;
import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;

/**
 * The batch that a Produce request has for one partition. It is decoded only when it may be sent, since decompression
 * may enlarge it a thousandfold.
 */
final class PendingBatch {
    static final Comparator<PendingBatch> OLDEST_FIRST = Comparator.comparingLong(batch -> batch.number);

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();
    private static final int WITH_ZSTD = 7;

    /** The maximum number of records that a response names as the cause of a refusal. */
    private static final int MAX_BLAMED = 1_000;
    /**
     * The factor by which a batch may grow when it is decoded for hashing. Many batches are hashed at a time, without a
     * rate limit.
     */
    static final long MAX_HASHED_GROWTH = 16;

    private static final XXHash64 HASH = XXHashFactory.safeInstance().hash64();

    final ProduceCall call;
    final ProduceLane.Key key;
    final BatchIdentity identity;

    /** Ascends within the connection. */
    long number;

    @Nullable
    ProduceLane lane;

    /** The client's stamp. If the client sent none, the lane's stamp from the first attempt on. */
    @Nullable
    Stamp stamp;

    /** Whether an attempt has ended without a known outcome. */
    boolean inDoubt;

    /**
     * Whether the partition has refused the batch as outside of a transaction, and the home group has not yet given the
     * reason.
     */
    boolean awaitsRecheck;

    /** The result of the latest {@link TransactionRecheck} that concerns the batch; null before the first. */
    StepOutcome.@Nullable Status rechecked;

    long appendTimeMs = RecordDecoder.CREATE_TIME;

    /** The offset of the first record in the stream, whose offsets begin at 1. */
    long firstOffset;

    @Nullable
    BatchRefusal refusal;

    /** The indices of the records that caused the refusal. Clients report the other records as safe to resend. */
    @Nullable
    BitSet blamed;

    /** Kafka's records, and after {@link #decode} the messages. */
    private ByteBuffer content;

    private int count;
    private int inflatedBytes;

    /** The memory for the messages, from before they are decoded until the batch has its outcome. */
    private Reservation room = Reservation.NONE;

    private int roomBytes;

    /** Whether it has turned out larger than {@link RecordDecoder#likelyBytes}. */
    private boolean outgrown;

    private final int sentBytes;

    /**
     * @param records a view of the request until {@link #keep}; only their beginning if the batch will be refused
     *     without decoding
     */
    PendingBatch(ProduceCall call, ProduceLane.Key key, ByteBuffer records, int sentBytes) {
        this.sentBytes = sentBytes;
        this.call = call;
        this.key = key;
        this.content = records;
        this.identity = BatchIdentity.of(records);
        this.stamp = identity.stamp();
    }

    /** The request's bytes are about to become invalid. Copies the records if they are still needed. */
    void keep() {
        if (!isDecoded()) {
            content = ByteBuffer.allocate(bytes()).put(content).flip();
        }
    }

    boolean isIdempotent() {
        return identity.stamp() != null;
    }

    /** The producer of a transactional batch; null for any other. */
    @Nullable
    Writer writer() {
        Stamp own = identity.stamp();
        return own != null && own.transactional() ? new Writer(own.producerId(), own.epoch()) : null;
    }

    boolean isDecoded() {
        return count > 0;
    }

    int count() {
        return count;
    }

    /** Returns the number of records. Before the batch is decoded, that is the number in its header. */
    int likelyCount() {
        return isDecoded() ? count : isCut() ? 0 : RecordDecoder.statedCount(content);
    }

    /** Whether only its beginning was read. */
    boolean isCut() {
        return !isDecoded() && bytes() < sentBytes;
    }

    ByteBuffer messages() {
        return content;
    }

    int bytes() {
        return content.remaining();
    }

    /** Returns by how many bytes decoding has enlarged the batch. */
    int inflatedBytes() {
        return Math.max(0, inflatedBytes);
    }

    /**
     * Reserves the memory for {@link #decode}. If there is none, returns false and runs {@code retry} when there is.
     */
    boolean reserve(KafkaClient client, int maxBytes, Runnable retry) {
        roomBytes = isCut() ? 0 : outgrown ? maxBytes : (int) Math.min(maxBytes, RecordDecoder.likelyBytes(content));
        Reservation granted = Reservation.forInput(client.peer(), Math.max(0, roomBytes), retry);
        if (granted != null) {
            room = granted;
            room.whenOverdue(() -> client.disconnect("a batch waited for 30 s in memory that other clients need"));
        }
        return granted != null;
    }

    /**
     * Decodes the batch after {@link #reserve}, and returns why a topic with these configs refuses it, or null. If the
     * batch is still not decoded after a null result, it needs a larger reservation.
     */
    @Nullable
    BatchRefusal decode(RecordDecoder decoder, TopicConfigs configs, int maxBytes, long nowMs) {
        if (sentBytes > configs.maxMessageBytes()) {
            return new BatchRefusal(
                    KafkaError.MESSAGE_TOO_LARGE,
                    "the batch has " + sentBytes + " bytes: raise the topic's max.message.bytes of "
                            + configs.maxMessageBytes());
        }
        if (isCut()) {
            return new BatchRefusal(
                    KafkaError.MESSAGE_TOO_LARGE,
                    "the batch has " + sentBytes + " bytes: send less at once, or raise gateway.maxFrameBytes");
        }
        if (call.version < WITH_ZSTD && RecordDecoder.isZstd(content)) {
            return new BatchRefusal(KafkaError.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs version 7 of Produce");
        }
        appendTimeMs = configs.appendsTime() ? nowMs : RecordDecoder.CREATE_TIME;
        try {
            room.spend(roomBytes);
            ProducedBatch decoded = decoder.decode(content, roomBytes, appendTimeMs);
            room.handOver();
            inflatedBytes = decoded.messages().remaining() - bytes();
            content = decoded.messages();
            count = decoded.count();
            return checkRecords(decoded, configs, nowMs);
        } catch (BadBatch e) {
            inflatedBytes = e.inflatedBytes();
            room.close();
            outgrown = e.error() == KafkaError.MESSAGE_TOO_LARGE && roomBytes < maxBytes;
            return outgrown ? null : new BatchRefusal(e.error(), e.getMessage());
        }
    }

    private @Nullable BatchRefusal checkRecords(ProducedBatch batch, TopicConfigs configs, long nowMs) {
        if (configs.compacted() && batch.firstKeylessIndex() >= 0) {
            blamed = guilty(position -> KafkaOrigin.key(content, position) == null);
            return new BatchRefusal(
                    KafkaError.INVALID_RECORD, "the topic is compacted: give each record a message key");
        }
        long eitherMs = configs.number(KafkaConfig.MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS);
        long afterMs = Math.min(eitherMs, configs.number(KafkaConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS));
        long beforeMs = Math.min(eitherMs, configs.number(KafkaConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS));
        if (batch.maxTimestampMs() > nowMs && batch.maxTimestampMs() - nowMs > afterMs) {
            return badTime(batch.maxTimestampMs(), afterMs, "after");
        }
        // A record without a timestamp has -1.
        return batch.minTimestampMs() >= 0 && nowMs - batch.minTimestampMs() > beforeMs
                ? badTime(batch.minTimestampMs(), beforeMs, "before")
                : null;
    }

    /**
     * Returns a hash for each record. Returns none if the client is idempotent or never retries, or if the batch is
     * incomplete, is malformed or grows too much.
     *
     * @param spareBytes by how much more than usual the batch may grow. {@link #inflatedBytes} then returns its growth
     */
    long[] hashes(RecordDecoder decoder, int maxBytes, long spareBytes, long seed) {
        inflatedBytes = 0;
        if (isIdempotent() || isCut() || !call.wantsAnswer()) {
            return new long[0];
        }
        if (isDecoded()) {
            return hashes(content, count, seed);
        }
        try {
            int mostBytes = (int) Math.min(maxBytes, MAX_HASHED_GROWTH * bytes() + spareBytes);
            ProducedBatch decoded = decoder.decode(content.duplicate(), mostBytes, RecordDecoder.CREATE_TIME);
            inflatedBytes = decoded.messages().remaining() - bytes();
            return hashes(decoded.messages(), decoded.count(), seed);
        } catch (BadBatch e) {
            inflatedBytes = e.inflatedBytes();
            return new long[0];
        }
    }

    private static long[] hashes(ByteBuffer messages, int count, long seed) {
        long[] hashes = new long[count];
        int position = messages.position();
        for (int i = 0; i < count; i++) {
            int size = MessageFormat.sizeBytes(messages, position);
            hashes[i] = HASH.hash(messages, position, size, seed);
            position += size;
        }
        return hashes;
    }

    /** The indices of the decoded records that fail a test, which gets a record's position in {@link #messages}. */
    BitSet guilty(IntPredicate fails) {
        BitSet indices = new BitSet();
        int position = content.position();
        int left = MAX_BLAMED;
        for (int i = 0; i < count && left > 0; i++) {
            if (fails.test(position)) {
                indices.set(i);
                left--;
            }
            position += MessageFormat.sizeBytes(content, position);
        }
        return indices;
    }

    private static BatchRefusal badTime(long timestampMs, long maxMs, String side) {
        return new BatchRefusal(
                KafkaError.INVALID_TIMESTAMP,
                "timestamp " + timestampMs + " is more than " + maxMs + " ms " + side
                        + " the server's time: check the clock, or raise message.timestamp." + side + ".max.ms");
    }

    void stored(long offset) {
        firstOffset = offset;
        end();
    }

    void refuse(BatchRefusal why) {
        refusal = inDoubt ? BatchRefusal.IN_DOUBT : why;
        end();
    }

    private void end() {
        content = NOTHING;
        room.close();
        call.batchEnded();
    }
}
