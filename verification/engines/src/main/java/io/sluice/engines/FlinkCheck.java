package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A Flink job fails, and continues from its checkpoint. Then the node crashes. */
final class FlinkCheck {
    private static final int STEP_ROUND_COUNT = 5;
    private static final String FAILING_RECORD = "w1000 7";

    private final EngineRig rig;
    private final EngineCluster cluster;
    private final EngineTopics sluice;

    FlinkCheck(EngineRig rig, EngineCluster cluster, EngineTopics sluice) {
        this.rig = rig;
        this.cluster = cluster;
        this.sluice = sluice;
    }

    void run() throws Exception {
        WordRounds words = new WordRounds(sluice);
        words.write(STEP_ROUND_COUNT);
        String client = rig.store("client", cluster.settings("client"));
        rig.java("job", "flink", "io.sluice.engines.flink.FlinkTally", client, FAILING_RECORD);
        rig.await("a checkpoint covers the input", this::hasCommitted);
        words.write(STEP_ROUND_COUNT);
        rig.await("the job has failed", () -> rig.logged("job", "planned failure at " + FAILING_RECORD));
        rig.await("it has caught up from its checkpoint", this::hasCommitted);

        words.write(STEP_ROUND_COUNT);
        cluster.crashAndRestart();
        words.write(1);
        rig.await("a checkpoint covers the input", this::hasCommitted);

        var results = sluice.read(WordRounds.OUTPUT);
        words.requireComplete(results);
        long distinctCount =
                results.stream().map(ConsumerRecord::key).distinct().count();
        require(
                distinctCount == words.recordCount(),
                distinctCount + " of " + words.recordCount() + " records arrived");
        long earlyCount = results.stream()
                .filter(result -> Integer.parseInt(result.key().split(" ")[1]) < STEP_ROUND_COUNT)
                .count();
        require(earlyCount == STEP_ROUND_COUNT * WordRounds.WORD_COUNT, "checkpointed records were repeated");
        rig.say(distinctCount + " records arrived, with " + (results.size() - distinctCount) + " repeats");
    }

    /** The source commits its offsets when a checkpoint is complete. */
    private boolean hasCommitted() throws Exception {
        return sluice.caughtUp("flink", WordRounds.INPUT);
    }
}
