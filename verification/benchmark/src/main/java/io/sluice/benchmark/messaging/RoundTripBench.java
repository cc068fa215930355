package io.sluice.benchmark.messaging;

import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Request and reply through a transient topic, beside bare sockets in the same run. */
@Command(
        name = "round-trip",
        description = "Compare request and reply through an in-memory topic with a loopback echo, at 256 B.")
public final class RoundTripBench implements Callable<Integer> {
    private static final int BODY_BYTES = 256;
    private static final int MANY = 256;
    private static final long TIMEOUT_MS = 30_000;

    @Mixin
    private Options options;

    @Mixin
    private Warmup warmup;

    @Override
    public Integer call() throws Exception {
        Medians medians = new Medians("request and reply, 256 B");
        try (Server server = Server.start(options)) {
            String key = server.onboard("rpc", List.of(), new JsonObject());
            server.node()
                    .admin(
                            "PUT",
                            "/v1/tenants/rpc/groups/live",
                            "{\"form\":\"transient\",\"queues\":[{\"name\":\"echo\"}]}");
            try (SluiceClient asking = server.client("rpc", key);
                    SluiceClient answering = server.client("rpc", key)) {
                answering.consumer(
                        "live/echo",
                        ConsumerOptions.DEFAULT.withAutoAck(true).withCallbacksOnEventLoop(true),
                        request -> request.reply(Message.of(request.body())));
                Publisher publisher = asking.publisher("live", PublisherOptions.DEFAULT.withCallbacksOnEventLoop(true));
                warmup.run(seconds -> {
                    trips(publisher, MANY, TimeUnit.SECONDS.toNanos(seconds) / 4);
                    trips(publisher, 1, TimeUnit.SECONDS.toNanos(seconds) / 4 * 3);
                });
                for (int run = 0; run < options.runs(); run++) {
                    medians.beginRun();
                    run(publisher, medians);
                }
            }
        }
        Report.print(medians, "./sluice bench round-trip; each reply was compared with its request");
        return 0;
    }

    private void run(Publisher publisher, Medians medians) throws IOException {
        long partNs = TimeUnit.SECONDS.toNanos(options.seconds()) / 4;
        Histogram single = trips(publisher, 1, partNs);
        double medianNs = (double) single.getValueAtPercentile(50);
        medians.add("round trip, p50", medianNs, Medians::micros);
        medians.add("round trip, p99", single.getValueAtPercentile(99), Medians::micros);
        for (boolean relayed : List.of(false, true)) {
            try (LoopbackTrips bare = new LoopbackTrips(BODY_BYTES, relayed)) {
                String name = relayed ? "echo through a relay (4 hops)" : "echo (2 hops)";
                long bareNs = bare.measure(partNs).getValueAtPercentile(50);
                medians.add(name + ", p50", bareNs, Medians::micros);
                medians.add("round trip / " + name, medianNs / bareNs, Medians::plain);
            }
        }
        long startNs = System.nanoTime();
        long count = trips(publisher, MANY, partNs).getTotalCount();
        medians.add("round trips, " + MANY + " at once", count * 1e9 / (System.nanoTime() - startNs), Medians::rate);
    }

    private static Histogram trips(Publisher publisher, int atOnce, long durationNs) {
        Histogram times = new SynchronizedHistogram(3);
        long endNs = System.nanoTime() + durationNs;
        List<Chain> chains = Stream.generate(() -> new Chain(publisher, times, endNs, new CompletableFuture<>()))
                .limit(atOnce)
                .toList();
        chains.forEach(Chain::ask);
        chains.forEach(chain -> chain.ended.join());
        return times;
    }

    /** Each reply starts the next request. */
    private record Chain(Publisher publisher, Histogram times, long endNs, CompletableFuture<Void> ended) {
        void ask() {
            long startNs = System.nanoTime();
            if (startNs >= endNs) {
                ended.complete(null);
                return;
            }
            byte[] body = ByteBuffer.allocate(BODY_BYTES).putLong(startNs).array();
            var unused = publisher.request("echo", Message.of(body), TIMEOUT_MS).whenComplete((reply, failure) -> {
                if (failure == null && Arrays.equals(reply.body(), body)) {
                    times.recordValue(System.nanoTime() - startNs);
                    ask();
                } else {
                    ended.completeExceptionally(new IllegalStateException("a reply is missing or wrong", failure));
                }
            });
        }
    }
}
