package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.local.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A cluster in JVMs of its own, clients that publish and consume through all nodes, and faults, one after the other; at
 * the end everything is healed and drained, and the history judged. To be run once.
 */
public final class ChaosRun {
    private static final int LONGEST_FAULT_MS = 25_000;
    private static final int COMPANION_PERCENT = 35;
    /** Pause before the first fault of a timed run, while all JVMs compile. Times count from that fault on. */
    private static final int WARMUP_MS = 15_000;
    /** Only for an untimed run with each fault once. */
    private static final int WAIT_SLOWDOWN = 10;

    private final ChaosOptions options;
    private final Consumer<String> progress;
    private final long startNs = System.nanoTime();
    private final List<Incident> incidents = new ArrayList<>();
    private final SplittableRandom random;

    public ChaosRun(ChaosOptions options, Consumer<String> progress) {
        this.options = options;
        this.progress = progress;
        this.random = new SplittableRandom(options.seed());
    }

    /** @throws IOException when the cluster can't be started, or a file not be written */
    public ChaosReport run() throws IOException, InterruptedException {
        delete(options.folder());
        Files.createDirectories(options.folder());
        ChaosReport report;
        try (Journal journal = new Journal(options.folder().resolve("journal"));
                ChaosCluster ground = ChaosCluster.prepare(options, progress)) {
            Patience patience = new Patience(this::nowUs, ChaosFault.UNBOUNDED_US);
            Judge judge = new Judge(journal, this::nowUs, patience);
            TrafficPace pace = new TrafficPace(options.runMs() == 0 && !options.timed() ? WAIT_SLOWDOWN : 1);
            Stage stage = new Stage(ground.cluster(), Observations.of(judge, patience, this::nowUs), pace);
            Admin admin = new Admin(ground.cluster());
            admin.encrypt(true);
            try (Workload workload = new Workload(stage, admin, random.split());
                    RequestTraffic requests = new RequestTraffic(stage, admin)) {
                pace.easeDuring(() -> workload.begin(options.perSecond(), options.load()));
                suffer(ground, stage, admin, workload);
                progress.accept("healed; draining");
                workload.drain();
                requests.judgeEnd();
            }
            ground.stop();
            NodeLogs logs = new NodeLogs(ground.logs());
            report = conclude(options, stage.watch(), incidents, logs);
            if (report.passed()) {
                logs.keepIn(options.folder().resolveSibling("logs-" + options.seed()));
            } else {
                ground.keep();
            }
        }
        if (report.passed()) {
            delete(options.folder());
        }
        return report;
    }

    /** To be called when the nodes are stopped. */
    static ChaosReport conclude(ChaosOptions options, Observations watch, List<Incident> incidents, NodeLogs logs)
            throws IOException {
        for (String errors : logs.errors()) {
            watch.judge().violation(Kind.ERRORS, errors);
        }
        return Findings.report(options, watch, incidents);
    }

    private long nowUs() {
        return (System.nanoTime() - startNs) / 1_000;
    }

    private void suffer(ChaosCluster ground, Stage stage, Admin admin, Workload workload)
            throws IOException, InterruptedException {
        boolean once = options.runMs() == 0;
        Faults faults = new Faults(ground, admin, stage, random.split(), once ? 0 : LONGEST_FAULT_MS);
        Faults companions = new Faults(ground, admin, stage, random.split(), 0);
        Deque<ChaosFault> next = new ArrayDeque<>(once ? ground.possible() : shuffled(ground.possible()));
        Trial.Striker striker = fault -> {
            String target = once && next.isEmpty() ? faults.strikeLast(fault) : faults.strike(fault);
            stage.pace().easeSoon();
            admin.awaitReady();
            return target;
        };
        Trial trial = new Trial(stage.watch(), striker, workload.producers(), options.timed(), this::nowUs);
        long endNs = startNs + TimeUnit.MILLISECONDS.toNanos(options.runMs());
        boolean healthy = trial.awaitRecovery(0) && trial.awaitAllTraffic("before the first fault");
        judgeEncryption(stage);
        Thread.sleep(options.timed() ? WARMUP_MS : 0);
        while (healthy && !next.isEmpty() && (once || System.nanoTime() < endNs)) {
            ChaosFault fault = next.remove();
            Incident incident = trial.run(fault, companion(companions, fault));
            stage.pace().resume();
            incidents.add(incident);
            Judge judge = stage.judge();
            progress.accept(incident + (judge.isClean() ? "" : "; VIOLATIONS " + Findings.counts(judge)));
            healthy = incident.recovered();
            if (next.isEmpty() && !once) {
                next.addAll(shuffled(ground.possible()));
            }
            if (healthy) {
                workload.goHome(random);
            }
            Thread.sleep(once ? 500 : random.nextInt(2_000, 6_000));
        }
        if (healthy) {
            trial.awaitAllTraffic("after the last fault");
        }
    }

    /** Call it before a fault can switch encryption off. */
    private static void judgeEncryption(Stage stage) throws IOException {
        for (LocalNode node : stage.cluster().nodes()) {
            for (Path file : ReadableBodies.filesIn(node.data())) {
                stage.judge().violation(Kind.BROKEN, "encryption is on, but a body is readable in " + file);
            }
        }
    }

    private List<ChaosFault> shuffled(List<ChaosFault> faults) {
        List<ChaosFault> left = new ArrayList<>(faults);
        List<ChaosFault> drawn = new ArrayList<>();
        while (!left.isEmpty()) {
            drawn.add(left.remove(random.nextInt(left.size())));
        }
        return drawn;
    }

    /** Perhaps something mild at the same time. */
    private Thread companion(Faults companions, ChaosFault main) {
        boolean comes = options.runMs() > 0 && random.nextInt(100) < COMPANION_PERCENT;
        ChaosFault fault = ChaosFault.companions()
                .get(random.nextInt(ChaosFault.companions().size()));
        int delayMs = random.nextInt(5_000);
        return new Thread(
                () -> {
                    // A group cannot leave the dedicated shard of its tenant.
                    boolean placed = main == ChaosFault.PLACE_TENANT && fault == ChaosFault.MOVE_GROUP;
                    // The slower of two growths would try to lower the count.
                    boolean growsTwice = main == ChaosFault.ADD_PARTITION && fault == main;
                    if (comes && !placed && !growsTwice) {
                        accompany(companions, fault, delayMs);
                    }
                },
                "chaos-companion");
    }

    private void accompany(Faults companions, ChaosFault fault, int delayMs) {
        try {
            Thread.sleep(delayMs);
            progress.accept("           with " + fault.label() + " " + companions.strike(fault));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            // A cluster that another fault holds down may refuse a change.
            progress.accept("           with " + fault.label() + ", refused: " + e.getMessage());
        }
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
