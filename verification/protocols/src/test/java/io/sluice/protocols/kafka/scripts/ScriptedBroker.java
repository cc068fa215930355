package io.sluice.protocols.kafka.scripts;

import io.sluice.protocols.Account;
import io.sluice.protocols.kafka.KafkaClients;
import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Sluice or Kafka, as the scripts reach it.
 *
 * @param token of SASL PLAIN; empty for no login
 * @param settings for Java's clients
 */
record ScriptedBroker(int port, String token, Properties settings, Admin admin) implements AutoCloseable {
    static ScriptedBroker of(Account account) {
        Properties settings = KafkaClients.properties(account);
        return new ScriptedBroker(
                account.port("kafka"), "\0" + account.name() + "\0" + account.key(), settings, Admin.create(settings));
    }

    static ScriptedBroker of(HomeKafka kafka) {
        Properties settings = new Properties();
        settings.setProperty("bootstrap.servers", Account.HOST + ":" + kafka.port);
        return new ScriptedBroker(kafka.port, "", settings, Admin.create(settings));
    }

    void awaitCoordinator(Duration patience) {
        Eventually.gets(
                patience, () -> admin.listConsumerGroupOffsets("none").all().get());
    }

    /** Kafka answers before the partitions serve, so this waits for them. Records stay whatever their time. */
    void make(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(Map.of("retention.ms", "-1"))))
                .all()
                .get();
        for (int i = 0; i < partitions; i++) {
            TopicPartition partition = new TopicPartition(topic, i);
            Eventually.gets(() -> admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .all()
                    .get());
        }
    }

    void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        Eventually.gets(() -> !admin.listTopics().names().get().contains(topic));
    }

    KafkaFuture<Void> alter(String topic, OpType how, String name, String value) {
        return admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), how))))
                .all();
    }

    /** The result, or the kind of the refusal. */
    static String outcome(Future<?> call) throws InterruptedException {
        try {
            return Objects.toString(call.get(), "done");
        } catch (ExecutionException e) {
            return e.getCause().getClass().getSimpleName();
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
