package io.sluice.benchmark.messaging;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.NodeFootprint;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One tenant without limits schedules many messages for one instant, beside a steady neighbour. */
@Command(
        name = "scheduled",
        description = "Schedule messages of 256 B for one instant, and measure the heap and a neighbour's latency.")
public final class ScheduledBench implements Callable<Integer> {
    private static final int SIZE_BYTES = 256;
    private static final int NEIGHBOUR_RATE = 500;
    private static final int CANCELLED_COUNT = 10_000;
    private static final int MAX_OPEN_COUNT = 2_000;
    private static final int MAX_DRAIN_SECONDS = 600;
    private static final String QUEUE = "bench/q";

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Option(
            names = "--messages",
            defaultValue = "1000000",
            description = "messages that become due (default: ${DEFAULT-VALUE})")
    private int count;

    @Option(
            names = "--due-seconds",
            defaultValue = "60",
            description = "time from the first message until all are due (default: ${DEFAULT-VALUE})")
    private int dueSeconds;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians("scheduled");
        for (int run = 0; run < options.runs(); run++) {
            medians.beginRun();
            try (Server server = Server.start(options)) {
                run(server, medians);
            }
        }
        Report.print(medians, "./sluice bench scheduled");
        return 0;
    }

    private void run(Server server, Medians medians) throws Exception {
        String neighbourKey = server.onboard("neighbour", List.of("q"), new JsonObject());
        String key = server.onboard("shop", List.of("q"), new JsonObject());
        NodeFootprint footprint = new NodeFootprint(server.node());
        try (Pair neighbour = new Pair(server, "neighbour", neighbourKey, "q", SIZE_BYTES);
                SluiceClient client = server.client("shop", key);
                Publisher publisher = client.publisher("bench")) {
            warmup.run(seconds -> neighbour.sender().steady(NEIGHBOUR_RATE, TimeUnit.SECONDS.toNanos(seconds)));
            double emptyMb = footprint.liveHeapMb();
            long dueMs = System.currentTimeMillis() + TimeUnit.SECONDS.toMillis(dueSeconds);
            Message message = Message.of(new byte[SIZE_BYTES]);
            double scheduled = perSecond(
                    count + CANCELLED_COUNT, i -> publisher.defer("q", message, Deferral.atTime(id(i), dueMs)));
            medians.add("scheduled", scheduled, Medians::rate);
            long step = 1L + count / CANCELLED_COUNT;
            medians.add("cancelled", perSecond(CANCELLED_COUNT, i -> cancel(client, id(i * step))), Medians::rate);
            medians.add("added heap, MB", footprint.liveHeapMb() - emptyMb, Medians::plain);
            double pages = perSecond(
                    20,
                    i -> CompletableFuture.completedFuture(
                            client.listScheduled(QUEUE, "", 100).join()));
            medians.add("a page of 100", 1e9 / pages, Medians::millis);
            if (System.currentTimeMillis() + 2_000 > dueMs) {
                throw new IllegalStateException("the messages were due too early; raise --due-seconds");
            }
            measure(neighbour, "before", medians, () -> System.currentTimeMillis() + 1_000 > dueMs);
            measure(neighbour, "while they become due", medians, () -> hasArrived(server, dueMs));
            medians.add("entered their queue", count * 1e3 / (System.currentTimeMillis() - dueMs), Medians::rate);
            neighbour.check();
        }
    }

    private static String id(long number) {
        return new UUID(0, number).toString();
    }

    private static CompletableFuture<?> cancel(SluiceClient client, String id) {
        return client.cancel(QUEUE, id).thenAccept(outcome -> {
            if (outcome != DeferralOutcome.CANCELLED) {
                throw new IllegalStateException("the cancellation of " + id + " has the outcome " + outcome);
            }
        });
    }

    /** Runs the requests with a limited number open, and fails if one does. */
    private static double perSecond(int requests, IntFunction<CompletableFuture<?>> request) {
        ArrayDeque<CompletableFuture<?>> open = new ArrayDeque<>();
        long startNs = System.nanoTime();
        for (int i = 0; i < requests; i++) {
            open.add(request.apply(i));
            if (open.size() == MAX_OPEN_COUNT) {
                open.remove().join();
            }
        }
        open.forEach(CompletableFuture::join);
        return requests * 1e9 / (System.nanoTime() - startNs);
    }

    private boolean hasArrived(Server server, long dueMs) throws IOException {
        long ready = server.queue("shop", "q").getLong("ready");
        if (ready > count || System.currentTimeMillis() - dueMs > TimeUnit.SECONDS.toMillis(MAX_DRAIN_SECONDS)) {
            throw new IllegalStateException(ready + " messages have arrived instead of " + count);
        }
        return ready == count;
    }

    private static void measure(Pair neighbour, String when, Medians medians, Callable<Boolean> done) throws Exception {
        neighbour.receiver().latency().reset();
        do {
            neighbour.sender().steady(NEIGHBOUR_RATE, TimeUnit.MILLISECONDS.toNanos(500));
        } while (!done.call());
        neighbour.settle();
        medians.addPercentiles("neighbour " + when, neighbour.receiver().latency());
    }
}
