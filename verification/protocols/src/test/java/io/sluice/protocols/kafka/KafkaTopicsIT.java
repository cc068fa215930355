package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's admin client against the real control log. */
@ExtendWith(SharedNodes.class)
class KafkaTopicsIT {
    @Test
    void oneOfFiftyClientsMakesTheTopic(Account account) throws Exception {
        List<Admin> clients =
                Stream.generate(() -> KafkaClients.admin(account)).limit(50).toList();
        try {
            List<KafkaFuture<Void>> asked = clients.stream()
                    .map(admin ->
                            admin.createTopics(List.of(topic("orders", 6))).all())
                    .toList();
            int made = 0;
            for (KafkaFuture<Void> each : asked) {
                try {
                    each.get();
                    made++;
                } catch (ExecutionException e) {
                    assertThat(e).hasCauseInstanceOf(TopicExistsException.class);
                }
            }
            assertThat(made).isOne();
        } finally {
            clients.forEach(Admin::close);
        }
    }

    @Test
    void thirtyTopicsComeAndGoAtOnceOnTheStandardPlan(Account account) throws Exception {
        account.admin("PUT", "", "{\"plan\":\"standard\"}");
        List<String> names = IntStream.range(0, 30)
                .mapToObj(each -> "_Store-".repeat(each) + each)
                .toList();
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(names.stream()
                            .map(name -> topic(name, name.equals("0") ? 25 : 4))
                            .toList())
                    .all()
                    .get();
            admin.createPartitions(Map.of("0", NewPartitions.increaseTo(27)))
                    .all()
                    .get();

            assertThat(admin.describeTopics(names).allTopicNames().get())
                    .allSatisfy((name, topic) -> assertThat(topic.partitions()).hasSize(name.equals("0") ? 27 : 4));
            assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrderElementsOf(names);
            admin.deleteTopics(names).all().get();
            assertThat(admin.listTopics().names().get()).isEmpty();
            assertThatThrownBy(admin.deleteTopics(List.of("0")).all()::get)
                    .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        }
    }

    @Test
    void aFullQuotaIsNamedAlsoByAValidation(Account account) throws Exception {
        account.admin("PUT", "", "{\"limits\":{\"queues\":1}}");
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(List.of(topic("dry", 3)), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            admin.createTopics(List.of(topic("first", 3))).all().get();
            for (boolean validate : List.of(true, false)) {
                var second = admin.createTopics(
                        List.of(topic("second", 1)), new CreateTopicsOptions().validateOnly(validate));
                assertThatThrownBy(second.all()::get)
                        .hasCauseInstanceOf(PolicyViolationException.class)
                        .hasMessageContaining("quota 'queues'");
            }
            assertThatThrownBy(admin.describeAcls(AclBindingFilter.ANY).values()::get)
                    .hasCauseInstanceOf(SecurityDisabledException.class);
        }
    }

    @Test
    void aDefinitionThatOnlyNamesATopicKeepsItsConfigs(Account account) throws Exception {
        ConfigResource table = new ConfigResource(ConfigResource.Type.TOPIC, "table");
        try (Admin admin = KafkaClients.admin(account)) {
            admin.createTopics(List.of(topic("table", 2).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
            var edit = new AlterConfigOp(new ConfigEntry("retention.ms", "5"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(table, List.of(edit))).all().get();
            account.admin(
                    "PUT",
                    "?exact=true",
                    account.admin("GET", "/definition", "").encode());

            account.admin(
                    "PUT", "?exact=true", "{\"groups\":[{\"name\":\"kafka\",\"queues\":[{\"name\":\"table\"}]}]}");

            Config config = admin.describeConfigs(List.of(table)).all().get().get(table);
            assertThat(config.entries())
                    .filteredOn(entry -> !entry.isDefault())
                    .extracting(entry -> entry.name() + "=" + entry.value())
                    .containsExactlyInAnyOrder("cleanup.policy=compact", "retention.ms=5");
            assertThat(account.admin("GET", "/groups/kafka/queues/table", "").encode())
                    .contains("\"maxMessages\":1000000000000");
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 3);
    }
}
