package io.sluice.engines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Runs an exactly-once source of Kafka Connect. It only copies a file, so that file already has the counts. */
final class ConnectOnce implements OnceEngine {
    /** By default each poll is a transaction, which is too short for a kill to hit. */
    private static final String SOURCE = """
        {"connector.class": "FileStreamSource", "file": "in.txt", "topic": "counts",
         "exactly.once.support": "required",
         "transaction.boundary": "interval", "transaction.boundary.interval.ms": "2000"}
        """;

    private final ConnectWorker worker;
    private final Path input;

    ConnectOnce(EngineRig rig, EngineCluster cluster) throws IOException {
        this.worker = new ConnectWorker(rig, cluster.settings("client", "worker", "worker-once"));
        this.input = Files.createFile(rig.file("in.txt"));
    }

    @Override
    public void startWorker(String name, int number) throws Exception {
        worker.start(name);
        if (number == 1) {
            worker.putConnector("in", SOURCE);
        }
    }

    @Override
    public void feed(List<String> lines) throws IOException {
        Files.write(
                input,
                lines.stream().map(line -> line + " " + line.split(" ")[1]).toList(),
                StandardOpenOption.APPEND);
    }

    @Override
    public boolean hasCommitted() throws Exception {
        return worker.filePosition("in") == Files.size(input);
    }

    @Override
    public void close() {}
}
