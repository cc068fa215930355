package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Java's consumer without a group, on partitions in two shards. */
@ExtendWith(SharedNodes.class)
class KafkaFetchIT {
    private static final int COUNT = 500;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final List<TopicPartition> ALL =
            IntStream.range(0, 4).mapToObj(i -> new TopicPartition("t", i)).toList();

    @Test
    void readsEachPartitionInOrderAndSeeksByTheRecordsTime(Account account) throws Exception {
        try (var admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account);
                var consumer =
                        KafkaClients.consumer(account, "isolation.level=read_committed", "auto.offset.reset=none")) {
            admin.createTopics(List.of(new NewTopic("t", ALL.size(), (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < COUNT * ALL.size(); i++) {
                long offset = i / ALL.size();
                var unused = producer.send(
                        new ProducerRecord<>("t", i % ALL.size(), 10 * offset, "k" + offset, "v".repeat(1_000)));
            }
            consumer.assign(ALL);
            consumer.seekToBeginning(ALL);
            long[] next = new long[ALL.size()];
            while (Arrays.stream(next).anyMatch(offset -> offset < COUNT)) {
                var records = consumer.poll(PATIENCE);
                assertThat(records).isNotEmpty();
                records.forEach(each -> assertThat(each.key())
                        .isEqualTo("k" + each.offset())
                        .isEqualTo("k" + next[each.partition()]++));
            }
            assertThat(consumer.endOffsets(ALL).values()).containsOnly((long) COUNT);
            var found = consumer.offsetsForTimes(Map.of(ALL.get(0), 1_234L, ALL.get(1), 10L * COUNT));
            assertThat(found.get(ALL.get(0)).offset()).isEqualTo(124);
            assertThat(found.get(ALL.get(0)).timestamp()).isEqualTo(1_240);
            assertThat(found.get(ALL.get(1))).isNull();
            consumer.seek(ALL.get(2), COUNT + 1);
            assertThatThrownBy(() -> consumer.poll(PATIENCE)).isInstanceOf(OffsetOutOfRangeException.class);
        }
    }
}
