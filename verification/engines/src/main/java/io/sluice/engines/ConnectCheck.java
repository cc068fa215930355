package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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
    private final EngineNode node;
    private final EngineTopics sluice;
    private final JsonEndpoint rest = new JsonEndpoint(EngineRig.freePort(), Map.of());
    private final List<String> written = new ArrayList<>();

    ConnectCheck(EngineRig rig, EngineNode node, EngineTopics sluice) throws IOException {
        this.rig = rig;
        this.node = node;
        this.sluice = sluice;
    }

    void run() throws Exception {
        appendLines();
        startWorker("worker-1", Map.of());
        rig.await("the worker is healthy", this::isHealthy);
        rest.put("/connectors/in/config", SOURCE);
        rest.put("/connectors/out/config", SINK);
        rig.await("source and sink have committed", this::hasCommitted);

        appendAndAwaitFirst();
        rig.say("killing the worker");
        rig.kill("worker-1");
        // The sink may have been killed within a line.
        Files.writeString(rig.file("out.txt"), "\n", StandardOpenOption.APPEND);
        refuseExactlyOnce();
        startWorker("worker-2", Map.of());
        rig.await("a new worker has taken over (the old session lasts 45 s)", this::hasCopied);

        appendAndAwaitFirst();
        node.crashAndRestart();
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

    private void refuseExactlyOnce() throws Exception {
        startWorker(
                "exactly-once",
                Map.of(
                        "exactly.once.source.support",
                        "enabled",
                        "group.id",
                        "once",
                        "config.storage.topic",
                        "once-configs",
                        "offset.storage.topic",
                        "once-offsets",
                        "status.storage.topic",
                        "once-status"));
        rig.awaitRefusal("exactly-once");
        require(sluice.writtenCount("once-configs") == 0, "the refused worker wrote records");
    }

    private void startWorker(String name, Map<String, String> more) throws IOException {
        Properties settings = node.settings("client", "worker");
        settings.put("listeners", rest.url());
        // The default scans all classes of all jars, which is slow.
        settings.put("plugin.discovery", "service_load");
        settings.putAll(more);
        rig.java(name, "kafka", "org.apache.kafka.connect.cli.ConnectDistributed", rig.store(name, settings));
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
                && sourcePosition() == Files.size(rig.file("in.txt"))
                // The source may have written more since the first look.
                && sluice.caughtUp("connect-out", "lines");
    }

    private long sourcePosition() throws IOException, InterruptedException {
        return rest.get("/connectors/in/offsets").findPath("position").asLong();
    }

    private boolean isHealthy() throws InterruptedException {
        try {
            return rest.get("/health").path("status").asText().equals("healthy");
        } catch (IOException stillStarting) {
            return false;
        }
    }
}
