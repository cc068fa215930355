package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application of Java's consumers is rolled to {@code group.protocol=consumer} and back, while records flow. */
@ExtendWith(SharedNodes.class)
class KafkaProtocolChangeIT {
    private static final int PARTITIONS = 6;
    private static final int INSTANCES = 2;

    private final Map<TopicPartition, Instance> owners = new ConcurrentHashMap<>();
    private final Queue<String> read = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
    private final List<Instance> instances = new ArrayList<>();
    private int sentCount;

    /** Polls in a thread of its own, and commits before it gives up partitions. */
    private final class Instance extends Thread implements ConsumerRebalanceListener {
        private final KafkaConsumer<String, String> consumer;
        private final AtomicInteger readCount = new AtomicInteger();
        private volatile boolean stops;

        Instance(KafkaConsumer<String, String> consumer) {
            this.consumer = consumer;
            setUncaughtExceptionHandler((thread, fault) -> faults.add(fault));
        }

        @Override
        public void run() {
            try (consumer) {
                consumer.subscribe(List.of("t"), this);
                while (!stops) {
                    consumer.poll(Duration.ofMillis(20)).forEach(each -> {
                        read.add(each.value());
                        readCount.incrementAndGet();
                    });
                }
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            for (TopicPartition partition : partitions) {
                if (owners.put(partition, this) != null) {
                    faults.add(new AssertionError(partition + " has two owners"));
                }
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            consumer.commitSync();
            partitions.forEach(owners::remove);
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            faults.add(new AssertionError(partitions + " were lost"));
        }

        void finish() throws InterruptedException {
            stops = true;
            join();
        }
    }

    @AfterEach
    void stopInstances() throws InterruptedException {
        for (Instance each : instances) {
            each.finish();
        }
    }

    @ParameterizedTest
    @CsvSource({"RangeAssignor, false", "CooperativeStickyAssignor, false", "CooperativeStickyAssignor, true"})
    void bothKindsShareThePartitionsAndEachRecordIsReadOnce(String assignor, boolean isStatic, Account account)
            throws Exception {
        List<String> classic = List.of(
                "heartbeat.interval.ms=100",
                "partition.assignment.strategy=org.apache.kafka.clients.consumer." + assignor);
        try (Admin admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account)) {
            admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                    .all()
                    .get();
            KafkaMemberEpochsIT.hurryHeartbeats(admin);
            for (List<String> settings : List.of(classic, List.of("group.protocol=consumer"), classic)) {
                for (int index = 0; index < INSTANCES; index++) {
                    if (instances.size() == INSTANCES) {
                        instances.remove(0).finish();
                    }
                    start(account, settings, isStatic ? List.of("group.instance.id=i" + index) : List.of());
                    awaitEvenShares(producer);
                }
                GroupType type = settings.equals(classic) ? GroupType.CLASSIC : GroupType.CONSUMER;
                Eventually.gets(() -> {
                    var group = admin.describeConsumerGroups(List.of("g"))
                            .all()
                            .get()
                            .get("g");
                    return group.type() == type && group.groupState() == GroupState.STABLE;
                });
            }
            awaitEvenShares(producer);
        }

        Eventually.gets(() -> read.size() >= sentCount);
        assertThat(faults).isEmpty();
        assertThat(read).hasSize(sentCount).doesNotHaveDuplicates();
    }

    private void start(Account account, List<String> protocol, List<String> identity) {
        List<String> shared =
                List.of("group.id=g", "auto.offset.reset=earliest", "enable.auto.commit=false", "fetch.max.wait.ms=50");
        String[] settings =
                Stream.of(shared, protocol, identity).flatMap(List::stream).toArray(String[]::new);
        Instance instance = new Instance(KafkaClients.consumer(account, settings));
        instances.add(instance);
        instance.start();
    }

    /** Writes to all partitions, until the instances have equal shares and each has read further records. */
    private void awaitEvenShares(KafkaProducer<String, String> producer) {
        instances.forEach(each -> each.readCount.set(0));
        Eventually.gets(() -> {
            assertThat(faults).isEmpty();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var unused = producer.send(new ProducerRecord<>("t", partition, "", String.valueOf(sentCount++)));
            }
            producer.flush();
            return instances.stream()
                    .allMatch(each -> each.readCount.get() > 0
                            && Collections.frequency(owners.values(), each) == PARTITIONS / instances.size());
        });
    }
}
