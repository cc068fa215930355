package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer groups as operators see them. */
@ExtendWith(SharedNodes.class)
class KafkaLagIT {
    private static final String ODD = "a \"b\"\\/é+%&\n<i>";
    private static final String LONG = "x".repeat(1_500);

    @Test
    void showsGroupsWithoutMembersUnderAnyId(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            fill(account, admin);
            List<String> ids = List.of(ODD, "null", LONG + 1, LONG + 2);
            for (String id : ids) {
                admin.alterConsumerGroupOffsets(
                                id,
                                Map.of(
                                        new TopicPartition("t", 0),
                                        new OffsetAndMetadata(0),
                                        new TopicPartition("t", 1),
                                        new OffsetAndMetadata(3)))
                        .all()
                        .get();
            }
            assertThat(idsPageByPage(account)).containsExactlyInAnyOrderElementsOf(ids);
            assertThat(group(account, LONG + 2).getMap())
                    .containsEntry("lag", 7)
                    .containsEntry("missed", 0);
            assertThat(group(account, ODD).encode())
                    .contains(
                            "\"partition\":0,\"offset\":0,\"endOffset\":0,\"lag\":0",
                            "\"partition\":1,\"offset\":3,\"endOffset\":10,\"lag\":7");

            String own = "/v1/tenants/" + account.name() + "/metrics";
            for (String path : List.of(own, "/metrics")) {
                Eventually.gets(() -> values(account, path, "lag").equals(List.of(7.0, 7.0, 7.0, 7.0)));
                assertThat(values(account, path, "offset")).containsOnly(3.0);
            }

            admin.deleteTopics(List.of("t")).all().get();
            fill(account, admin);
            assertThat(group(account, ODD).getJsonArray("topics")).isEmpty();
        }
    }

    @Test
    void deletingAGroupAsAPresenceNeedsForce(Account account) throws Exception {
        try (Admin admin = KafkaClients.admin(account)) {
            fill(account, admin);
            admin.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition("t", 1), new OffsetAndMetadata(3)))
                    .all()
                    .get();
        }
        String path = "/groups/kafka/presences/1";

        assertThatThrownBy(() -> account.admin("DELETE", path, "")).hasMessageContaining("committed offsets");
        assertThat(group(account, "billing").getInteger("lag")).isEqualTo(7);

        account.admin("DELETE", path + "?force=true", "");
        assertThat(ask(account, "id=", "billing").getJsonArray("consumerGroups"))
                .isEmpty();
    }

    @Test
    void keepUnackedRetainsWhatGroupsNeedUntilTheyAreDeleted(Account account) throws Exception {
        String topic = "/groups/kafka/queues/t";
        TopicPartition first = new TopicPartition("t", 0);
        TopicPartition second = new TopicPartition("t", 1);
        try (Admin admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account)) {
            fill(account, admin);
            admin.alterConsumerGroupOffsets("old", Map.of(second, new OffsetAndMetadata(3)))
                    .all()
                    .get();
            account.admin("PATCH", topic + "?force=true", "{\"keepUnacked\":true,\"maxMessages\":2}");
            assertThat(account.admin("GET", topic, "").getMap())
                    .containsEntry("heldBy", "consumer group old")
                    .containsEntry("heldMessages", 5);

            try (var joined = KafkaClients.consumer(account, "group.id=new", "enable.auto.commit=false")) {
                joined.subscribe(List.of("t"));
                Eventually.gets(() -> joined.poll(Duration.ofMillis(20)).isEmpty()
                        && joined.assignment().size() == 2);
                assertThat(joined.position(first)).isZero();
            }
            for (int i = 0; i < 6; i++) {
                producer.send(new ProducerRecord<>("t", 0, null, "v")).get();
            }
            assertThat(account.admin("GET", topic, "").getInteger("depth")).isEqualTo(6 + 7);

            admin.deleteConsumerGroups(List.of("old", "new")).all().get();
            Eventually.gets(() -> account.admin("GET", topic, "").getInteger("depth") == 2 + 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aStoppedGroupContinuesExactlyWhereAResetPutsIt(String protocol, Account account) throws Exception {
        long nowMs = System.currentTimeMillis();
        try (Admin admin = KafkaClients.admin(account);
                var producer = KafkaClients.producer(account)) {
            admin.createTopics(List.of(new NewTopic("t", 3, (short) 1))).all().get();
            for (int i = 0; i < 4; i++) {
                producer.send(new ProducerRecord<>("t", i % 2, nowMs + 1_000L * i, "k", "m" + i))
                        .get();
            }
        }
        try (var running = join(account, protocol)) {
            assertThat(readToTheEnd(running)).containsExactly("m0", "m1", "m2", "m3");
            assertThat(reset(account, "?dryRun=true", "earliest").encode()).contains("\"lag\":4", "has members");
            assertThatThrownBy(() -> reset(account, "", "earliest")).hasMessageContaining("stop its consumers");
        }
        assertThat(group(account, "billing").getInteger("lag")).isZero();

        reset(account, "", Instant.ofEpochMilli(nowMs + 500).toString());
        try (var again = join(account, protocol)) {
            assertThat(readToTheEnd(again)).containsExactly("m1", "m2", "m3");
        }

        reset(account, "", "earliest");
        assertThat(reset(account, "", "latest").encode()).contains("skips up to 4 messages");
        try (var skipping = join(account, protocol)) {
            assertThat(readToTheEnd(skipping)).isEmpty();
        }
    }

    @Test
    void keepUnackedRetainsFromTheMomentOfAReset(Account account) throws Exception {
        String topic = "/groups/kafka/queues/t";
        try (Admin admin = KafkaClients.admin(account)) {
            fill(account, admin);
        }
        account.admin("PATCH", topic, "{\"keepUnacked\":true}");
        String body = "{\"id\":\"new\",\"topic\":\"t\",\"to\":\"earliest\",\"create\":true}";
        account.admin("POST", "/groups/kafka/consumer-groups/reset", body);
        account.admin("PATCH", topic + "?force=true", "{\"maxMessages\":2}");

        assertThat(account.admin("GET", topic, "").getMap())
                .containsEntry("heldBy", "consumer group new")
                .containsEntry("depth", 10);
    }

    private static KafkaConsumer<String, String> join(Account account, String protocol) {
        var consumer = KafkaClients.consumer(
                account,
                "group.id=billing",
                "group.protocol=" + protocol,
                "auto.offset.reset=earliest",
                "fetch.max.wait.ms=20");
        consumer.subscribe(List.of("t"));
        return consumer;
    }

    /** Returns the values in sorted order, and commits. */
    private static List<String> readToTheEnd(KafkaConsumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        Eventually.gets(() -> {
            consumer.poll(Duration.ofMillis(20)).forEach(each -> values.add(each.value()));
            return consumer.assignment().size() == 3
                    && consumer.endOffsets(consumer.assignment()).entrySet().stream()
                            .allMatch(end -> consumer.position(end.getKey()) == end.getValue());
        });
        consumer.commitSync();
        return values.stream().sorted().toList();
    }

    private static JsonObject reset(Account account, String query, String to) throws IOException {
        String body = JsonObject.of("id", "billing", "to", to).encode();
        return account.admin("POST", "/groups/kafka/consumer-groups/reset" + query, body);
    }

    private static void fill(Account account, Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all().get();
        try (var producer = KafkaClients.producer(account)) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("t", 1, null, "v")).get();
            }
        }
    }

    private static List<Double> values(Account account, String path, String figure) throws IOException {
        return account.node()
                .admin("GET", path, "")
                .lines()
                .filter(line -> line.startsWith("sluice_consumer_group_" + figure + "{"))
                .filter(line -> line.contains("tenant=\"" + account.name() + "\""))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    private static List<String> idsPageByPage(Account account) throws IOException {
        List<String> ids = new ArrayList<>();
        for (String after = ""; after != null; ) {
            JsonObject page = ask(account, "limit=1&after=", after);
            ids.add(page.getJsonArray("consumerGroups").getJsonObject(0).getString("id"));
            after = page.getString("next");
        }
        return ids;
    }

    private static JsonObject group(Account account, String id) throws IOException {
        return ask(account, "id=", id).getJsonArray("consumerGroups").getJsonObject(0);
    }

    private static JsonObject ask(Account account, String query, String value) throws IOException {
        return account.admin(
                "GET", "/groups/kafka/consumer-groups?" + query + URLEncoder.encode(value, StandardCharsets.UTF_8), "");
    }
}
