package io.sluice.benchmark.tenants;

import io.sluice.benchmark.machine.RawLimits;
import io.sluice.benchmark.measure.CpuFigures;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** One producer and one consumer as an application begins with them: does what goes in come out as fast? */
final class ClientDefaults implements Measurement {
    private static final int BODY_BYTES = 256;
    private static final int LONGER = 6;

    private final LongAdder confirmed = new LongAdder();
    private final LongAdder received = new LongAdder();

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            AtomicInteger round = new AtomicInteger();
            warmup.run(seconds -> flood(server, "warmup" + round.incrementAndGet(), seconds, new Medians("")));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                flood(server, "run" + run, LONGER * options.seconds(), medians);
                RawLimits.add(medians, options.folder(), BODY_BYTES);
                Report.progress("run " + (run + 1) + " of " + options.runs() + ": in "
                        + Medians.rate(medians.last("confirmed")) + ", out " + Medians.rate(medians.last("consumed")));
            }
        }
    }

    /** With a tenant of its own, so that no backlog is left for the next run. */
    private void flood(Server server, String tenant, int seconds, Medians medians) throws Exception {
        String key = server.onboard(tenant, List.of("q"), new JsonObject());
        try (SluiceClient producing = server.client(tenant, key);
                SluiceClient consuming = server.client(tenant, key)) {
            consuming.consumer("bench/q", ConsumerOptions.DEFAULT, delivery -> {
                delivery.ack();
                received.increment();
            });
            Publisher publisher = producing.publisher("bench");
            long in = confirmed.sum();
            long out = received.sum();
            CpuFigures cpu = CpuFigures.start(server.node());
            long startNs = System.nanoTime();
            long endNs = startNs + seconds * 1_000_000_000L;
            while (System.nanoTime() < endNs) {
                publisher.publish("q", Message.of(new byte[BODY_BYTES]), (sequence, rejection) -> {
                    if (rejection == null) {
                        confirmed.increment();
                    }
                });
            }
            double elapsed = (System.nanoTime() - startNs) / 1e9;
            in = confirmed.sum() - in;
            out = received.sum() - out;
            medians.add("confirmed", in / elapsed, Medians::rate);
            medians.add("consumed", out / elapsed, Medians::rate);
            medians.add("consumed, of what was confirmed", out / (double) in, Medians::percent);
            cpu.add(medians, "", in);
        }
        String unused = server.node().admin("DELETE", "/v1/tenants/" + tenant + "?purge=true", "");
    }
}
