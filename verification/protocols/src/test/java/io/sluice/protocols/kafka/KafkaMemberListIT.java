package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The admin API shows the partitions that real clients have, on every node. */
@ExtendWith(SharedNodes.class)
class KafkaMemberListIT {
    private static final String ASSIGNOR = "partition.assignment.strategy=org.apache.kafka.clients.consumer.";

    private Account account;

    @BeforeEach
    void createTopics(Account account) throws Exception {
        this.account = account;
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(List.of(new NewTopic("t1", 4, (short) 1), new NewTopic("t2", 2, (short) 1)))
                    .all()
                    .get();
        }
    }

    @ParameterizedTest
    @CsvSource({
        ASSIGNOR + "RangeAssignor, classic, range",
        ASSIGNOR + "CooperativeStickyAssignor, classic, cooperative-sticky",
        "group.protocol=consumer, consumer, uniform"
    })
    void showsTheJavaClientsOwnAssignments(String setting, String protocol, String assignor) throws Exception {
        try (var fixed = consumer(setting, "client.id=a", "group.instance.id=a-pod");
                var matching = consumer(setting, "client.id=b")) {
            fixed.subscribe(List.of("t1", "t2"));
            if (protocol.equals("consumer")) {
                matching.subscribe(new SubscriptionPattern("t.*"));
            } else {
                matching.subscribe(Pattern.compile("t.*"));
            }
            Eventually.gets(() -> {
                Stream.of(fixed, matching).forEach(each -> each.poll(Duration.ofMillis(50)));
                return fixed.assignment().size() == 3 && matching.assignment().size() == 3;
            });

            for (LocalNode node : account.cluster().nodes()) {
                JsonObject group = group(node);
                assertThat(assignments(group)).isEqualTo(Map.of("a", fixed.assignment(), "b", matching.assignment()));
                assertThat(group.getString("assignor")).isEqualTo(assignor);
                assertThat(group.getJsonArray("memberDetails").getJsonObject(0).getMap())
                        .containsEntry("instanceId", "a-pod")
                        .containsEntry("host", Account.HOST)
                        .containsEntry("groupProtocol", protocol);
            }
        }
    }

    @Test
    void showsThePartitionsOfLibrdkafkaUntilItLeaves() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("-X", "session.timeout.ms=6000", "-X", "client.id=kcat"));
        KafkaClients.librdkafka(account).forEach(setting -> arguments.addAll(List.of("-X", setting)));
        arguments.addAll(List.of("-G", "g", "^t2.*"));
        try (ClientScript kcat = ClientScript.program(account, "kcat", arguments.toArray(String[]::new))) {
            kcat.await("assigned: t2 [0], t2 [1]");
            assertThat(assignments(group(account.node())))
                    .isEqualTo(Map.of("kcat", Set.of(new TopicPartition("t2", 0), new TopicPartition("t2", 1))));
        }
        Eventually.gets(() -> "Empty".equals(group(account.node()).getString("state")));
        assertThat(assignments(group(account.node()))).isEmpty();
    }

    private KafkaConsumer<String, String> consumer(String... settings) {
        return KafkaClients.consumer(
                account,
                Stream.concat(Stream.of("group.id=g"), Stream.of(settings)).toArray(String[]::new));
    }

    private JsonObject group(LocalNode node) throws IOException {
        String path = "/v1/tenants/" + account.name() + "/groups/kafka/consumer-groups?id=g";
        return new JsonObject(node.admin("GET", path, ""))
                .getJsonArray("consumerGroups")
                .getJsonObject(0);
    }

    /** Returns the assigned partitions by client id. */
    private static Map<String, Set<TopicPartition>> assignments(JsonObject group) {
        Map<String, Set<TopicPartition>> all = new HashMap<>();
        objects(group.getJsonArray("memberDetails"))
                .forEach(member -> all.put(
                        member.getString("clientId"),
                        objects(member.getJsonArray("assigned"))
                                .flatMap(topic -> topic.getJsonArray("partitions").stream()
                                        .map(number -> new TopicPartition(topic.getString("topic"), (Integer) number)))
                                .collect(Collectors.toSet())));
        return all;
    }

    private static Stream<JsonObject> objects(JsonArray array) {
        return array.stream().map(JsonObject.class::cast);
    }
}
