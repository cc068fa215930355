package io.sluice.benchmark.adapters.kafka;

import io.sluice.benchmark.brokers.KafkaLibrary;
import io.sluice.benchmark.measure.CpuWatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** One Java producer that commits transactions back to back. Kafka's own tool bounds them by time, not by records. */
final class KafkaCommitLoad {
    static final int RECORD_COUNT = 100;

    private static final String TRANSACTION_LOG = "__transaction_state";
    private static final String FLUSH = "flush.messages";

    private final KafkaLoad.Side side;
    private final Map<String, String> login;
    private final String topic;
    private final int partitionCount;
    private long sentCount;

    /** All figures are of whole transactions. The CPU time is the server's. */
    record Committed(double perSecond, double p50Ns, double cpuNs) {}

    KafkaCommitLoad(KafkaLoad.Side side, Map<String, String> login, String topic, int partitionCount) {
        this.side = side;
        this.login = login;
        this.topic = topic;
        this.partitionCount = partitionCount;
    }

    Committed run(int seconds) throws Exception {
        try (var producer = new KafkaProducer<>(
                settings("transactional.id", topic), new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            configureTransactionLog();
            // The first one connects and fetches metadata.
            commitOne(producer);
            Histogram tookNs = new Histogram(3);
            CpuWatch cpu = CpuWatch.start(side.server());
            long startNs = System.nanoTime();
            long nowNs = startNs;
            while (nowNs - startNs < TimeUnit.SECONDS.toNanos(seconds)) {
                long beganNs = nowNs;
                commitOne(producer);
                nowNs = System.nanoTime();
                tookNs.recordValue(nowNs - beganNs);
            }
            double cpuNs = cpu.spent().workNs();
            checkRecords();
            long count = tookNs.getTotalCount();
            return new Committed(
                    count * 1e9 / (nowNs - startNs), (double) tookNs.getValueAtPercentile(50), cpuNs / count);
        }
    }

    /** Makes Kafka force its coordinator's log if it forces the topics. Sluice has no such topic. */
    private void configureTransactionLog() throws Exception {
        try (Admin admin = Admin.create(new HashMap<String, Object>(login))) {
            if (admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get()
                    .contains(TRANSACTION_LOG)) {
                var flush = new ConfigEntry(FLUSH, side.configs().getOrDefault(FLUSH, String.valueOf(Long.MAX_VALUE)));
                var log = new ConfigResource(ConfigResource.Type.TOPIC, TRANSACTION_LOG);
                admin.incrementalAlterConfigs(Map.of(log, List.of(new AlterConfigOp(flush, AlterConfigOp.OpType.SET))))
                        .all()
                        .get();
            }
        }
    }

    /** Records go to the partitions in turn, and begin with their number in the partition. */
    // The commit fails if a send has failed.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void commitOne(KafkaProducer<byte[], byte[]> producer) {
        producer.beginTransaction();
        for (int i = 0; i < RECORD_COUNT; i++) {
            byte[] value = new byte[KafkaPerfTools.RECORD_BYTES];
            ByteBuffer.wrap(value).putLong(sentCount / partitionCount);
            producer.send(new ProducerRecord<>(topic, (int) (sentCount % partitionCount), null, value));
            sentCount++;
        }
        producer.commitTransaction();
    }

    private void checkRecords() throws IOException {
        Map<String, Object> settings = settings("isolation.level", "read_committed");
        // Closing waits for the last fetch.
        settings.put("fetch.max.wait.ms", "20");
        try (var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            consumer.assign(IntStream.range(0, partitionCount)
                    .mapToObj(index -> new TopicPartition(topic, index))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            long[] expected = new long[partitionCount];
            long readCount = 0;
            long endNs = System.nanoTime() + KafkaLibrary.WAIT.toNanos();
            while (readCount < sentCount && System.nanoTime() < endNs) {
                for (var read : consumer.poll(Duration.ofSeconds(1))) {
                    if (read.value().getLong() != expected[read.partition()]++) {
                        throw new IOException(side.name() + " lost or repeated a record at offset " + read.offset());
                    }
                    readCount++;
                }
            }
            if (readCount != sentCount) {
                throw new IOException(side.name() + " delivered " + readCount + " of " + sentCount + " records");
            }
        }
    }

    private Map<String, Object> settings(String name, String value) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put(name, value);
        return settings;
    }
}
