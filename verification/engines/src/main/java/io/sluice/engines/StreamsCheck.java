package io.sluice.engines;

import java.io.IOException;
import java.util.Properties;
import org.apache.kafka.clients.admin.OffsetSpec;

/** A Streams application crashes, and restores its store from a compacted changelog. Then the node crashes. */
final class StreamsCheck {
    private static final String GROUP = "tally";
    private static final String REPARTITION = "tally-words-repartition";
    private static final String CHANGELOG = "tally-rounds-changelog";

    private final EngineRig rig;
    private final EngineCluster cluster;
    private final EngineTopics sluice;

    StreamsCheck(EngineRig rig, EngineCluster cluster, EngineTopics sluice) {
        this.rig = rig;
        this.cluster = cluster;
        this.sluice = sluice;
    }

    void run() throws Exception {
        WordRounds words = new WordRounds(sluice);
        start("streams-1");
        for (int step = 0; step < 4; step++) {
            words.write(2);
            rig.await(words.recordCount() + " records are committed", this::hasCommitted);
        }
        rig.await(
                "the repartition topic is trimmed",
                () -> !sluice.offsets(REPARTITION, OffsetSpec.earliest()).containsValue(0L));
        // From here on, only the changelog has the first rounds.
        sluice.deleteRecords(WordRounds.INPUT);

        words.write(4);
        rig.say("killing the application");
        rig.kill("streams-1");
        rig.await("the changelog is compacted", () -> sluice.read(CHANGELOG).size() < sluice.writtenCount(CHANGELOG));
        words.write(1);
        start("streams-2");
        rig.await("an instance without state has taken over (the old session lasts 45 s)", this::hasCommitted);

        words.write(4);
        cluster.crashAndRestart();
        words.write(1);
        rig.await(words.recordCount() + " records are committed", this::hasCommitted);
        words.requireComplete(sluice.read(WordRounds.OUTPUT));
        rig.say("all " + WordRounds.WORD_COUNT + " aggregates are complete");
    }

    private boolean hasCommitted() throws Exception {
        return sluice.caughtUp(GROUP, WordRounds.INPUT) && sluice.caughtUp(GROUP, REPARTITION);
    }

    private void start(String name) throws IOException {
        Properties settings = cluster.settings("client", "streams");
        settings.put("state.dir", rig.file(name).toString());
        rig.java(name, "kafka", StreamsTally.class.getName(), rig.store(name, settings));
    }
}
