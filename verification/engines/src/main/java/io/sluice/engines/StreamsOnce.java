package io.sluice.engines;

import java.io.IOException;
import java.util.List;
import java.util.Properties;

/** Runs {@link StreamsCount} with {@code exactly_once_v2}. */
final class StreamsOnce implements OnceEngine {
    private final EngineRig rig;
    private final EngineCluster cluster;
    private final EngineTopics sluice;
    private final WordInput input;

    StreamsOnce(EngineRig rig, EngineCluster cluster, EngineTopics sluice) throws Exception {
        this.rig = rig;
        this.cluster = cluster;
        this.sluice = sluice;
        this.input = new WordInput(sluice);
    }

    @Override
    public void startWorker(String name, int number) throws IOException {
        Properties settings = cluster.settings("client", "streams", "streams-once");
        // The folder determines the transactional id. A worker in the same folder fences its predecessor.
        // A worker in a new folder must wait until its predecessor's transaction times out.
        settings.put("state.dir", rig.file("state-" + number / 2).toString());
        rig.java(name, "kafka", StreamsCount.class.getName(), rig.store(name, settings));
    }

    @Override
    public void feed(List<String> lines) throws Exception {
        input.write(lines);
    }

    @Override
    public boolean hasCommitted() throws Exception {
        return sluice.caughtUp("tally", WordRounds.INPUT) && sluice.caughtUp("tally", "tally-words-repartition");
    }

    @Override
    public void close() {
        input.close();
    }
}
