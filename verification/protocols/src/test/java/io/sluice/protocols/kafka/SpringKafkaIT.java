package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.util.backoff.FixedBackOff;

/** Spring Kafka on the default plan. */
@ExtendWith(SharedNodes.class)
class SpringKafkaIT {
    private final Map<String, Object> settings = new HashMap<>();
    private final List<MessageListenerContainer> containers = new ArrayList<>();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private KafkaTemplate<String, String> template;

    @BeforeEach
    void connect(Account account) throws IOException {
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        KafkaClients.properties(account, "auto.offset.reset=earliest", "isolation.level=read_committed")
                .forEach((name, value) -> settings.put((String) name, value));
        template = new KafkaTemplate<>(
                new DefaultKafkaProducerFactory<>(settings, new StringSerializer(), new StringSerializer()));
    }

    @AfterEach
    void close() {
        containers.forEach(MessageListenerContainer::stop);
        template.getProducerFactory().reset();
    }

    @Test
    void listenersShareATopicThatTheAdminHasGrown(Account account) throws IOException {
        KafkaAdmin admin = new KafkaAdmin(settings);
        admin.createOrModifyTopics(TopicBuilder.name("orders").build());
        admin.createOrModifyTopics(TopicBuilder.name("orders").partitions(4).build());
        List<String> values = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
        values.subList(0, 20)
                .forEach(value -> template.send("orders", value, value).join());
        listen("orders", record -> received.add(record.value()));
        Eventually.gets(() -> received.size() >= 20);

        listen("orders", record -> received.add(record.value()));
        Eventually.gets(() -> containers.stream()
                .allMatch(each -> each.getAssignedPartitions().size() == 2));
        values.subList(20, 40)
                .forEach(value -> template.send("orders", value, value).join());

        Eventually.gets(() -> received.size() >= 40);
        assertThat(received).containsExactlyInAnyOrderElementsOf(values);
        assertThat(account.ignoredSettings()).isEmpty();
    }

    @Test
    void aFailingRecordGoesToTheDeadLetterTopic() throws Exception {
        List<ConsumerRecord<String, String>> dead = new CopyOnWriteArrayList<>();
        template.send("orders", "bad").get();
        template.send("orders", "good").get();

        listen("orders-dlt", dead::add);
        listen("orders", record -> {
            received.add(record.value());
            if (record.value().equals("bad")) {
                throw new IllegalStateException("cannot be billed");
            }
        });

        Eventually.gets(() -> received.contains("good") && !dead.isEmpty());
        assertThat(received).containsExactly("bad", "bad", "good");
        assertThat(dead).extracting(ConsumerRecord::value).containsExactly("bad");
        assertThat(dead.get(0)
                        .headers()
                        .lastHeader(KafkaHeaders.DLT_EXCEPTION_STACKTRACE)
                        .value())
                .asString(StandardCharsets.UTF_8)
                .contains("cannot be billed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aListenerThatFailsInATransactionSendsItsResultOnce(String protocol) throws Exception {
        new KafkaAdmin(settings)
                .createOrModifyTopics(TopicBuilder.name("bills").partitions(2).build());
        settings.put("group.protocol", protocol);
        var factory = new DefaultKafkaProducerFactory<>(settings, new StringSerializer(), new StringSerializer());
        factory.setTransactionIdPrefix("billing-");
        template = new KafkaTemplate<>(factory);
        template.executeInTransaction(open -> Stream.of("a", "b", "c")
                .map(value -> open.send("orders", value))
                .toList());
        AtomicBoolean failed = new AtomicBoolean();
        ContainerProperties properties = new ContainerProperties("orders");
        properties.setGroupId("billing");
        properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(factory));
        properties.setMessageListener((MessageListener<String, String>) record -> {
            template.send("bills", 1, null, record.value()).join();
            if (record.value().equals("b") && !failed.getAndSet(true)) {
                throw new IllegalStateException("cannot be billed yet");
            }
        });
        containers.add(new KafkaMessageListenerContainer<>(
                new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer()),
                properties));
        containers.get(0).start();
        listen("bills", record -> received.add(record.value()));

        Eventually.gets(() -> received.contains("c"));
        assertThat(received).containsExactly("a", "b", "c");
        assertThat(failed).isTrue();
        try (Admin admin = Admin.create(settings)) {
            assertThat(admin.listConsumerGroupOffsets("billing")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .extracting("offset")
                    .containsExactly(3L);
        }
    }

    private void listen(String topic, MessageListener<String, String> listener) {
        ContainerProperties properties = new ContainerProperties(topic);
        properties.setGroupId(topic + "-readers");
        properties.setMessageListener(listener);
        var container = new KafkaMessageListenerContainer<>(
                new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer()),
                properties);
        container.setCommonErrorHandler(
                new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 1)));
        containers.add(container);
        container.start();
    }
}
