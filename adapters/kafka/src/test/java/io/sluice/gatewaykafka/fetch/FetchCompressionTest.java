package io.sluice.gatewaykafka.fetch;

import static io.sluice.gatewaykafka.fetch.FetchRig.offsets;
import static org.apache.kafka.common.record.internal.CompressionType.NONE;
import static org.apache.kafka.common.record.internal.CompressionType.ZSTD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewaykafka.KafkaRig;
import io.sluice.gatewaykafka.TransactingClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.StreamRead.Kind;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A tenant with compression fetches from two partitions of a topic with {@code compression.type=zstd}. */
class FetchCompressionTest {
    private final FetchRig rig = new FetchRig(Map.of("partitions", 2L));
    private final LongSupplier openBuffers = rig.consumer.socket.watchBuffers();

    FetchCompressionTest() {
        rig.node.tenants.compress(AdapterRig.ACME, true);
        setCompressionType("zstd");
    }

    @AfterEach
    void nothingStaysOfAnIdleConsumer() {
        rig.node.time.pass(600);
        assertThat(openBuffers.getAsLong()).isZero();
        assertThat(rig.consumer.socket.unsentBytes()).isZero();
    }

    private void setCompressionType(String type) {
        rig.node.admin.makeQueue(
                "kafka/t", Map.of("form", "stream", "partitions", 2L), Map.of("kafka.compression.type", type));
    }

    private void fill(int partition, int kilobytes) {
        for (int i = 0; i < kilobytes / 5; i++) {
            rig.produce(partition, 5, 1_000);
        }
    }

    private FetchResponseData fetch(FetchRequestData request, int version) {
        rig.consumer.send(request, version);
        return rig.await(rig.consumer, FetchResponseData.class);
    }

    private static MemoryRecords records(FetchResponseData response, int partition) {
        return (MemoryRecords)
                response.responses().get(0).partitions().get(partition).records();
    }

    private static List<RecordBatch> batches(FetchResponseData response, int partition) {
        List<RecordBatch> all = new ArrayList<>();
        records(response, partition).batches().forEach(all::add);
        all.forEach(RecordBatch::ensureValid);
        return all;
    }

    private static List<CompressionType> codecs(FetchResponseData response) {
        return batches(response, 0).stream().map(RecordBatch::compressionType).toList();
    }

    private static List<List<Object>> contents(FetchResponseData response, int partition) {
        List<List<Object>> all = new ArrayList<>();
        records(response, partition)
                .records()
                .forEach(each -> all.add(List.of(each.offset(), each.timestamp(), each.key(), each.value())));
        return all;
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    @Test
    void fetch10GetsTheSameRecordsAsFetch9InCompressedBatchesOf64Kilobytes() {
        fill(0, 150);
        rig.produce(1, LongStream.range(0, 40).map(i -> i * 7 % 11).toArray(), 300);

        FetchResponseData plain = fetch(rig.from(0, 0), 9);
        FetchResponseData compressed = fetch(rig.from(0, 0), 10);

        assertThat(codecs(plain)).containsExactly(NONE);
        assertThat(codecs(compressed)).containsExactly(ZSTD, ZSTD, ZSTD);
        assertThat(records(compressed, 0).sizeInBytes()).isLessThan(3_000);
        assertThat(contents(compressed, 0)).hasSize(150).isEqualTo(contents(plain, 0));
        assertThat(contents(compressed, 1)).hasSize(40).isEqualTo(contents(plain, 1));
    }

    @Test
    void bothTheTenantAndTheTopicMustAskForZstd() {
        fill(0, 50);
        for (String type : List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")) {
            setCompressionType(type);
            assertThat(codecs(rig.fetch(rig.from(0)))).as(type).containsExactly(type.equals("zstd") ? ZSTD : NONE);
        }
        rig.node.tenants.compress(AdapterRig.ACME, false);
        assertThat(codecs(rig.fetch(rig.from(0)))).containsExactly(NONE);
    }

    @Test
    void anotherTopicOfTheSameResponseStaysPlain() {
        rig.node.admin.makeQueue("kafka/other", Map.of("form", "stream"));
        rig.node.publish("kafka/other", MessageWriter.toBuffer(Message.of(new byte[20_000])));
        fill(0, 50);
        FetchRequestData.FetchTopic zstd = rig.from(0).topics().get(0);
        FetchRequestData.FetchTopic other = zstd.duplicate().setTopicId(rig.idOf("other"));

        FetchResponseData response = rig.fetch(rig.from(0).setTopics(List.of(zstd, other)));

        assertThat(codecs(response)).containsExactly(ZSTD);
        assertThat(response.responses().get(1).partitions().get(0).records().sizeInBytes())
                .isGreaterThan(20_000);
    }

    @Test
    void onlyAWorkerCompressesAndASmallResponseDoesNotWaitForOne() {
        ArrayDeque<Runnable> work = new ArrayDeque<>();
        rig.node.shards.worker = work::add;
        rig.produce(0, 3, 1_000);
        assertThat(codecs(rig.fetch(rig.from(0)))).containsExactly(NONE);

        rig.produce(0, 5, 1_000);
        rig.consumer.send(rig.from(3));
        assertThat(rig.consumer.hasAnswer()).isFalse();
        work.remove().run();
        assertThat(codecs(rig.await(rig.consumer, FetchResponseData.class))).containsExactly(ZSTD);
    }

    @Test
    void incompressibleAndTinyBatchesStayPlainBesideCompressedOnes() {
        byte[] noise = new byte[70_000];
        new Random(81).nextBytes(noise);
        rig.publish(0, 1, MessageWriter.toBuffer(Message.of(noise)));
        rig.produce(0, 1, 70_000);
        rig.produce(0, 1, 400);

        FetchResponseData response = rig.fetch(rig.from(0));

        assertThat(codecs(response)).containsExactly(NONE, ZSTD, NONE);
        assertThat(batches(response, 0).get(0).iterator().next().value()).isEqualTo(ByteBuffer.wrap(noise));
        assertThat(offsets(response, 0)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void theLimitsOfAFetchApplyBeforeCompression() {
        // These records grow after they were read, so only the encoder can stop at the limits.
        for (int i = 0; i < 20; i++) {
            rig.publish(i % 2, 1, Reservations.compressed(70_000, 'x'));
            rig.produce(i % 2, 1, 70_000);
        }
        FetchRequestData request = rig.from(0, 0);
        request.topics().get(0).partitions().forEach(each -> each.setPartitionMaxBytes(300_000));
        FetchResponseData response = rig.fetch(request);
        assertThat(codecs(response)).containsOnly(ZSTD);
        assertThat(List.of(offsets(response, 0), offsets(response, 1))).containsOnly(range(0, 4));

        response = rig.fetch(request.setMaxBytes(360_000));
        assertThat(offsets(response, 0).size() + offsets(response, 1).size()).isBetween(4, 5);
        assertThat(offsets(rig.fetch(rig.from(1).setMaxBytes(1)), 0)).containsExactly(1L);
    }

    @Test
    void aGrownRecordIsCompressedUpTo2Mebibytes() {
        rig.produce(0, 1, 5_000);
        rig.publish(0, 1, Reservations.compressed(1_000_000, 'x'));
        rig.publish(1, 1, Reservations.compressed(3_000_000, 'x'));
        assertThat(codecs(rig.fetch(rig.from(0)))).containsExactly(ZSTD);

        FetchResponseData response = rig.fetch(rig.from(2, 0));
        assertThat(batches(response, 1))
                .extracting(RecordBatch::compressionType)
                .containsExactly(NONE);
        assertThat(records(response, 1).sizeInBytes()).isGreaterThan(3_000_000);
    }

    @Test
    void recordsKeepTheirOffsetsBetweenTheGapsOfCompaction() {
        rig.apply(new DeleteQueueCommand(rig.queueId() + 10, rig.queueId()));
        rig.node.admin.makeQueue(
                "kafka/t", Map.of("form", "stream", "compact", true), Map.of("kafka.compression.type", "zstd"));
        fill(0, 150);
        rig.drop(10, 30);
        rig.drop(80, 90);
        rig.drop(140, 150);
        List<Long> kept = new ArrayList<>(range(15, 140));
        kept.removeAll(range(10, 30));
        kept.removeAll(range(80, 90));

        FetchResponseData response = rig.fetch(rig.from(15));

        assertThat(codecs(response)).containsExactly(ZSTD, ZSTD);
        assertThat(offsets(response, 0)).isEqualTo(kept);
        assertThat(batches(rig.fetch(rig.from(140)), 0))
                .extracting(RecordBatch::nextOffset)
                .containsExactly(150L);
    }

    @Test
    void abortedRecordsAreLeftOutAndTheMarkerBehindThemIsPlain() {
        TransactingClient producer = new TransactingClient(rig.kafka);
        for (boolean commits : List.of(true, false, true, false)) {
            producer.add("t");
            producer.send(50);
            producer.written();
            producer.end(commits);
            rig.node.passEverywhere(50);
        }
        fill(1, 50);

        FetchResponseData committed = rig.fetch(rig.from(0).setIsolationLevel((byte) 1));
        assertThat(offsets(committed, 0)).hasSize(100).doesNotContainAnyElementsOf(range(50, 100));
        assertThat(batches(committed, 0)).singleElement().satisfies(batch -> {
            assertThat(batch.compressionType()).isEqualTo(ZSTD);
            assertThat(batch.hasProducerId() || batch.isTransactional()).isFalse();
        });
        assertThat(offsets(rig.fetch(rig.from(0)), 0)).isEqualTo(range(0, 200));

        FetchResponseData behind = rig.fetch(rig.from(150, 0).setIsolationLevel((byte) 1));
        assertThat(batches(behind, 0)).singleElement().matches(RecordBatch::isControlBatch);
        assertThat(codecs(behind)).containsExactly(NONE);
        assertThat(batches(behind, 1)).extracting(RecordBatch::compressionType).containsExactly(ZSTD);
    }

    @Test
    void aResponseThatWasReadAheadGoesOnlyToAFetchThatAllowsZstd() {
        List<Kind> asked = new ArrayList<>();
        rig.node.reads.beforeEach = read -> asked.add(read.kind());
        fill(0, 400);
        long next = 0;
        for (int version : List.of(11, 11, 11, 9)) {
            asked.clear();
            FetchResponseData response = fetch(rig.from(next).setMaxBytes(50_000), version);
            assertThat(codecs(response)).containsExactly(version == 11 ? ZSTD : NONE);
            assertThat(asked.contains(Kind.READ)).isEqualTo(next < 60 || version == 9);
            next += offsets(response, 0).size();
        }
    }

    @Test
    void ratesAndUsageCountPlainBytes() {
        fill(0, 100);
        assertThat(records(rig.fetch(rig.from(0)), 0).sizeInBytes()).isLessThan(2_000);
        rig.node.time.pass(5_000);

        UsagePage.Counts counts = rig
                .node
                .reads
                .machine()
                .groups()
                .usagePage(1, UsagePage.Query.counts(0, 0, Long.MAX_VALUE))
                .rows()
                .stream()
                .map(UsagePage.Row::counts)
                .filter(each -> each.delivered() > 0)
                .findAny()
                .orElseThrow();
        assertThat(counts.deliveredBytes()).isEqualTo(counts.publishedBytes()).isGreaterThan(100_000);
        assertThat(rig.node.tenants.gate(AdapterRig.ACME).deliveredBytes()).isEqualTo(counts.publishedBytes());
    }

    @Test
    void aClientThatDoesNotReadHoldsOnlyTheCompressedResponse() {
        fill(0, 500);
        KafkaRig.Client stalled = rig.kafka.logIn();
        stalled.socket.stopReading();
        stalled.send(rig.from(0));
        assertThat(stalled.socket.unsentBytes()).isBetween(1L, 20_000L);
    }
}
