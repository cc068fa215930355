package io.sluice.gatewaykafka.records;

import static io.sluice.gatewaykafka.records.ReferenceBatches.MAX_BYTES;
import static io.sluice.gatewaykafka.records.ReferenceBatches.PUBLISHED_MS;
import static io.sluice.gatewaykafka.records.ReferenceBatches.batch;
import static io.sluice.gatewaykafka.records.ReferenceBatches.fetched;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OriginSection;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jpountz.lz4.LZ4Factory;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class RecordEncoderTest {
    private static final byte[] BODY = "body ".repeat(200).getBytes(UTF_8);

    private final RecordEncoder encoder = new RecordEncoder();
    private final ByteBuf out = Unpooled.buffer();

    private List<String> written() {
        encoder.end();
        List<String> lines = new ArrayList<>();
        for (RecordBatch each : MemoryRecords.readableRecords(out.nioBuffer()).batches()) {
            each.ensureValid();
            List<String> records = new ArrayList<>();
            each.forEach(record -> records.add(record.offset() + "@" + record.timestamp()));
            lines.add(each.timestampType() + " " + records + " next " + each.nextOffset());
        }
        return lines;
    }

    @Test
    void offsetsMayHaveGapsOfAnySize() {
        ByteBuffer message = MessageWriter.toBuffer(Message.of(BODY));
        encoder.begin(out);
        encoder.add(message, 0, 3, 20, Reservations.ample());
        encoder.add(message, 0, 900, 10, Reservations.ample());
        encoder.add(message, 0, 5_000_000_000L, 30, Reservations.ample());
        encoder.skipTo(5_000_000_009L);
        assertThat(written())
                .containsExactly("CreateTime [3@20, 900@10] next 901", "CreateTime [5000000000@30] next 5000000009");
    }

    @Test
    void anEmptyBatchLeadsOverAGap() {
        encoder.begin(out);
        assertThat(written()).isEmpty();
        encoder.begin(out);
        encoder.skipTo(8);
        assertThat(written()).containsExactly("CreateTime [] next 8");
    }

    @Test
    void aMarkerLeadsOverAGap() {
        encoder.begin(out);
        encoder.markTo(8);
        assertThat(written()).containsExactly("CreateTime [7@-1] next 8");
        assertThat(out.readableBytes()).isEqualTo(RecordEncoder.GAP_BYTES);
        RecordBatch batch = MemoryRecords.readableRecords(out.nioBuffer()).firstBatch();
        assertThat(batch.isControlBatch()).isTrue();
        assertThat(EndTransactionMarker.deserialize(batch.iterator().next()).controlType())
                .isEqualTo(ControlRecordType.COMMIT);
    }

    @Test
    void eachAppendTimeHasItsOwnBatch() throws BadBatch {
        ByteBuffer sent = batch(CompressionType.NONE, new SimpleRecord(5, BODY));
        long[] times = {70, 70, 71, RecordDecoder.CREATE_TIME};
        encoder.begin(out);
        for (int i = 0; i < times.length; i++) {
            encoder.add(
                    new RecordDecoder().decode(sent, MAX_BYTES, times[i]).messages(),
                    0,
                    i,
                    PUBLISHED_MS,
                    Reservations.ample());
        }
        assertThat(written())
                .containsExactly(
                        "LogAppendTime [0@70, 1@70] next 2", "LogAppendTime [2@71] next 3", "CreateTime [3@5] next 4");
    }

    @Test
    void aMessageOfAnotherProtocolKeepsKeyHeadersAndPlainBody() {
        Message message = Message.of(BODY)
                .withKey("k")
                .withHeader("a", "1")
                .withTtlMs(5)
                .withPriority(2)
                .withCompressedBody(LZ4Factory.safeInstance().fastCompressor().compress(BODY), BODY.length)
                .withOrigin(new OriginSection(OriginSection.MQTT, BODY));
        Header[] headers = {new RecordHeader("a", new byte[] {'1'})};
        assertThat(fetched(MessageWriter.toBuffer(message)))
                .containsExactly(new SimpleRecord(PUBLISHED_MS, new byte[] {'k'}, BODY, headers));
        assertThat(fetched(MessageWriter.toBuffer(Message.of(""))))
                .containsExactly(new SimpleRecord(PUBLISHED_MS, new byte[0]));
    }

    @Test
    void aBodyThatStaysCompressedIsMarked() {
        Header[] headers = {
            new RecordHeader("Sluice-Encoding", "lz4".getBytes(UTF_8)), new RecordHeader("a", new byte[] {'1'})
        };
        assertThat(fetched(Reservations.damaged()))
                .containsExactly(new SimpleRecord(PUBLISHED_MS, null, new byte[] {-1, -1, -1}, headers));
    }

    @Test
    void aMalformedOriginSectionStopsNoConsumer() {
        Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            byte[] metadata = new byte[random.nextInt(20)];
            for (int i = 0; i < metadata.length; i++) {
                metadata[i] =
                        (byte) (i == 0 || random.nextInt(6) == 0 ? random.nextInt() : 2 * (random.nextInt(4) / 3));
            }
            ByteBuffer message = MessageWriter.toBuffer(
                    Message.of("v").withOrigin(new OriginSection(OriginSection.KAFKA, metadata)));
            assertThat(fetched(message).get(0).key()).isEqualTo(KafkaOrigin.key(message, 0));
        }
    }
}
