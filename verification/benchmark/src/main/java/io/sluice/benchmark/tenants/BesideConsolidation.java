package io.sluice.benchmark.tenants;

import io.sluice.benchmark.load.Numbered;
import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** A steady tenant's latency in the seconds in which its neighbours' messages are consolidated, and in the others. */
final class BesideConsolidation implements Measurement {
    private static final int SIZE_BYTES = 256;
    private static final int PER_SECOND = 500;
    private static final int TENANTS = 4;
    private static final int STREAMS = 5;

    /** Each stream gets one message in this time: 10,000 a second in all, and a round of consolidation every 30 s. */
    private static final long TURN_MS = 2;

    private static final int RUN_FACTOR = 6;

    private static final int MIN_RUN_SECONDS = 60;

    private final AtomicLong refusedCount = new AtomicLong();
    private long turnCount;

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        try (Server server = Server.start(options)) {
            String key = server.onboard("victim", List.of("q"), new JsonObject());
            List<Publisher> publishers = publishers(server);
            ScheduledFuture<?> publishing =
                    thread.scheduleAtFixedRate(() -> publish(publishers), 0, TURN_MS, TimeUnit.MILLISECONDS);
            try (Pair victim = new Pair(server, "victim", key, "q", SIZE_BYTES)) {
                warmup.run(seconds -> victim.sender().steady(PER_SECOND, TimeUnit.SECONDS.toNanos(seconds)));
                for (int run = 0; run < options.runs() && !publishing.isDone(); run++) {
                    medians.beginRun();
                    measure(server, victim, Math.max(MIN_RUN_SECONDS, RUN_FACTOR * options.seconds()), medians);
                    Report.progress("run " + (run + 1) + " of " + options.runs());
                }
                victim.check();
            }
            if (!publishing.cancel(false)) {
                publishing.get();
            }
            medians.add("publishes to streams that were refused", refusedCount.get(), Medians::plain);
        } finally {
            thread.shutdownNow();
        }
    }

    /** Their clients end with the server's shared event loops. */
    private static List<Publisher> publishers(Server server) throws IOException {
        PublisherOptions singly =
                PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true).withBatch(STREAMS, 1 << 16);
        List<Publisher> publishers = new ArrayList<>();
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            String name = "t" + tenant;
            String key = server.onboard(name, List.of(), new JsonObject());
            for (int stream = 0; stream < STREAMS; stream++) {
                String path = "/v1/tenants/" + name + "/groups/bench/queues/s" + stream;
                server.node().admin("PUT", path, JsonObject.of("form", "stream").encode());
            }
            publishers.add(server.sharedClient(name, key).publisher("bench", singly));
        }
        return publishers;
    }

    private void publish(List<Publisher> publishers) {
        turnCount++;
        for (Publisher publisher : publishers) {
            for (int stream = 0; stream < STREAMS; stream++) {
                publisher.publish("s" + stream, Numbered.message(SIZE_BYTES, turnCount, 0), this::countRefusal);
            }
        }
    }

    private void countRefusal(long sequence, @Nullable PublishRejectedException refusal) {
        if (refusal != null) {
            refusedCount.incrementAndGet();
        }
    }

    private static void measure(Server server, Pair victim, int seconds, Medians medians) throws Exception {
        Histogram during = new Histogram(3);
        Histogram between = new Histogram(3);
        double copiedAtStart = copiedCount(server);
        double copied = copiedAtStart;
        victim.settle();
        for (int second = 0; second < seconds; second++) {
            victim.receiver().latency().reset();
            victim.sender().steady(PER_SECOND, TimeUnit.SECONDS.toNanos(1));
            victim.settle();
            double before = copied;
            copied = copiedCount(server);
            (copied > before ? during : between).add(victim.receiver().latency());
        }
        if (during.getTotalCount() == 0 || between.getTotalCount() == 0) {
            throw new IllegalStateException("a run needs seconds with and without consolidation; raise --seconds");
        }
        Histogram all = during.copy();
        all.add(between);
        medians.add("messages consolidated", (copied - copiedAtStart) / seconds, Medians::rate);
        medians.add(
                "seconds with consolidation", during.getTotalCount() / (double) PER_SECOND / seconds, Medians::percent);
        medians.addPercentiles("without consolidation", between);
        medians.addPercentiles("during consolidation", during);
        medians.addPercentiles("whole run", all);
        medians.add(
                "p99 of the whole run ÷ without",
                all.getValueAtPercentile(99) / (double) between.getValueAtPercentile(99),
                Medians::plain);
    }

    private static double copiedCount(Server server) throws IOException {
        return Server.metric(server.node(), "sluice_shard_consolidated_messages_total", "");
    }
}
