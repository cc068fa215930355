package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The input and the expected result of the Streams application and the Flink job.
 *
 * <p>A round has one record "WORD ROUND" for each word. The aggregate of a word has one bit for each round. So a repeat
 * does not change it, and cannot hide a loss as it could in a count.
 */
final class WordRounds {
    static final String INPUT = "words";
    static final String OUTPUT = "aggregates";
    static final int WORD_COUNT = 2000;

    private final EngineTopics sluice;
    private int roundCount;

    WordRounds(EngineTopics sluice) throws Exception {
        this.sluice = sluice;
        sluice.create(INPUT, 4, Map.of());
        sluice.create(OUTPUT, 4, Map.of());
    }

    void write(int count) throws Exception {
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int round = roundCount; round < roundCount + count; round++) {
            for (int word = 0; word < WORD_COUNT; word++) {
                String line = "w" + word + " " + round;
                records.add(new ProducerRecord<>(INPUT, line, line));
            }
        }
        sluice.write(records);
        roundCount += count;
    }

    int recordCount() {
        return roundCount * WORD_COUNT;
    }

    /** The key of a result begins with its word, and the value is the aggregate. */
    void requireComplete(List<ConsumerRecord<String, String>> results) {
        String allRounds = Long.toString((1L << roundCount) - 1);
        long complete = results.stream()
                .filter(result -> result.value().equals(allRounds))
                .map(result -> result.key().split(" ")[0])
                .distinct()
                .count();
        require(complete == WORD_COUNT, "only " + complete + " of " + WORD_COUNT + " aggregates are complete");
    }
}
