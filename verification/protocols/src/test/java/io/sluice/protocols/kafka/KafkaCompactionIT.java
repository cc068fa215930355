package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SharedNodes.class)
@Timeout(120)
final class KafkaCompactionIT {
    private static final long FIRST_MS = System.currentTimeMillis() + 1_800_000;
    private static final TopicPartition TABLE = new TopicPartition("table", 1);

    @Test
    void aConsumerGetsTheLastRecordOfEachKey(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(
                            List.of(new NewTopic("table", 2, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
            fill(account);
            assertThatThrownBy(() -> deleteBefore(admin, TABLE, 1)).hasCauseInstanceOf(PolicyViolationException.class);
        }
        Eventually.gets(
                () -> account.admin("GET", "/groups/kafka/queues/table", "").getLong("gaps", 0L) == 2);
        assertThat(readFrom(account, 0)).containsExactly("1 b=1", "3 a=2", "4 c=null");
        assertThatACopyReadsAlike(account);
    }

    private static void assertThatACopyReadsAlike(Account account) throws Exception {
        try (var consumer = KafkaClients.consumer(account, "group.id=g")) {
            consumer.commitSync(Map.of(TABLE, new OffsetAndMetadata(2)));
        }
        String twin = account.name() + "-twin";
        byte[] archive = call(account, "GET", "/v1/tenants/" + account.name() + "/archive", new byte[0]);
        call(account, "POST", "/v1/imports?as=" + twin, archive);
        String login = KafkaClients.login(twin, account.key());
        assertThat(readFrom(account, 0, login)).containsExactly("1 b=1", "3 a=2", "4 c=null");
        try (var consumer = KafkaClients.consumer(account, login, "group.id=g")) {
            assertThat(consumer.committed(Set.of(TABLE))).containsEntry(TABLE, new OffsetAndMetadata(2));
            // These times lie ahead of the server's, so only the index finds them.
            assertThat(consumer.offsetsForTimes(Map.of(TABLE, FIRST_MS + 2))
                            .get(TABLE)
                            .offset())
                    .isEqualTo(3);
        }
    }

    private static byte[] call(Account account, String method, String path, byte[] body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(account.node().http() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer " + account.node().adminToken())
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        HttpResponse<byte[]> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofByteArray());
        assertThat(answer.statusCode()).isBetween(200, 201);
        return answer.body();
    }

    @Test
    void deletedRecordsRaiseTheStartOfOnePartition(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(List.of(new NewTopic("table", 2, (short) 1)))
                    .all()
                    .get();
            fill(account);
            assertThat(deleteBefore(admin, new TopicPartition("table", 0), -1)).isZero();
            assertThat(deleteBefore(admin, TABLE, 3)).isEqualTo(3);
            assertThatThrownBy(() -> deleteBefore(admin, TABLE, 6)).hasCauseInstanceOf(OffsetOutOfRangeException.class);
        }
        Eventually.passes(
                () -> assertThat(account.admin("GET", "/audit", "").encode()).containsOnlyOnce("delete records"));
        assertThat(readFrom(account, 3)).containsExactly("3 a=2", "4 c=null");
        assertThat(account.admin("PATCH", "/groups/kafka/queues/table?dryRun=true", "{\"compact\":true}")
                        .encode())
                .contains("compaction drops up to 1 of 2 messages");
    }

    @Test
    void recordsAreDeletedWhereNoTopicHasSeveralPartitions(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account)) {
            producer.send(new ProducerRecord<>("single", "old")).get();
            assertThat(deleteBefore(admin, new TopicPartition("single", 0), 1)).isOne();
        }
    }

    private static long deleteBefore(Admin admin, TopicPartition partition, long offset) throws Exception {
        return admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .lowWatermarks()
                .get(partition)
                .get()
                .lowWatermark();
    }

    private static void fill(Account account) throws Exception {
        try (var producer = KafkaClients.producer(account)) {
            long timeMs = FIRST_MS;
            for (String update : List.of("a1", "b1", "c1", "a2")) {
                var unused = producer.send(
                        new ProducerRecord<>("table", 1, timeMs++, update.substring(0, 1), update.substring(1)));
            }
            assertThat(producer.send(new ProducerRecord<>("table", 1, "c", null))
                            .get()
                            .offset())
                    .isEqualTo(4);
        }
    }

    private static List<String> readFrom(Account account, long logStart) {
        return readFrom(account, logStart, KafkaClients.login(account.name(), account.key()));
    }

    private static List<String> readFrom(Account account, long logStart, String login) {
        List<String> records = new ArrayList<>();
        try (var consumer = KafkaClients.consumer(account, login, "auto.offset.reset=none")) {
            assertThat(consumer.beginningOffsets(List.of(TABLE))).containsEntry(TABLE, logStart);
            consumer.assign(List.of(TABLE));
            consumer.seek(TABLE, logStart);
            while (consumer.position(TABLE) < 5) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> records.add(record.offset() + " " + record.key() + "=" + record.value()));
            }
        }
        return records;
    }
}
