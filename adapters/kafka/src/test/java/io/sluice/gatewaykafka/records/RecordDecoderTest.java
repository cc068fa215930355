package io.sluice.gatewaykafka.records;

import static io.sluice.gatewaykafka.records.ReferenceBatches.MAX_BYTES;
import static io.sluice.gatewaykafka.records.ReferenceBatches.batch;
import static io.sluice.gatewaykafka.records.ReferenceBatches.fetched;
import static io.sluice.gatewaykafka.records.ReferenceBatches.messages;
import static io.sluice.gatewaykafka.records.ReferenceBatches.randomRecords;
import static io.sluice.gatewaykafka.records.ReferenceBatches.sealed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

class RecordDecoderTest {
    private static final SimpleRecord SMALL = new SimpleRecord(5, bytes("k"), bytes("v"));

    private final RecordDecoder decoder = new RecordDecoder();

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private ByteBuffer stored(byte @Nullable [] key, byte @Nullable [] value, Header... headers) throws BadBatch {
        return messages(decoder, batch(CompressionType.NONE, new SimpleRecord(5, key, value, headers)));
    }

    private void assertRefused(ByteBuffer batch, KafkaError error) {
        assertThatThrownBy(() -> messages(decoder, batch))
                .isInstanceOfSatisfying(
                        BadBatch.class, bad -> assertThat(bad.error()).isEqualTo(error));
    }

    @ParameterizedTest
    @EnumSource
    void randomRecordsReturnByteForByte(CompressionType type) throws BadBatch {
        for (int seed = 0; seed < 150; seed++) {
            SimpleRecord[] records = randomRecords(new Random(seed * 7919L + type.id));
            ByteBuffer sent = batch(type, records);
            ByteBuffer request =
                    ByteBuffer.allocate(sent.limit() + 3).position(3).put(sent).position(3);
            ByteBuffer messages = messages(decoder, seed % 2 == 0 ? request : request.asReadOnlyBuffer());
            assertThat(fetched(seed % 3 == 0 ? messages.asReadOnlyBuffer() : messages))
                    .as("seed %d", seed)
                    .containsExactly(records);
            assertThat(KafkaOrigin.key(messages, 0)).isEqualTo(records[0].key());
            assertThat(KafkaOrigin.isTombstone(messages, 0)).isEqualTo(records[0].value() == null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedBatchIsRefusedOrReadableForConsumers(CompressionType type) {
        Random random = new Random(type.id);
        int refusedCount = 0;
        for (int round = 0; round < 40; round++) {
            ByteBuffer whole = batch(type, randomRecords(random));
            for (int i = 0; i < 25; i++) {
                ByteBuffer sent = ByteBuffer.allocate(whole.limit())
                        .put(whole.duplicate())
                        .flip();
                int room = sent.limit() - BatchLayout.HEADER_BYTES;
                int at = BatchLayout.HEADER_BYTES + random.nextInt(i % 2 == 0 ? room : Math.min(30, room));
                sealed(i % 5 == 0 ? sent.limit(at) : sent.put(at, (byte) random.nextInt()));
                try {
                    assertThat(fetched(messages(decoder, sent))).hasSize(sent.getInt(BatchLayout.COUNT_AT));
                } catch (BadBatch e) {
                    refusedCount++;
                }
            }
        }
        assertThat(refusedCount).isGreaterThan(200);
    }

    @ParameterizedTest
    @EnumSource
    void inflationStopsAtTheLimit(CompressionType type) throws BadBatch {
        SimpleRecord fitting = new SimpleRecord(new byte[MAX_BYTES - 24]);
        assertThat(messages(decoder, batch(type, fitting)).limit()).isEqualTo(MAX_BYTES);
        assertThatThrownBy(() -> decoder.decode(batch(type, fitting), 100_000, RecordDecoder.CREATE_TIME))
                .isInstanceOfSatisfying(BadBatch.class, bad -> {
                    assertThat(bad.error()).isEqualTo(KafkaError.MESSAGE_TOO_LARGE);
                    assertThat(bad.inflatedBytes()).isBetween(type == CompressionType.NONE ? 0 : 60_000, 170_000);
                });
    }

    @Test
    void readsTheFramingsOfOtherClients() throws Exception {
        byte[] noise = new byte[140_000];
        new Random(1).nextBytes(noise);
        SimpleRecord record = new SimpleRecord(5, noise, bytes("value ".repeat(30_000)));
        ByteBuffer whole = batch(CompressionType.NONE, record);
        byte[] plain = new byte[whole.limit() - BatchLayout.HEADER_BYTES];
        whole.get(BatchLayout.HEADER_BYTES, plain);
        ByteArrayOutputStream lz4 = new ByteArrayOutputStream();
        try (var out = new LZ4FrameOutputStream(
                lz4,
                LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
                plain.length,
                LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE,
                LZ4FrameOutputStream.FLG.Bits.BLOCK_CHECKSUM,
                LZ4FrameOutputStream.FLG.Bits.CONTENT_SIZE,
                LZ4FrameOutputStream.FLG.Bits.CONTENT_CHECKSUM)) {
            out.write(plain);
        }
        ByteArrayOutputStream gzip = new ByteArrayOutputStream();
        // Many empty members, each with a file name.
        gzip.write(HexFormat.of().parseHex("1f8b0808000000000003610003000000000000000000".repeat(20_000)));
        try (var out = new GZIPOutputStream(gzip)) {
            out.write(plain);
        }
        byte[][] byCodec = {plain, gzip.toByteArray(), Snappy.compress(plain), lz4.toByteArray(), Zstd.compress(plain)};
        for (short codec = 0; codec < byCodec.length; codec++) {
            ByteBuffer sent = ByteBuffer.allocate(BatchLayout.HEADER_BYTES + byCodec[codec].length)
                    .put(whole.slice(0, BatchLayout.HEADER_BYTES))
                    .put(byCodec[codec])
                    .putShort(BatchLayout.ATTRIBUTES_AT, codec)
                    .flip();
            assertThat(fetched(messages(decoder, sealed(sent)))).containsExactly(record);
        }
    }

    @Test
    void aZstdFrameMayAskForAWindowFarBeyondTheLimit() throws BadBatch {
        int windowAt = BatchLayout.HEADER_BYTES + 5;
        byte gigabyte = (byte) (20 << 3);
        assertThat(fetched(messages(
                        decoder, sealed(batch(CompressionType.ZSTD, SMALL).put(windowAt, gigabyte)))))
                .containsExactly(SMALL);
    }

    @Test
    void skippableFramesOfZstdAreSkipped() throws BadBatch {
        ByteBuffer plain = batch(CompressionType.ZSTD, SMALL);
        byte[] skippable = HexFormat.of().parseHex("5f2a4d18020000000102");
        ByteBuffer sent = ByteBuffer.allocate(plain.limit() + 2 * skippable.length)
                .put(plain.slice(0, BatchLayout.HEADER_BYTES))
                .put(skippable)
                .put(plain.position(BatchLayout.HEADER_BYTES))
                .put(skippable)
                .flip();
        assertThat(fetched(messages(decoder, sealed(sent)))).containsExactly(SMALL);
        assertRefused(sealed(sent.put(BatchLayout.HEADER_BYTES + 7, (byte) -1)), KafkaError.INVALID_RECORD);
    }

    @Test
    void aRefusedZstdBatchLeavesNothingForTheNext() throws BadBatch {
        SimpleRecord dense = new SimpleRecord(5, bytes("value ".repeat(100_000)));
        for (int back = 1; back < 12; back++) {
            ByteBuffer damaged = batch(CompressionType.ZSTD, dense);
            sealed(damaged.limit(damaged.limit() - back));
            assertRefused(damaged, KafkaError.INVALID_RECORD);
            assertThatThrownBy(() -> decoder.decode(batch(CompressionType.ZSTD, dense), 200_000, 0))
                    .isInstanceOf(BadBatch.class);
            assertThat(fetched(messages(decoder, batch(CompressionType.ZSTD, dense))))
                    .containsExactly(dense);
        }
    }

    private static ByteBuffer changed(int at, int value) {
        return sealed(batch(CompressionType.NONE, SMALL).put(at, (byte) value));
    }

    @Test
    void refusesWithKafkasErrors() {
        int attributes = BatchLayout.ATTRIBUTES_AT + 1;
        assertRefused(changed(attributes, BatchLayout.CONTROL), KafkaError.INVALID_RECORD);
        assertRefused(changed(attributes, BatchLayout.TRANSACTIONAL), KafkaError.INVALID_RECORD);
        assertRefused(changed(attributes, 5), KafkaError.UNSUPPORTED_COMPRESSION_TYPE);
        assertRefused(changed(BatchLayout.MAGIC_AT, 1), KafkaError.INVALID_RECORD);
        assertRefused(changed(BatchLayout.COUNT_AT, 1), KafkaError.INVALID_RECORD);
        assertRefused(changed(BatchLayout.PRODUCER_AT, 0), KafkaError.INVALID_RECORD);
        assertRefused(ByteBuffer.allocate(0), KafkaError.INVALID_RECORD);
        ByteBuffer one = batch(CompressionType.NONE, SMALL);
        assertRefused(
                ByteBuffer.allocate(2 * one.limit())
                        .put(one.duplicate())
                        .put(one.duplicate())
                        .flip(),
                KafkaError.INVALID_RECORD);
        assertRefused(one.putInt(BatchLayout.CRC_AT, 0), KafkaError.CORRUPT_MESSAGE);
        assertRefused(
                batch(CompressionType.NONE, new SimpleRecord(new byte[OriginSection.MAX_METADATA_BYTES], bytes("v"))),
                KafkaError.MESSAGE_TOO_LARGE);
    }

    @Test
    void tellsTheProducerAndTheFirstRecordWithoutAKey() throws BadBatch {
        SimpleRecord keyless = new SimpleRecord(3, bytes("v"));
        ByteBuffer sent = MemoryRecords.withIdempotentRecords(
                        Compression.NONE, 77, (short) 2, 9, SMALL, keyless, keyless)
                .buffer();
        ProducedBatch got = decoder.decode(sent, MAX_BYTES, RecordDecoder.CREATE_TIME);
        assertThat(got).isEqualTo(new ProducedBatch(got.messages(), 3, 28, 77, (short) 2, 9, 1, 3, 5));
    }

    @Test
    void textIsStoredOnce() throws BadBatch {
        ByteBuffer message = stored(bytes("größe"), bytes("v"), new RecordHeader("a", bytes("ä".repeat(2000))));
        Message same = Message.of("v").withKey("größe").withHeader("a", "ä".repeat(2000));
        assertThat(MessageFormat.key(message, 0)).isEqualTo(same.key());
        assertThat(MessageReader.headers(message, 0)).isEqualTo(same.headers());
        assertThat(message.limit()).isEqualTo(MessageWriter.sizeBytes(same) + 14);
    }

    @Test
    void otherProtocolsSeeTheLastHeaderOfANameIfItIsText() throws BadBatch {
        ByteBuffer message = stored(
                null,
                null,
                new RecordHeader("long", bytes("x".repeat(16_370))),
                new RecordHeader("a", bytes("1")),
                new RecordHeader("gone", bytes("1")),
                new RecordHeader("a", bytes("2")),
                new RecordHeader("gone", null),
                new RecordHeader("binary", new byte[] {-1}),
                new RecordHeader("sluice-subscription", bytes("s")));
        assertThat(MessageReader.headers(message, 0)).isEqualTo(Map.of("a", "2"));
    }

    @Test
    void aHashedKeyDiffersFromTheTextOfItsHash() throws BadBatch {
        ByteBuffer binary = stored(new byte[] {-1}, null);
        ByteBuffer text = stored(bytes(MessageFormat.key(binary, 0)), null);
        assertThat(MessageFormat.key(binary, 0)).isEqualTo("qBAK5qoZQNC2Y7sxzUZhQuu9vVGHExuS2TgYmHgy64k");
        assertThat(KafkaOrigin.key(binary, 0)).isNotEqualTo(KafkaOrigin.key(text, 0));
    }
}
