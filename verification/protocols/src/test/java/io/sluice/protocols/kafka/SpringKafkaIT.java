package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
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
        KafkaClients.properties(account, "auto.offset.reset=earliest")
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
    void listenersShareATopicThatTheAdminHasGrown() {
        KafkaAdmin admin = new KafkaAdmin(settings);
        admin.createOrModifyTopics(TopicBuilder.name("orders").build());
        admin.createOrModifyTopics(TopicBuilder.name("orders").partitions(4).build());
        List<String> values = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
        values.subList(0, 20)
                .forEach(value -> template.send("orders", value, value).join());
        listen("orders", record -> received.add(record.value()));
        Account.eventually(() -> received.size() >= 20);

        listen("orders", record -> received.add(record.value()));
        Account.eventually(() -> containers.stream()
                .allMatch(each -> each.getAssignedPartitions().size() == 2));
        values.subList(20, 40)
                .forEach(value -> template.send("orders", value, value).join());

        Account.eventually(() -> received.size() >= 40);
        assertThat(received).containsExactlyInAnyOrderElementsOf(values);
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

        Account.eventually(() -> received.contains("good") && !dead.isEmpty());
        assertThat(received).containsExactly("bad", "bad", "good");
        assertThat(dead).extracting(ConsumerRecord::value).containsExactly("bad");
        assertThat(dead.get(0)
                        .headers()
                        .lastHeader(KafkaHeaders.DLT_EXCEPTION_STACKTRACE)
                        .value())
                .asString(StandardCharsets.UTF_8)
                .contains("cannot be billed");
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
