package io.sluice.benchmark.isolation;

import io.sluice.benchmark.isolation.attack.AttackKind;
import io.sluice.benchmark.isolation.attack.Order;
import io.sluice.benchmark.measure.Options;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Measures the victim alone, beside each attack, beside all of them, and alone again. */
public final class IsolationRun {
    private static final String VICTIM = "victim";
    private static final Victim.Load LOAD = new Victim.Load(500, 256);
    private static final int WARMUP_FACTOR = 4;
    private static final int HOSTILE_TENANTS = 4;
    private static final int PREPARATION_S = 120;
    /** Backlogs are filled for several times as long as they must last. */
    private static final int PREPARATION_PER_SECOND = 10;

    private static final int RISE_MS = 1_000;
    private static final int LONGEST_RISE_MS = 20_000;
    /** How long late messages are waited for. */
    static final int LATE_MS = 10_000;

    private static final long CALM_NS = 10_000_000;
    private static final int CALM_FACTOR = 5;
    private static final int OFTEN = 10;
    private static final int LOST_PATIENCE_MS = 60_000;

    private final IsolationOptions options;
    private final Consumer<String> progress;
    private final OneCore core;
    private final Refusals refusals = new Refusals();
    private final List<Row> rows = new ArrayList<>();

    /** @param progress told of each step, for people */
    public IsolationRun(IsolationOptions options, Consumer<String> progress) throws InterruptedException {
        this.options = options;
        this.progress = progress;
        this.core = OneCore.find();
    }

    /** Measures everything; leaves no process and no data behind. */
    public IsolationReport run() throws IOException, InterruptedException {
        progress.accept("starting " + options.nodes() + (options.nodes() == 1 ? " node" : " nodes"));
        try (Ground ground = Ground.start(options, core.nodePrefix())) {
            warmUp(ground);
            String key = ground.onboard(VICTIM, "standard", Victim.GROUP, List.of(Victim.QUEUE));
            try (Bystanders bystanders = new Bystanders(ground.tcp(), VICTIM, key, LOAD, refusals)) {
                measure(ground, bystanders, "nobody", List.of());
                for (List<AttackKind> attacks : options.rounds()) {
                    String name = attacks.size() == 1 ? attacks.get(0).label() : "all of them";
                    measure(ground, bystanders, name, attacks);
                }
                measure(ground, bystanders, "nobody, afterwards", List.of());
                return report(bystanders.victim());
            }
        }
    }

    /** Lets the compilers of all JVMs do their work before anything counts. */
    private void warmUp(Ground ground) throws IOException, InterruptedException {
        String tenant = "warmup";
        String key = ground.onboard(tenant, "unlimited", Victim.GROUP, List.of(Victim.QUEUE));
        Victim.Load load = new Victim.Load(LOAD.perSecond() * WARMUP_FACTOR, LOAD.bytes());
        try (Bystanders warming = new Bystanders(ground.tcp(), tenant, key, load, new Refusals())) {
            Bystanders.Figures unused = warming.measure(options.warmupSeconds() * 1_000L, ground::serves, LATE_MS);
        }
    }

    private void measure(Ground ground, Bystanders bystanders, String name, List<AttackKind> attacks)
            throws IOException, InterruptedException {
        long ms = options.seconds() * 1_000L;
        String got = "";
        Bystanders.Figures figures;
        if (attacks.isEmpty()) {
            figures = bystanders.measure(ms, ground::serves, LATE_MS);
        } else {
            try (AttackerProcess attackers = attack(ground, name, attacks)) {
                awaitRise(ground, attackers);
                JsonObject before = attackers.tally();
                long startNs = System.nanoTime();
                figures = bystanders.measure(ms, ground::serves, LATE_MS);
                got = got(before, attackers.tally(), (System.nanoTime() - startNs) / 1e9);
            }
        }
        List<String> ended = ground.clear(VICTIM);
        awaitCalm(ground, bystanders);
        Row row = new Row(name, figures, got, refusals.take(), ended);
        rows.add(row);
        progress.accept(row.line(rows.get(0)));
        row.reasons().forEach(reason -> progress.accept("  " + reason));
    }

    /** Starts the attackers and waits until they are prepared, or a node has ended of it. */
    private AttackerProcess attack(Ground ground, String name, List<AttackKind> attacks)
            throws IOException, InterruptedException {
        progress.accept(name + ": preparing");
        List<String> labels = attacks.stream().map(AttackKind::label).toList();
        Order order = new Order(
                labels,
                ground.tcp(),
                ground.http(),
                ground.adapters(),
                ground.adminToken(),
                VICTIM,
                ground.hostile(HOSTILE_TENANTS, labels),
                options.seconds());
        AttackerProcess attackers = new AttackerProcess(order, core, ground.attackerLog());
        long mostS = PREPARATION_S + (long) PREPARATION_PER_SECOND * options.seconds();
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(mostS);
        while (!attackers.awaitReady(100) && ground.serves()) {
            if (System.nanoTime() > deadlineNs) {
                attackers.close();
                throw new IOException("the attacks were not prepared after " + mostS + " s: is the machine busy?");
            }
        }
        if (!attackers.alive()) {
            throw new IOException("the attackers' JVM ended; see " + ground.attackerLog());
        }
        progress.accept(name + ": measuring for " + options.seconds() + " s");
        return attackers;
    }

    /** On a busy machine the attackers need seconds to log in. A measurement before that would show no attack. */
    private static void awaitRise(Ground ground, AttackerProcess attackers) throws InterruptedException {
        int waitedMs = 0;
        do {
            Thread.sleep(RISE_MS);
            waitedMs += RISE_MS;
        } while (!attackers.gotThrough() && ground.serves() && waitedMs < LONGEST_RISE_MS);
    }

    /** Often done: how often a second. Else: how often in all. */
    private static String got(JsonObject before, JsonObject after, double seconds) {
        return after.fieldNames().stream()
                .map(what -> {
                    long count = after.getLong(what) - before.getLong(what, 0L);
                    return count < OFTEN * seconds
                            ? what + " " + count
                            : String.format(Locale.ROOT, "%s %,.0f/s", what, count / seconds);
                })
                .collect(Collectors.joining(", "));
    }

    /**
     * Until the victim notices nothing any more, so that no attack is blamed for the one before; for as long as an
     * attack at most.
     */
    private void awaitCalm(Ground ground, Bystanders bystanders) throws InterruptedException {
        for (int second = 0; second < options.seconds(); second++) {
            Bystanders.Figures figures = bystanders.measure(1_000, ground::serves, 1_000);
            long usual = Math.max(CALM_NS, CALM_FACTOR * figures.echoed().getValueAtPercentile(99));
            if (figures.delivered().getValueAtPercentile(99) < usual) {
                return;
            }
        }
        progress.accept("  the victim is still slow " + options.seconds() + " s after the attack");
    }

    private IsolationReport report(Victim victim) throws InterruptedException {
        long lost = victim.lost(LOST_PATIENCE_MS);
        List<String> lines = new ArrayList<>();
        lines.add(LocalDate.now(ZoneOffset.UTC) + ", " + Options.machine() + "; nodes: " + options.nodes()
                + ", each with a heap of " + options.server().heap() + "; each measured for " + options.seconds()
                + " s; " + core.told() + ".");
        lines.add("");
        lines.addAll(Row.HEAD);
        rows.forEach(row -> lines.add(row.line(rows.get(0))));
        lines.add("");
        lines.add("Messages of the victim: lost " + lost + ", " + victim.oddities() + ".");
        return new IsolationReport(lines, lost == 0 && rows.stream().allMatch(Row::harmless));
    }
}
