package io.sluice.protocols.kafka.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;

/** Writes, repeats, reads, searches and deletes the records of one topic. */
final class PartitionScript implements BrokerScript {
    private static final int STEPS = 150;
    private static final int PARTITIONS = 2;
    private static final int TIMES = 1_000;
    /** Recent, since Kafka forgets producers by the times of their records. */
    private static final long FIRST_MS = System.currentTimeMillis() - TIMES;

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    private final ScriptedBroker broker;
    private final String topic;
    private final Random random;
    private final List<String> notes;
    private final ScriptedLink link;
    private final List<Writer> writers = new ArrayList<>();

    /** An idempotent producer in one partition. */
    private static final class Writer {
        final List<MemoryRecords> sent = new ArrayList<>();
        long id;
        int partition;
        int epoch;
        int sequence;
    }

    PartitionScript(ScriptedBroker broker, String topic, Random random, List<String> notes) {
        this.broker = broker;
        this.topic = topic;
        this.random = random;
        this.notes = notes;
        this.link = new ScriptedLink(broker);
    }

    @Override
    public void beforeRestart() throws Exception {
        broker.make(topic, PARTITIONS);
        for (int i = 0; i < 2 * PARTITIONS; i++) {
            Writer writer = new Writer();
            writer.id = ((InitProducerIdResponseData) link.ask(new InitProducerIdRequestData().setTransactionalId(null))
                            .data())
                    .producerId();
            writer.partition = i % PARTITIONS;
            writers.add(writer);
            write(writer);
        }
        steps();
        // At a restart, Kafka forgets the producers of an empty partition.
        for (int partition = 0; partition < PARTITIONS; partition++) {
            produce("plain", partition, batch(-1, -1, -1, 1));
        }
    }

    @Override
    public void afterRestart() throws Exception {
        close();
        readAll();
        for (Writer writer : writers) {
            // Kafka now remembers only the last batch.
            writer.sent.subList(1, writer.sent.size()).clear();
            repeat(writer);
        }
        steps();
        expire();
        makeAgain();
        steps();
    }

    private void steps() throws Exception {
        for (int i = 0; i < STEPS; i++) {
            Writer writer = writers.get(random.nextInt(writers.size()));
            int partition = writer.partition;
            switch (random.nextInt(14)) {
                case 0, 1 -> repeat(writer);
                case 2 ->
                    produce(
                            "gap",
                            partition,
                            batch(writer.id, writer.epoch, writer.sequence + 1 + random.nextInt(3), 1));
                case 3 -> changeEpoch(writer);
                case 4 -> produce("plain", partition, batch(-1, -1, -1, 1 + random.nextInt(5)));
                case 5, 6 -> read(partition, someOffset(partition));
                case 7, 8 -> search(partition, FIRST_MS + random.nextInt(TIMES + 50));
                case 9 -> deleteBefore(partition, random.nextInt(8) == 0 ? LATEST : someOffset(partition));
                case 10 -> commit(random.nextInt(PARTITIONS + 1), someOffset(partition));
                case 11 -> link.close();
                default -> write(writer);
            }
        }
        readAll();
    }

    /** With up to five requests under way. */
    private void write(Writer writer) throws IOException {
        int batches = 1 + random.nextInt(5);
        for (int i = 0; i < batches; i++) {
            int count = 1 + random.nextInt(4);
            MemoryRecords batch = batch(writer.id, writer.epoch, writer.sequence, count);
            writer.sent.add(0, batch);
            writer.sequence += count;
            link.send(request(writer.partition, batch));
        }
        List<AbstractResponse> answers = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            answers.add(link.answer());
        }
        for (AbstractResponse answer : answers) {
            MemoryRecords batch = writer.sent.get(--batches);
            noteProduced("next", ScriptedLink.isFinal(answer) ? answer : link.ask(request(writer.partition, batch)));
        }
    }

    private void repeat(Writer writer) throws IOException {
        int age = random.nextInt(Math.min(7, writer.sent.size()));
        produce("repeat of age " + age, writer.partition, writer.sent.get(age));
    }

    private void changeEpoch(Writer writer) throws IOException {
        MemoryRecords late = batch(writer.id, writer.epoch, writer.sequence, 1);
        produce("new epoch, old sequence", writer.partition, batch(writer.id, ++writer.epoch, writer.sequence, 1));
        writer.sequence = 0;
        write(writer);
        produce("old epoch", writer.partition, late);
    }

    private MemoryRecords batch(long id, int epoch, int sequence, int count) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            Header[] headers = Stream.generate(() -> new RecordHeader("h" + random.nextInt(2), field()))
                    .limit(random.nextInt(3))
                    .toArray(Header[]::new);
            records[i] = new SimpleRecord(FIRST_MS + random.nextInt(TIMES), field(), field(), headers);
        }
        Compression compression =
                Compression.of(CompressionType.forId(random.nextInt(5))).build();
        return MemoryRecords.withIdempotentRecords(compression, id, (short) epoch, sequence, records);
    }

    private byte[] field() {
        byte[] bytes = new byte[random.nextInt(4)];
        random.nextBytes(bytes);
        return random.nextInt(5) == 0 ? null : bytes;
    }

    private ProduceRequestData request(int partition, MemoryRecords batch) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(partition).setRecords(batch))));
        return request;
    }

    private void produce(String what, int partition, MemoryRecords batch) throws IOException {
        AbstractResponse answer = link.ask(request(partition, batch));
        noteProduced(what, answer);
        if (answer.errorCounts().containsKey(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER)) {
            // On the same connection, Sluice would ask to retry a batch behind this one.
            link.close();
        }
    }

    private void noteProduced(String what, AbstractResponse answer) {
        var outcome = ((ProduceResponseData) answer.data())
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
        notes.add("produce %s to %d: %s at %d"
                .formatted(what, outcome.index(), Errors.forCode(outcome.errorCode()), outcome.baseOffset()));
    }

    private long search(int partition, long timeMs) {
        var found = list(partition, timeMs);
        notes.add("search %s in %d: %s, offset %d, time %s"
                .formatted(
                        time(timeMs),
                        partition,
                        Errors.forCode(found.errorCode()),
                        found.offset(),
                        time(found.timestamp())));
        return found.offset();
    }

    /** Relative to the first time, so that each run notes the same. The special values are not positive. */
    private static String time(long timeMs) {
        return timeMs <= 0 ? Long.toString(timeMs) : "T+" + (timeMs - FIRST_MS);
    }

    private ListOffsetsPartitionResponse list(int partition, long timeMs) {
        var wanted = new ListOffsetsPartition().setPartitionIndex(partition).setTimestamp(timeMs);
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(List.of(wanted))));
        return ((ListOffsetsResponseData) link.ask(request).data())
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }

    /** Within the partition, or just outside it. */
    private long someOffset(int partition) {
        return random.nextLong(search(partition, EARLIEST) - 3, search(partition, LATEST) + 3);
    }

    private void readAll() {
        for (int partition = 0; partition <= PARTITIONS; partition++) {
            read(partition, search(partition, EARLIEST));
        }
        noteCommitted();
    }

    /** Up to the end, since brokers may cut their answers differently. */
    private void read(int partition, long from) {
        var wanted = new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(from)
                .setPartitionMaxBytes(1 << random.nextInt(20));
        var request = new FetchRequestData()
                .setMinBytes(1)
                .setIsolationLevel((byte) random.nextInt(2))
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(wanted))));
        FetchResponseData.PartitionData got;
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        do {
            assertThat(deadlineNs - System.nanoTime())
                    .as("time left for %s", request)
                    .isPositive();
            got = ((FetchResponseData) link.ask(request).data())
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);
            for (var each : FetchResponse.recordsOrFail(got).records()) {
                if (each.offset() >= wanted.fetchOffset()) {
                    notes.add("record %d at %s: %s %s %s"
                            .formatted(
                                    each.offset(),
                                    time(each.timestamp()),
                                    text(each.key()),
                                    text(each.value()),
                                    Arrays.toString(each.headers())));
                    wanted.setFetchOffset(each.offset() + 1);
                }
            }
        } while (got.errorCode() == 0 && wanted.fetchOffset() < got.highWatermark());
        notes.add("fetch %d from %d: %s, start %d, stable %d, end %d"
                .formatted(
                        partition,
                        from,
                        Errors.forCode(got.errorCode()),
                        got.logStartOffset(),
                        got.lastStableOffset(),
                        got.highWatermark()));
    }

    private static String text(ByteBuffer field) {
        return Arrays.toString(Utils.toNullableArray(field));
    }

    private void deleteBefore(int partition, long offset) throws InterruptedException {
        TopicPartition where = new TopicPartition(topic, partition);
        var deleted = broker.admin().deleteRecords(Map.of(where, RecordsToDelete.beforeOffset(offset)));
        notes.add("delete before " + offset + ": "
                + ScriptedBroker.outcome(deleted.lowWatermarks().get(where).thenApply(DeletedRecords::lowWatermark)));
        read(partition, offset - 1);
    }

    private void commit(int partition, long offset) {
        String metadata = Arrays.asList(null, "", "nöte", "x".repeat(4_097)).get(random.nextInt(4));
        var wanted = new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(random.nextInt(-1, 2))
                .setCommittedMetadata(metadata);
        notes.add("commit in " + partition + ": "
                + link.errors(new OffsetCommitRequestData()
                        .setGroupId(topic)
                        .setTopics(List.of(
                                new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(wanted))))));
        noteCommitted();
    }

    private void noteCommitted() {
        var wanted = new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0, 1, PARTITIONS));
        var answer = (OffsetFetchResponseData)
                link.ask(new OffsetFetchRequestData().setGroupId(topic).setTopics(List.of(wanted)))
                        .data();
        answer.topics().get(0).partitions().stream()
                .map(Object::toString)
                .sorted()
                .forEach(notes::add);
    }

    /** Retention passes a reader, and a producer's last batch. */
    private void expire() throws Exception {
        Writer writer = writers.get(0);
        write(writer);
        long end = search(0, LATEST);
        broker.alter(topic, OpType.SET, "retention.ms", "1").get();
        Eventually.gets(() -> list(0, EARLIEST).offset() == end);
        read(0, end - 1);
        read(0, end);
        search(0, 0);
        noteCommitted();
        produce("repeat of an expired batch", 0, writer.sent.get(0));
        write(writer);
    }

    /** The producers go on with their sequences. */
    private void makeAgain() throws Exception {
        long end = search(0, LATEST);
        broker.delete(topic);
        Eventually.gets(() -> list(0, LATEST).errorCode() != 0);
        read(0, end);
        broker.make(topic, PARTITIONS);
        read(0, end);
        readAll();
        for (Writer writer : writers) {
            writer.sent.clear();
            write(writer);
        }
    }

    @Override
    public void close() throws IOException {
        link.close();
    }
}
