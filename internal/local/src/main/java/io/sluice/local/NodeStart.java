package io.sluice.local;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A node between its launch and its ready line. Every start of local nodes goes through {@link #all}.
 *
 * <p>A node makes progress if it logs something new or uses the CPU. A node that only waits does neither: it repeats
 * its warnings, and is almost idle. <em>Confined to:</em> the thread that starts the nodes.
 */
final class NodeStart {
    /** Use of the CPU alone extends a start to so many times its patience, since a node may loop for ever. */
    private static final int MAX_SILENT_PATIENCES = 5;
    /** A node logs this while a step of its start advances. Such a line is new even if only its numbers differ. */
    private static final String WORKING = "still working";
    /** A longer time between two polls means that this process was frozen, and probably the nodes too. */
    private static final long MAX_POLL_NS = TimeUnit.SECONDS.toNanos(1);
    /** CPU time counts as progress from this fraction of the patience on. */
    private static final int CPU_DIVISOR = 20;

    private static final String PORT_TAKEN = "already in use";
    private static final Duration REPORT_EVERY = Duration.ofSeconds(5);
    private static final long POLL_MS = 100;
    private static final int TAIL_BYTES = 4_000;

    private final LocalNodeSpec spec;
    private final Path logFile;
    /** Earlier starts have written up to here. */
    private final long logStartBytes;

    private final Process process;
    private final Thread reaper;
    private final CompletableFuture<JsonObject> ready = new CompletableFuture<>();
    private final CountDownLatch answered = new CountDownLatch(1);
    /** Lines of the log without their numbers. */
    private final Set<String> logged = new HashSet<>();

    private Duration cpuAtProgress = Duration.ZERO;

    private NodeStart(LocalNodeSpec spec, NodeLauncher launcher) throws IOException {
        SecretFile.createDirectories(spec.data());
        this.spec = spec;
        logFile = spec.data().resolveSibling(spec.data().getFileName() + ".log");
        logStartBytes = logFile.toFile().length();
        process = launcher.launch(spec, logFile);
        reaper = LocalNode.reaper(process);
        Thread reader = new Thread(this::readOutput, "sluice-local-node-output");
        reader.setDaemon(true);
        reader.start();
    }

    /**
     * Starts the nodes at once, and waits until each serves. They wait for each other, so progress of one counts for
     * all.
     *
     * @throws IOException if one ends, or none makes progress for {@code patience}; then none is left running. The
     *     first line names the nodes and their logs, and the ends of those logs follow
     */
    static List<LocalNode> all(List<LocalNodeSpec> specs, Duration patience, NodeLauncher launcher) throws IOException {
        List<NodeStart> starts = new ArrayList<>();
        boolean serving = false;
        try {
            for (LocalNodeSpec spec : specs) {
                starts.add(new NodeStart(spec, launcher));
            }
            await(starts, patience, launcher);
            serving = true;
            return starts.stream().map(NodeStart::node).toList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + names(starts), e);
        } finally {
            if (!serving) {
                starts.forEach(start -> LocalNode.kill(start.process, start.reaper));
            }
        }
    }

    /** Returns whether a failure of {@link #all} means that a node could not bind a port. */
    static boolean foundPortTaken(IOException failure) {
        return String.valueOf(failure.getMessage()).lines().limit(1).anyMatch(line -> line.contains(PORT_TAKEN));
    }

    private static void await(List<NodeStart> starts, Duration patience, NodeLauncher launcher)
            throws IOException, InterruptedException {
        long polledNs = System.nanoTime();
        Duration now = Duration.ZERO;
        Duration logged = Duration.ZERO;
        Duration progressed = Duration.ZERO;
        Duration reported = Duration.ZERO;
        for (List<NodeStart> waiting = waiting(starts); !waiting.isEmpty(); waiting = waiting(starts)) {
            long passedNs = System.nanoTime() - polledNs;
            polledNs += passedNs;
            now = now.plusNanos(Math.min(passedNs, MAX_POLL_NS));
            for (NodeStart start : waiting) {
                boolean news = start.hasLoggedNews();
                logged = news ? now : logged;
                progressed = start.hasProgressed(news, patience) ? now : progressed;
            }
            boolean stalled = now.minus(progressed).compareTo(patience) > 0;
            if (stalled || now.minus(logged).compareTo(patience.multipliedBy(MAX_SILENT_PATIENCES)) > 0) {
                throw failure(
                        waiting,
                        "gave up on " + names(waiting) + " after " + now.toSeconds() + " s"
                                + (stalled ? ", the last " + patience.toSeconds() + " s without progress" : "")
                                + ": if the machine is busy, try again");
            }
            if (now.minus(reported).compareTo(REPORT_EVERY) >= 0) {
                reported = now;
                launcher.report("waiting for " + names(waiting) + ": " + now.toSeconds() + " s, last progress "
                        + now.minus(progressed).toSeconds() + " s ago");
            }
            waiting.get(0).answered.await(POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns the nodes that are not ready yet. Fails if a node has ended, since the others may wait for it. */
    private static List<NodeStart> waiting(List<NodeStart> starts) throws IOException {
        List<NodeStart> waiting =
                starts.stream().filter(start -> !start.ready.isDone()).toList();
        for (NodeStart start : starts) {
            boolean early = start.ready.isCompletedExceptionally();
            if (early || (!waiting.isEmpty() && !waiting.contains(start) && !start.process.isAlive())) {
                String reason = start.logTail().stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                        .reduce("it logged nothing", (earlier, later) -> later.strip());
                String when = early ? " ended before it was ready: " : " ended while others were starting: ";
                throw failure(List.of(start), start.name() + when + reason);
            }
        }
        return waiting;
    }

    private boolean hasLoggedNews() throws IOException {
        return logged.addAll(logTail().stream()
                .map(line -> line.contains(WORKING) ? line : line.replaceAll("\\d+", ""))
                .toList());
    }

    private boolean hasProgressed(boolean news, Duration patience) {
        Duration cpu = cpu();
        if (!news && cpu.minus(cpuAtProgress).compareTo(patience.dividedBy(CPU_DIVISOR)) < 0) {
            return false;
        }
        cpuAtProgress = cpu;
        return true;
    }

    private Duration cpu() {
        try {
            return process.info().totalCpuDuration().orElse(Duration.ZERO);
        } catch (UnsupportedOperationException e) {
            // A launcher may run the node in this JVM.
            return Duration.ZERO;
        }
    }

    /** The last lines that this start has logged. */
    private List<String> logTail() throws IOException {
        long sizeBytes = logFile.toFile().length();
        long fromBytes = Math.max(logStartBytes, sizeBytes - TAIL_BYTES);
        if (sizeBytes <= fromBytes) {
            return List.of();
        }
        try (InputStream log = Files.newInputStream(logFile)) {
            log.skipNBytes(fromBytes);
            String text = new String(log.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8);
            return text.lines().skip(fromBytes > logStartBytes ? 1 : 0).toList();
        }
    }

    private static IOException failure(List<NodeStart> starts, String what) throws IOException {
        String logs = starts.stream().map(start -> start.logFile.toString()).collect(Collectors.joining(" and "));
        StringBuilder text = new StringBuilder(what + "; see the log " + logs);
        for (NodeStart start : starts) {
            text.append(starts.size() > 1 ? "\n" + start.name() + ":\n" : "\n")
                    .append(String.join("\n", start.logTail()));
        }
        return new IOException(text.toString());
    }

    private static String names(List<NodeStart> starts) {
        return starts.stream().map(NodeStart::name).collect(Collectors.joining(", "));
    }

    private String name() {
        int flag = spec.flags().lastIndexOf("--node-id");
        return flag < 0 || flag + 1 == spec.flags().size()
                ? "the node"
                : "node " + spec.flags().get(flag + 1);
    }

    private LocalNode node() {
        return new LocalNode(process, reaper, spec.data(), logFile, ready.join());
    }

    private void readOutput() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("ready ")) {
                    ready.complete(new JsonObject(line.substring("ready ".length())));
                    answered.countDown();
                }
            }
            ready.completeExceptionally(new IOException("the node's process ended"));
        } catch (IOException e) {
            ready.completeExceptionally(e);
        }
        answered.countDown();
    }
}
