package io.sluice.engines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/** Runs a Flink job with exactly-once sinks. Each worker is a whole local cluster, and restores the last checkpoint. */
final class FlinkOnce implements OnceEngine {
    private final EngineRig rig;
    private final EngineCluster cluster;
    private final EngineTopics sluice;
    private final WordInput input;

    FlinkOnce(EngineRig rig, EngineCluster cluster, EngineTopics sluice) throws Exception {
        this.rig = rig;
        this.cluster = cluster;
        this.sluice = sluice;
        this.input = new WordInput(sluice);
    }

    @Override
    public void startWorker(String name, int number) throws IOException {
        Path checkpoints = Files.createDirectories(rig.file("checkpoints"));
        Properties flink = new Properties();
        flink.put("execution.checkpointing.dir", checkpoints.toUri().toString());
        flink.put("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
        if (number > 1) {
            flink.put(
                    "execution.state-recovery.path", newest(checkpoints).toUri().toString());
        }
        rig.java(
                name,
                "flink",
                "io.sluice.engines.flink.FlinkCount",
                rig.store("client", cluster.settings("client")),
                rig.store("sink", cluster.settings("client", "sink-once")),
                rig.store(name, flink));
    }

    /** A complete checkpoint has the file {@code JOB/chk-NUMBER/_metadata}. The numbers continue across jobs. */
    private static Path newest(Path checkpoints) throws IOException {
        try (Stream<Path> files = Files.walk(checkpoints)) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .map(Path::getParent)
                    .max(Comparator.comparingLong(folder ->
                            Long.parseLong(folder.getFileName().toString().replace("chk-", ""))))
                    .orElseThrow();
        }
    }

    @Override
    public void feed(List<String> lines) throws Exception {
        input.write(lines);
    }

    @Override
    public boolean hasCommitted() throws Exception {
        return sluice.caughtUp("flink", WordRounds.INPUT);
    }

    @Override
    public void close() {
        input.close();
    }
}
