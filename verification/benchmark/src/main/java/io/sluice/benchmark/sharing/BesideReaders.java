package io.sluice.benchmark.sharing;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.CpuWatch;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * An owner publishes to its stream and consumes it: alone, beside stalled links, and beside links that replay the
 * stream. All tenants are on the plan {@code standard}.
 */
final class BesideReaders implements Measurement {
    private static final String STREAM = "events";
    private static final int READER_COUNT = 50;
    private static final int OWNER_RATE = 500;

    /** The publish rate of the plan, which limits a replay. */
    private static final int REPLAY_RATE = 5_000;

    /** The history outlasts a run by so long, which covers the plan's burst and the start of the links. */
    private static final int SPARE_SECONDS = 15;

    /** A node adds reads by offset to the usage records at this interval. */
    private static final long READS_COUNTED_MS = 5_000;

    private final Server server;
    private final SharingTenant owner;
    private final List<SharingTenant> readers = new ArrayList<>();

    BesideReaders(Server server) throws IOException {
        this.server = server;
        this.owner = SharingTenant.create(server, "owner");
    }

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        int historyCount = REPLAY_RATE * (options.seconds() + SPARE_SECONDS);
        owner.fill(STREAM, historyCount, SharingTenant.SINGLY);
        owner.onStandardPlan();
        for (int i = 0; i < READER_COUNT; i++) {
            SharingTenant reader = SharingTenant.create(server, "reader" + i).onStandardPlan();
            server.define(reader.name(), "full", JsonObject.of("maxMessages", 1));
            server.define(reader.name(), "copy", JsonObject.of("form", "stream", "maxMessages", REPLAY_RATE));
            owner.offer(STREAM, reader, true);
            readers.add(reader);
        }
        try (Pair own = new Pair(server, owner.name(), owner.key(), STREAM, SharingTenant.SIZE_BYTES)) {
            warmup.run(seconds -> besideReplays(own, seconds, new Medians("")));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                measure(own, "alone", options.seconds(), medians);
                besideStalls(own, options.seconds(), medians);
                besideReplays(own, options.seconds(), medians);
            }
            own.check();
            checkUsage(own, historyCount, medians);
        }
    }

    private void besideStalls(Pair own, int seconds, Medians medians) throws Exception {
        acceptAll("full");
        SharingTenant.await("stalled links", () -> owner.offerCount("stalled"), READER_COUNT, 250);
        measure(own, "beside stalled readers", seconds, medians);
        removeAll();
    }

    /** The readers' bursts fall into the measured time, as far as they outlast the last acceptance. */
    private void besideReplays(Pair own, int seconds, Medians medians) throws Exception {
        acceptAll("copy");
        double before = confirmedCount() - own.sender().published();
        long startNs = System.nanoTime();
        measure(own, "beside replaying readers", seconds, medians);
        double copied = confirmedCount() - own.sender().published() - before;
        medians.add("replayed by all readers", copied * 1e9 / (System.nanoTime() - startNs), Medians::rate);
        Report.progress("replayed " + Medians.rate(medians.last("replayed by all readers")));
        removeAll();
    }

    private double confirmedCount() throws IOException {
        return server.metric("sluice_confirmed_total");
    }

    private void acceptAll(String into) throws IOException {
        for (SharingTenant reader : readers) {
            reader.accept(owner, STREAM, into);
        }
    }

    private void removeAll() throws IOException {
        for (SharingTenant reader : readers) {
            reader.removeLink(owner, STREAM);
        }
    }

    private void measure(Pair own, String when, int seconds, Medians medians) throws Exception {
        own.sender().confirmLatency().reset();
        own.receiver().latency().reset();
        CpuWatch cpu = CpuWatch.start(server.node());
        long startNs = System.nanoTime();
        own.sender().steady(OWNER_RATE, TimeUnit.SECONDS.toNanos(seconds));
        own.settle();
        double cpuPart = cpu.spent().workNs() / (System.nanoTime() - startNs);
        medians.add(when + ": confirm p99", own.sender().confirmLatency().getValueAtPercentile(99), Medians::millis);
        medians.add(when + ": delivery p50", own.receiver().latency().getValueAtPercentile(50), Medians::millis);
        medians.add(when + ": delivery p99", own.receiver().latency().getValueAtPercentile(99), Medians::millis);
        medians.add(when + ": node's CPU, of one core", cpuPart, Medians::percent);
        Report.progress(when + ": delivery p50 " + Medians.millis(medians.last(when + ": delivery p50")) + ", p99 "
                + Medians.millis(medians.last(when + ": delivery p99")));
    }

    /** Fails if the owner was refused or throttled, or if its usage exceeds its own traffic. */
    private void checkUsage(Pair own, int historyCount, Medians medians) throws Exception {
        Thread.sleep(READS_COUNTED_MS + 500);
        long ownCount = own.sender().published();
        String metrics = server.node().admin("GET", "/metrics", "");
        String label = "tenant=\"" + owner.name() + "\"";
        SharingTenant.expect(
                "the owner's confirms in the metrics",
                (long) Server.sum(metrics, "sluice_confirmed_total", label),
                historyCount + ownCount);
        long refusedCount = own.sender().rejected()
                + (long) Server.sum(metrics, "sluice_rejected_total", label)
                + (long) Server.sum(metrics, "sluice_refused_total", label);
        addZero(medians, "the owner's refusals", refusedCount);
        addZero(medians, "the owner's throttled ms", owner.usage("heldBackMs"));
        addZero(medians, "publishes billed beyond its own", owner.usage("published") - historyCount - ownCount);
        addZero(medians, "deliveries billed beyond its own", owner.usage("delivered") - ownCount);
        addZero(medians, "acks billed beyond its own", owner.usage("acked") - ownCount);
    }

    private static void addZero(Medians medians, String name, long count) {
        SharingTenant.expect(name, count, 0);
        medians.add(name, count, Medians::plain);
    }
}
