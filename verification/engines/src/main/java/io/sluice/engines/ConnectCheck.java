package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** A distributed worker copies a file through a topic, across its own crash and one of the node. */
final class ConnectCheck {
    private static final int STEP_LINE_COUNT = 20_000;
    private static final String SOURCE = """
        {"connector.class": "FileStreamSource", "file": "in.txt", "topic": "lines"}
        """;
    private static final String SINK = """
        {"connector.class": "FileStreamSink", "file": "out.txt", "topics": "lines"}
        """;

    private final EngineRig rig;
    private final EngineCluster cluster;
    private final EngineTopics sluice;
    private final ConnectWorker worker;
    private final List<String> written = new ArrayList<>();

    ConnectCheck(EngineRig rig, EngineCluster cluster, EngineTopics sluice) throws IOException {
        this.rig = rig;
        this.cluster = cluster;
        this.sluice = sluice;
        this.worker = new ConnectWorker(rig, cluster.settings("client", "worker"));
    }

    void run() throws Exception {
        appendLines();
        worker.start("worker-1");
        worker.putConnector("in", SOURCE);
        worker.putConnector("out", SINK);
        rig.await("source and sink have committed", this::hasCommitted);

        appendAndAwaitFirst();
        rig.say("killing the worker");
        rig.kill("worker-1");
        // The sink may have been killed within a line.
        Files.writeString(rig.file("out.txt"), "\n", StandardOpenOption.APPEND);
        worker.start("worker-2");
        rig.await("a new worker has taken over (the old session lasts 45 s)", this::hasCopied);

        appendAndAwaitFirst();
        cluster.crashAndRestart();
        rig.await("the last line has arrived", this::hasCopied);
        rig.await("source and sink have committed", this::hasCommitted);
        compareFiles();
    }

    private void compareFiles() throws IOException {
        List<String> copied = copied();
        require(copied.stream().distinct().toList().equals(written), "out.txt lacks lines, or has them out of order");
        Set<String> committed = new HashSet<>(written.subList(0, STEP_LINE_COUNT));
        require(
                copied.stream().filter(committed::contains).count() == STEP_LINE_COUNT,
                "committed lines were repeated");
        rig.say(written.size() + " lines arrived in order, with " + (copied.size() - written.size()) + " repeats");
    }

    private void appendAndAwaitFirst() throws Exception {
        long before = sluice.writtenCount("lines");
        appendLines();
        rig.await("further lines are under way", () -> sluice.writtenCount("lines") > before);
    }

    private void appendLines() throws IOException {
        List<String> lines = IntStream.range(written.size(), written.size() + STEP_LINE_COUNT)
                .mapToObj(number -> "line " + number + ".")
                .toList();
        Files.write(rig.file("in.txt"), lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        written.addAll(lines);
    }

    private List<String> copied() throws IOException {
        return Files.readAllLines(rig.file("out.txt")).stream()
                .filter(line -> line.endsWith("."))
                .toList();
    }

    private boolean hasCopied() throws IOException {
        return copied().contains(written.get(written.size() - 1));
    }

    private boolean hasCommitted() throws Exception {
        return sluice.caughtUp("connect-out", "lines")
                && worker.filePosition("in") == Files.size(rig.file("in.txt"))
                // The source may have written more since the first look.
                && sluice.caughtUp("connect-out", "lines");
    }
}
