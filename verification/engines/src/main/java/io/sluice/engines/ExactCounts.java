package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Judges the records "WORD ROUND COUNT" of one reader. Rounds begin at 1, so each count must equal its round. */
final class ExactCounts {
    private final Set<String> seen = new HashSet<>();
    private final Map<String, Integer> lastRounds = new HashMap<>();

    void add(ConsumerRecord<String, String> result) {
        String[] fields = result.value().split(" ");
        String named = "'" + result.value() + "' at offset " + result.offset() + " of partition " + result.partition();
        require(fields[1].equals(fields[2]), named + " has a wrong count");
        require(seen.add(result.value()), named + " is a duplicate");
        int round = Integer.parseInt(fields[1]);
        Integer last = lastRounds.put(fields[0] + " " + result.partition(), round);
        require(last == null || last < round, named + " follows round " + last);
    }

    int recordCount() {
        return seen.size();
    }
}
