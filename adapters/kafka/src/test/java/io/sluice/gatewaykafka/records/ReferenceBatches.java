package io.sluice.gatewaykafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageValidator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Batches as kafka-clients writes and reads them. */
final class ReferenceBatches {
    static final int MAX_BYTES = 4 << 20;
    static final long PUBLISHED_MS = 1_700_000_000_000L;

    private ReferenceBatches() {}

    static ByteBuffer batch(CompressionType type, SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.of(type).build(), records).buffer();
    }

    /** Gives a changed batch its length and checksum. */
    static ByteBuffer sealed(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(BatchLayout.ATTRIBUTES_AT));
        return batch.putInt(BatchLayout.LENGTH_AT, batch.limit() - BatchLayout.LEADER_EPOCH_AT)
                .putInt(BatchLayout.CRC_AT, (int) crc.getValue());
    }

    /** Checks that the gateway and the clients of every release take the messages. */
    static ByteBuffer messages(RecordDecoder decoder, ByteBuffer batch) throws BadBatch {
        ProducedBatch produced = decoder.decode(batch, MAX_BYTES, RecordDecoder.CREATE_TIME);
        var checked = new MessageValidator(MAX_BYTES)
                .check(produced.messages(), 0, produced.messages().limit(), produced.count());
        assertThat(checked.problem()).isNull();
        assertThat(produced.largestBytes()).isEqualTo(checked.largestBytes());
        return produced.messages();
    }

    /** What a consumer gets. */
    static List<SimpleRecord> fetched(ByteBuffer messages) {
        ByteBuf out = Unpooled.buffer().writeInt(0).skipBytes(Integer.BYTES);
        RecordEncoder encoder = new RecordEncoder();
        encoder.begin(out);
        for (int at = 0; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
            int before = out.writerIndex() + (at == 0 ? RecordEncoder.BATCH_HEADER_BYTES : 0);
            encoder.add(messages, at, at, PUBLISHED_MS, Reservations.ample());
            assertThat(out.writerIndex() - before).isLessThanOrEqualTo(RecordEncoder.maxBytes(messages, at));
        }
        encoder.end();
        List<SimpleRecord> records = new ArrayList<>();
        for (RecordBatch batch : MemoryRecords.readableRecords(out.nioBuffer()).batches()) {
            batch.ensureValid();
            batch.forEach(each -> records.add(new SimpleRecord(each)));
        }
        return records;
    }

    static SimpleRecord[] randomRecords(Random random) {
        return Stream.generate(() -> randomRecord(random))
                .limit(1 + random.nextInt(6))
                .toArray(SimpleRecord[]::new);
    }

    private static SimpleRecord randomRecord(Random random) {
        List<String> names = List.of("", "a", "größe", "sluice-subscription", "n".repeat(1025));
        Header[] headers = new Header[random.nextInt(20) == 0 ? 62 + random.nextInt(5) : random.nextInt(4)];
        Arrays.setAll(
                headers,
                i -> new RecordHeader(
                        random.nextBoolean() ? "h" + i : names.get(random.nextInt(names.size())), field(random)));
        long timestampMs = random.nextInt(10) == 0 ? -1 : random.nextLong() >>> (1 + random.nextInt(63));
        return new SimpleRecord(timestampMs, field(random), field(random), headers);
    }

    private static byte @Nullable [] field(Random random) {
        byte[] bytes = new byte
                [switch (random.nextInt(20)) {
                    case 0 -> 16_370 + random.nextInt(10);
                    case 1, 2 -> 1023 + random.nextInt(3);
                    case 3, 4 -> 0;
                    default -> random.nextInt(70);
                }];
        random.nextBytes(bytes);
        if (random.nextBoolean()) {
            int period = 1 + random.nextInt(20);
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) ('a' + i % period);
            }
        }
        return random.nextInt(8) == 0 ? null : bytes;
    }
}
