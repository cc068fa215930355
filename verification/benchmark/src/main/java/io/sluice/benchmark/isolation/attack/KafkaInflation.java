package io.sluice.benchmark.isolation.attack;

import static io.sluice.benchmark.isolation.attack.RawKafka.framed;
import static io.sluice.benchmark.isolation.attack.RawKafka.head;
import static io.sluice.benchmark.isolation.attack.RawKafka.text;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Fetches one record of 16 MB that is stored in 63 kB, or produces 4 kB of gzip that inflate to 4 MB. */
final class KafkaInflation implements Inflation.Client {
    private static final int PRODUCE = 0;
    private static final int FETCH = 1;
    private static final int WAIT_MS = 30_000;
    private static final int FETCH_BYTES = 1 << 20;
    private static final int RECORD_COUNT = 39;
    private static final int RECORD_BYTES = 100_000;

    private final Target target;
    private final ByteBuffer request;

    private KafkaInflation(Target target, ByteBuffer request) {
        this.target = target;
        this.request = request;
    }

    private static String topic(Target target) {
        return target.queue() + "-topic";
    }

    static void makeTopic(Target target) throws IOException {
        String path = "/v1/tenants/" + target.self().name() + "/groups/" + Order.GROUP + "/queues/" + topic(target);
        var unused = new Operator(target.order()).ask("PUT", path, "{\"form\":\"stream\",\"maxBytes\":50000000}");
    }

    static void fillTopic(Target target) throws IOException, InterruptedException {
        makeTopic(target);
        Inflation.storeLargest(target.withQueue(topic(target)));
    }

    static Attack fetches(Target target) {
        ByteBuf out = head(FETCH, 4)
                .writeInt(-1)
                .writeInt(WAIT_MS)
                .writeInt(1)
                .writeInt(FETCH_BYTES)
                .writeByte(0);
        partitionZero(out, target).writeLong(0).writeInt(FETCH_BYTES);
        return new Inflation(target, new KafkaInflation(target, framed(out)));
    }

    static Attack batches(Target target) {
        SimpleRecord[] records = new SimpleRecord[RECORD_COUNT];
        Arrays.fill(records, new SimpleRecord(System.currentTimeMillis(), new byte[RECORD_BYTES]));
        ByteBuffer batch =
                MemoryRecords.withRecords(Compression.gzip().build(), records).buffer();
        ByteBuf out = head(PRODUCE, 3).writeShort(-1).writeShort(-1).writeInt(WAIT_MS);
        partitionZero(out, target).writeInt(batch.remaining()).writeBytes(batch);
        return new Inflation(target, new KafkaInflation(target, framed(out)));
    }

    @Override
    public RawLink open() throws IOException {
        return RawKafka.open(target, request);
    }

    @Override
    public void askAgain(RawLink link) throws IOException {
        link.send(request.duplicate());
    }

    private static ByteBuf partitionZero(ByteBuf out, Target target) {
        return text(out.writeInt(1), topic(target)).writeInt(1).writeInt(0);
    }
}
