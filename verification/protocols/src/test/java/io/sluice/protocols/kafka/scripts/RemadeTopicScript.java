package io.sluice.protocols.kafka.scripts;

import io.sluice.testsupport.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Java's consumer pauses while the broker restarts, and while its topic is made again and passes its offset. */
final class RemadeTopicScript implements BrokerScript {
    private final ScriptedBroker broker;
    private final TopicPartition partition;
    private final List<String> notes;
    private KafkaConsumer<String, String> consumer;

    RemadeTopicScript(ScriptedBroker broker, String topic, List<String> notes) {
        this.broker = broker;
        this.partition = new TopicPartition(topic, 0);
        this.notes = notes;
    }

    @Override
    public void beforeRestart() throws Exception {
        Properties settings = new Properties();
        settings.putAll(broker.settings());
        settings.setProperty("auto.offset.reset", "earliest");
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(partition));
        fillAndRead("old", 3);
    }

    @Override
    public void afterRestart() throws Exception {
        broker.delete(partition.topic());
        fillAndRead("longer", 5);
    }

    private void fillAndRead(String text, int count) throws Exception {
        broker.make(partition.topic(), 1);
        try (var producer = new KafkaProducer<>(broker.settings(), new StringSerializer(), new StringSerializer())) {
            for (int i = 1; i <= count; i++) {
                producer.send(new ProducerRecord<>(partition.topic(), text + i)).get();
            }
        }
        Eventually.gets(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(each -> notes.add(each.value()));
            return notes.contains(text + count);
        });
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close();
        }
    }
}
