package io.sluice.benchmark.tenants;

import io.sluice.benchmark.load.Pair;
import io.sluice.benchmark.machine.RawLimits;
import io.sluice.benchmark.measure.CpuFigures;
import io.sluice.benchmark.measure.Measurement;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Producers and consumers as fast as they can: what several tenants get, beside what one gets with as many queues. */
final class FlatOut implements Measurement {
    private static final int SIZE_BYTES = 256;
    private static final String ONE = "1 pair";
    private static final String QUEUES = "8 queues of one tenant";
    private static final List<Integer> TENANTS = List.of(8, 64);

    @Override
    public void run(Options options, Warmup warmup, Medians medians) throws Exception {
        try (Server server = Server.start(options)) {
            Map<String, List<Pair>> groups = connect(server);
            warmup.run(seconds -> {
                for (List<Pair> pairs : groups.values()) {
                    flood(pairs, Math.max(1, seconds / groups.size()));
                }
            });
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                for (Map.Entry<String, List<Pair>> group : groups.entrySet()) {
                    measure(server, group.getKey(), group.getValue(), options.seconds(), medians);
                }
                for (int tenants : TENANTS) {
                    double part = medians.last(tenants(tenants)) / medians.last(QUEUES);
                    medians.add(tenants(tenants) + ", of 8 queues of one", part, Medians::percent);
                }
                RawLimits.add(medians, options.folder(), SIZE_BYTES);
            }
            for (List<Pair> pairs : groups.values()) {
                for (Pair pair : pairs) {
                    pair.check();
                    pair.close();
                }
            }
        }
    }

    private static String tenants(int count) {
        return count + " tenants";
    }

    private static Map<String, List<Pair>> connect(Server server) throws Exception {
        List<String> queues = List.of("q0", "q1", "q2", "q3", "q4", "q5", "q6", "q7");
        String key = server.onboard("one", queues, new JsonObject());
        List<Pair> ofOne = new ArrayList<>();
        for (String queue : queues) {
            ofOne.add(Pair.sharing(server, "one", key, queue, SIZE_BYTES));
        }
        Map<String, List<Pair>> groups = new LinkedHashMap<>();
        groups.put(ONE, List.of(ofOne.get(0)));
        groups.put(QUEUES, ofOne);
        for (int count : TENANTS) {
            List<Pair> pairs = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String tenant = "t" + count + "-" + i;
                pairs.add(Pair.sharing(
                        server, tenant, server.onboard(tenant, List.of("q"), new JsonObject()), "q", SIZE_BYTES));
            }
            groups.put(tenants(count), pairs);
        }
        return groups;
    }

    private static void measure(Server server, String name, List<Pair> pairs, int seconds, Medians medians)
            throws Exception {
        CpuFigures cpu = CpuFigures.start(server.node());
        long startNs = System.nanoTime();
        long count = flood(pairs, seconds);
        medians.add(name, count / ((System.nanoTime() - startNs) / 1e9), Medians::rate);
        cpu.add(medians, name + ": ", count);
        Report.progress(name + ": " + Medians.rate(medians.last(name)) + ", "
                + Medians.micros(medians.last(name + ": server CPU per message")));
    }

    /** For so long, and until all is confirmed and received. Answers how many messages that were. */
    private static long flood(List<Pair> pairs, int seconds) throws InterruptedException {
        long before = published(pairs);
        List<Thread> threads = new ArrayList<>();
        for (Pair pair : pairs) {
            Thread thread = new Thread(() -> pair.sender().flood(seconds * 1_000_000_000L), "publishing");
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        for (Pair pair : pairs) {
            pair.settle();
        }
        return published(pairs) - before;
    }

    private static long published(List<Pair> pairs) {
        return pairs.stream().mapToLong(pair -> pair.sender().published()).sum();
    }
}
