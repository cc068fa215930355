package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.OffsetHistory.Value;
import io.sluice.benchmark.chaos.Turnout.Role;
import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.benchmark.chaos.protocols.KafkaAccess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Two idempotent producers and a consumer group of two members, each on its own thread. One of each kind lasts for the
 * whole run, and the other is replaced now and then. The topic is in the queue group of {@link PartitionTraffic}, so
 * its partitions and its coordinator move with that.
 */
final class KafkaTraffic implements AutoCloseable {
    private static final String TOPIC = "kafka";
    private static final int BODY_BYTES = 100;
    private static final int BURST_COUNT = 12;
    private static final int PAUSE_MS = 1_000;
    private static final int SHORT_LIFE_TURNS = 15;
    /** As in Kafka, a node whose clock has jumped back refuses records of the present time. */
    private static final long TIMESTAMP_MS = 0;

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration LEAVE = Duration.ofSeconds(2);

    private final Stage stage;
    private final KafkaAccess access;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<OffsetHistory> histories = new ArrayList<>();
    private final List<Thread> producing = new ArrayList<>();
    private final List<Thread> consuming = new ArrayList<>();
    private volatile boolean stopped;
    private volatile boolean closed;

    private interface Task {
        void run() throws InterruptedException;
    }

    KafkaTraffic(Stage stage, Admin admin, String key) throws IOException {
        this.stage = stage;
        this.access = new KafkaAccess(stage.cluster(), PartitionTraffic.TENANT + "/" + PartitionTraffic.GROUP, key);
        admin.insist(
                "PUT",
                PartitionTraffic.PATH + "/queues/" + TOPIC,
                JsonObject.of("form", "stream", "partitions", PartitionTraffic.FIRST_COUNT)
                        .encode());
        for (int partition = 0; partition < PartitionTraffic.FIRST_COUNT; partition++) {
            partitions.add(new TopicPartition(TOPIC, partition));
            histories.add(new OffsetHistory("Kafka's partition " + partition, stage.judge()::violation));
        }
        producing.add(start("chaos-to-kafka-0", () -> produce(0, Integer.MAX_VALUE)));
        producing.add(start("chaos-to-kafka-1", () -> produce(1, SHORT_LIFE_TURNS)));
        consuming.add(start("chaos-from-kafka-0", () -> consume(0, Integer.MAX_VALUE)));
        consuming.add(start("chaos-from-kafka-1", () -> consume(1, SHORT_LIFE_TURNS)));
    }

    private Thread start(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (InterruptedException | RuntimeException failure) {
                        failed(name, failure);
                    }
                },
                name);
        thread.start();
        return thread;
    }

    /** No fault may cause an error that ends an application. */
    private void failed(String what, Exception failure) {
        if (!closed) {
            stage.judge().violation(Kind.BROKEN, what + ": " + failure);
        }
    }

    private void produce(int id, int lifeTurns) throws InterruptedException {
        int number = 0;
        while (!stopped) {
            KafkaProducer<byte[], byte[]> producer = access.producer();
            try {
                for (int turn = 0; turn < lifeTurns && !stopped; turn++) {
                    for (int i = 0; i < BURST_COUNT; i++) {
                        send(producer, new Value(id, number++));
                    }
                    stage.pace().pause(PAUSE_MS);
                }
                producer.flush();
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    private void send(KafkaProducer<byte[], byte[]> producer, Value value) {
        int partition = value.number() % partitions.size();
        byte[] body =
                ChaosBody.message(value.producer(), value.number(), BODY_BYTES).body();
        histories.get(partition).sent(value);
        var unused =
                producer.send(new ProducerRecord<>(TOPIC, partition, TIMESTAMP_MS, null, body), (stored, failure) -> {
                    if (failure == null) {
                        histories.get(partition).confirmed(stored.offset(), value);
                        stage.watch().turnout().count(Role.KAFKA_PRODUCER);
                        stage.watch()
                                .protocols()
                                .went("Kafka's producer " + value.producer() + " in partition " + partition);
                    } else {
                        failed("Kafka's " + value, failure);
                    }
                });
    }

    private void consume(int member, int lifeTurns) {
        while (!closed) {
            KafkaConsumer<byte[], byte[]> consumer = access.consumer();
            try {
                consumer.subscribe(List.of(TOPIC), new Assignments(member));
                for (int turn = 0; !closed; ) {
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                    records.forEach(
                            each -> histories.get(each.partition()).consumed(member, each.offset(), value(each)));
                    if (records.isEmpty()) {
                        continue;
                    }
                    // It leaves its last records uncommitted.
                    if (++turn > lifeTurns && !stopped) {
                        break;
                    }
                    commit(consumer, records);
                }
            } finally {
                consumer.close(CloseOptions.timeout(LEAVE));
            }
        }
    }

    private void commit(KafkaConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records) {
        Map<TopicPartition, OffsetAndMetadata> offsets = records.nextOffsets();
        try {
            consumer.commitSync(offsets);
        } catch (CommitFailedException | RebalanceInProgressException | TimeoutException mayComeAgain) {
            return;
        }
        offsets.forEach((partition, next) -> {
            histories.get(partition.partition()).committed(next.offset());
            stage.watch().commits().went("Kafka's group in partition " + partition.partition());
        });
        records.forEach(each -> stage.watch().turnout().count(Role.KAFKA_GROUP));
    }

    private final class Assignments implements ConsumerRebalanceListener {
        private final int member;

        Assignments(int member) {
            this.member = member;
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
            assigned.forEach(each -> histories.get(each.partition()).assigned(member));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
    }

    /** A damaged body gives a value that no producer has sent. */
    private static Value value(ConsumerRecord<byte[], byte[]> record) {
        ByteBuffer body = ByteBuffer.wrap(record.value());
        boolean whole = body.remaining() == BODY_BYTES && ChaosBody.isWhole(body);
        return new Value(whole ? ChaosBody.lane(body) : -1, ChaosBody.number(body));
    }

    void stop() {
        stopped = true;
    }

    /** After {@link #stop}: waits until the group has every record, then reads all partitions and judges them. */
    void drain(long patienceMs) throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
        while (!isDrained() && System.nanoTime() < endNs) {
            Thread.sleep(POLL.toMillis());
        }
        try {
            readAll(Duration.ofMillis(patienceMs));
            histories.forEach(OffsetHistory::judgeEnd);
        } catch (KafkaException failure) {
            failed("the last read of Kafka's topic", failure);
        }
    }

    private boolean isDrained() {
        return producing.stream().noneMatch(Thread::isAlive)
                && histories.stream().allMatch(OffsetHistory::isDrained);
    }

    private void readAll(Duration patience) {
        long endNs = System.nanoTime() + patience.toNanos();
        try (KafkaConsumer<byte[], byte[]> reader = access.consumer()) {
            reader.assign(partitions);
            partitions.forEach(each -> reader.seek(each, 0));
            for (Map.Entry<TopicPartition, Long> end :
                    reader.endOffsets(partitions, patience).entrySet()) {
                while (reader.position(end.getKey()) < end.getValue()) {
                    if (System.nanoTime() > endNs) {
                        throw new TimeoutException("it did not reach " + end);
                    }
                    reader.poll(POLL)
                            .forEach(each -> histories.get(each.partition()).stored(each.offset(), value(each)));
                }
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        stopped = true;
        for (List<Thread> threads : List.of(producing, consuming)) {
            threads.forEach(Thread::interrupt);
            for (Thread thread : threads) {
                thread.join(2 * LEAVE.toMillis());
            }
        }
    }
}
