package io.sluice.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.local.LocalNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The story that the demonstration tells, and whether it went as promised. */
public final class Demo {
    private static final int STEADY_PER_SECOND = 500;
    private static final long MOST_FLOOD_LIMIT = 1_000;
    private static final long LEAST_FLOOD_LIMIT = 50;

    private final LocalNode node;
    private final PrintWriter out;
    private final int seconds;
    private final DemoChecks checks = new DemoChecks(this::say);

    /** @param seconds length of each act */
    public Demo(LocalNode node, PrintWriter out, int seconds) {
        this.node = node;
        this.out = out;
        this.seconds = seconds;
    }

    /**
     * How the demonstration ended.
     *
     * @param kept whether everything that was shown was as promised
     * @param key the key of the tenant acme, with which the user can go on
     */
    public record Ending(boolean kept, String key) {}

    public Ending run() throws IOException, InterruptedException {
        say("1. Two tenants, onboarded with one REST call each");
        DemoTenant acme = DemoTenant.onboard(node, "acme");
        DemoTenant noisy = DemoTenant.onboard(node, "noisy");
        say("   acme and noisy, each with a group 'orders', its queues, and its own API key");
        socket(acme);
        isolation(acme, noisy);
        return new Ending(checks.kept(), acme.key());
    }

    private void socket(DemoTenant acme) throws IOException, InterruptedException {
        say("2. A browser's view: acme publishes and consumes over WebSocket, in JSON");
        try (JsonSocket socket = new JsonSocket(node.ws())) {
            socket.send("{\"op\":\"connect\",\"tenant\":\"acme\",\"key\":\"" + acme.key() + "\",\"client\":\"demo\"}");
            socket.await("connected");
            socket.send("{\"op\":\"publish\",\"id\":1,\"queue\":\"orders/web\",\"key\":\"k1\",\"body\":\"hello from"
                    + " a browser\"}");
            socket.await("confirm");
            socket.send("{\"op\":\"subscribe\",\"id\":2,\"queue\":\"orders/web\",\"prefetch\":10}");
            JsonNode delivered = socket.await("deliver");
            checks.check(
                    "a message confirmed on disk, delivered and acked",
                    delivered.path("body").asText().equals("hello from a browser"));
            socket.send("{\"op\":\"ack\",\"consumer\":" + delivered.path("consumer") + ",\"tags\":["
                    + delivered.path("tag") + "]}");
        }
    }

    private void isolation(DemoTenant acme, DemoTenant noisy) throws IOException, InterruptedException {
        say("3. acme alone: " + STEADY_PER_SECOND + " messages a second over TCP, each fsynced before it is confirmed");
        try (SteadyTraffic steady = new SteadyTraffic(acme, STEADY_PER_SECOND)) {
            Thread.sleep(1_000L * Math.min(3, seconds));
            List<Double> alone = watch(steady, null);
            say("4. noisy floods beside it, without any limit");
            flood(noisy, steady, alone);
            redeploy(acme, steady);
            boolean whole = steady.settle();
            checks.check("acme: " + steady.counts(), whole);
        }
    }

    private void flood(DemoTenant noisy, SteadyTraffic steady, List<Double> alone)
            throws IOException, InterruptedException {
        long before = noisy.depth();
        try (NoisyTraffic flood = new NoisyTraffic(noisy)) {
            checks.measure(repeated ->
                    DemoChecks.isolation(alone, repeated ? aloneAgain(steady, flood) : alone, watch(steady, flood)));
            // On a busy machine the flood may not even reach the usual limit, which then has nothing to throttle.
            long limit = Math.max(LEAST_FLOOD_LIMIT, Math.min(MOST_FLOOD_LIMIT, flood.perSecond() / 4));
            say("5. the operator sets publish.messagesPerSecond=" + limit + " for noisy, live");
            noisy.limit("{\"publish.messagesPerSecond\":{\"rate\":" + limit + ",\"burst\":" + limit + "}}");
            Thread.sleep(2_000);
            checks.measure(repeated -> limitedRate(steady, flood, limit));
            noisy.limit("{\"publish.messagesPerSecond\":null}");
            flood.settle();
            long held = noisy.depth() - before;
            checks.check(
                    "noisy's backlog contains every message that was confirmed to it: " + held,
                    held == flood.confirmed());
        }
        noisy.purge();
    }

    /** The machine may have become busier since acme was alone. */
    private List<Double> aloneAgain(SteadyTraffic steady, NoisyTraffic flood) throws InterruptedException {
        flood.settle();
        List<Double> alone = watch(steady, null);
        flood.start();
        return alone;
    }

    private DemoChecks.Finding limitedRate(SteadyTraffic steady, NoisyTraffic flood, long limit)
            throws InterruptedException {
        long fromNs = System.nanoTime();
        long from = flood.confirmed();
        watch(steady, flood);
        double rate = (flood.confirmed() - from) * 1e9 / (System.nanoTime() - fromNs);
        String reason = flood.throttled();
        return new DemoChecks.Finding(
                String.format(
                        Locale.ROOT,
                        "noisy now gets %.0f messages a second, and %s",
                        rate,
                        reason.isEmpty() ? "was not told why" : "was told why: " + reason),
                rate < limit * 1.5 && rate > limit * 0.5 && reason.equals("publish.messagesPerSecond"),
                false);
    }

    private void redeploy(DemoTenant acme, SteadyTraffic steady) throws IOException, InterruptedException {
        say("6. acme's work queue becomes a stream, while its producer and its consumer go on");
        acme.change("", "{\"form\":\"stream\"}");
        watch(steady, null);
        long first = acme.figure("firstOffset");
        int count = (int) (acme.figure("nextOffset") - first);
        checks.check(
                "a second consumer replays the " + count + " messages since then",
                count > 0 && acme.replays(first, count));
        String back = "{\"form\":\"work\",\"maxMessages\":0}";
        say("   a dry run of the reverse change says:");
        for (JsonNode each : acme.change("?dryRun=true", back).path("consequences")) {
            say("     " + each.path("what").asText());
        }
        checks.check(
                "with force it is a work queue again",
                acme.change("?force=true", back).path("form").asText().equals("work"));
    }

    /** Prints acme's latency each second, and returns the p99 of each in ms. */
    private List<Double> watch(SteadyTraffic steady, @Nullable NoisyTraffic flood) throws InterruptedException {
        List<Double> p99Ms = new ArrayList<>();
        steady.latencies().take();
        for (int second = 0; second < seconds; second++) {
            long before = flood == null ? 0 : flood.confirmed();
            Thread.sleep(1_000);
            DemoLatencies.Summary summary = steady.latencies().take();
            String beside = flood == null
                    ? ""
                    : String.format(Locale.ROOT, "   noisy: %,d confirmed in this second", flood.confirmed() - before);
            say("   acme: " + summary + beside);
            p99Ms.add(summary.p99Ms());
        }
        return p99Ms;
    }

    private void say(String line) {
        out.println(line);
        out.flush();
    }
}
