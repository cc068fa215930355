package io.sluice.engines;

import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The input topic of a counting engine. The lines of a word share a partition, and so keep their order. */
final class WordInput implements Closeable {
    private final KafkaProducer<String, String> producer;

    WordInput(EngineTopics sluice) throws Exception {
        sluice.create(WordRounds.INPUT, 3, Map.of());
        producer = sluice.producer(Map.of());
    }

    /** Returns when all lines are confirmed. */
    void write(List<String> lines) throws Exception {
        var confirms = lines.stream()
                .map(line -> producer.send(new ProducerRecord<>(WordRounds.INPUT, line.split(" ")[0], line)))
                .toList();
        for (var confirm : confirms) {
            confirm.get();
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
