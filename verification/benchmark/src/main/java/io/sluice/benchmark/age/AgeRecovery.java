package io.sluice.benchmark.age;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Measures how long the clients of {@link AgeBench} take to work again after a node was killed.
 *
 * <p>A publisher works when it has a confirm for a message that was due after the kill, and a consumer when it has
 * received such a message. So both times include the wait for the tenant's next message. An idle client works when it
 * is connected. A consumer that is down by plan does not count. Safe for any thread.
 */
final class AgeRecovery {
    private static final long NEVER = Long.MAX_VALUE;

    private final LongSupplier clockNs;
    private final List<Client> clients = new ArrayList<>();
    private final List<String> reports = new ArrayList<>();
    private volatile long killedNs = NEVER;
    private long readyNs;
    private String node = "";

    AgeRecovery(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /** One connection of the benchmark, over all the times that it is replaced. */
    final class Client {
        private final String kind;
        private final boolean idle;
        private boolean connected;
        private boolean wanted = true;
        private boolean counts;
        private long worksNs = NEVER;
        private long maxLatencyNs;

        private Client(String kind, boolean idle) {
            this.kind = kind;
            this.idle = idle;
        }

        /** A message was confirmed or received. @param isPrompt whether its latency counts */
        synchronized void completed(long intendedNs, boolean isPrompt) {
            long nowNs = clockNs.getAsLong();
            if (intendedNs >= killedNs) {
                worksNs = Math.min(worksNs, nowNs);
            }
            if (isPrompt) {
                maxLatencyNs = Math.max(maxLatencyNs, nowNs - intendedNs);
            }
        }

        /** The connection of a Java client was lost, or is open. */
        synchronized void connected(boolean isConnected) {
            connected = isConnected;
            if (idle) {
                worksNs = isConnected ? Math.min(worksNs, clockNs.getAsLong()) : NEVER;
            }
        }

        synchronized void wanted(boolean isWanted) {
            wanted = isWanted;
            counts &= isWanted || worksNs != NEVER;
        }

        /** Whether it counts, and has not worked since the kill. */
        synchronized boolean isAwaited() {
            return counts && worksNs == NEVER;
        }

        private synchronized void restart(long nowNs) {
            counts = wanted;
            worksNs = idle && connected ? nowNs : NEVER;
            maxLatencyNs = 0;
        }

        private synchronized List<Result> result() {
            long ns = worksNs == NEVER ? NEVER : worksNs - killedNs;
            return counts ? List.of(new Result(kind, ns, maxLatencyNs)) : List.of();
        }
    }

    private record Result(String kind, long ns, long maxLatencyNs) {}

    synchronized Client add(String kind, boolean idle) {
        Client client = new Client(kind, idle);
        clients.add(client);
        return client;
    }

    /** Call it just before the kill. It ends the measurement of the restart before. */
    synchronized void killing(String nodeId) {
        finish();
        long nowNs = clockNs.getAsLong();
        clients.forEach(client -> client.restart(nowNs));
        node = nodeId;
    }

    /** The process has ended, so it answers no message that is due from now on. */
    void killed() {
        killedNs = clockNs.getAsLong();
    }

    synchronized void ready() {
        readyNs = clockNs.getAsLong();
    }

    synchronized boolean isComplete() {
        return clients.stream().noneMatch(Client::isAwaited);
    }

    /** Ends the measurement of the last restart, and returns a paragraph and a table for each restart. */
    synchronized List<String> finish() {
        if (killedNs != NEVER) {
            report(clients.stream().flatMap(client -> client.result().stream()).toList());
            killedNs = NEVER;
        }
        return List.copyOf(reports);
    }

    private void report(List<Result> all) {
        reports.add(
                "Node %s was ready %s s after its kill. Of %d clients, half worked after %s s, and 99 %% after %s s."
                        .formatted(node, seconds(readyNs - killedNs), all.size(), within(all, 50), within(all, 99)));
        reports.addAll(List.of(
                "", "| clients | count | half work, s | all work, s | slowest message, s |", "|---|---|---|---|---|"));
        Map<String, List<Result>> byKind =
                all.stream().collect(Collectors.groupingBy(Result::kind, TreeMap::new, Collectors.toList()));
        byKind.values().stream()
                .sorted(Comparator.<List<Result>>comparingLong(kind -> percentileNs(kind, 100))
                        .reversed())
                .forEach(kind -> reports.add(row(kind)));
        reports.add("");
    }

    private static String row(List<Result> kind) {
        long latencyNs = kind.stream().mapToLong(Result::maxLatencyNs).max().orElse(0);
        return "| %s | %d | %s | %s | %s |"
                .formatted(
                        kind.get(0).kind(),
                        kind.size(),
                        within(kind, 50),
                        within(kind, 100),
                        latencyNs == 0 ? "–" : seconds(latencyNs));
    }

    private static String within(List<Result> results, int percent) {
        return seconds(percentileNs(results, percent));
    }

    private static long percentileNs(List<Result> results, int percent) {
        long[] sorted = results.stream().mapToLong(Result::ns).sorted().toArray();
        return sorted[(sorted.length * percent + 99) / 100 - 1];
    }

    private static String seconds(long ns) {
        return ns == NEVER ? "∞" : String.valueOf(Math.round(Math.max(0, ns) / 1e8) / 10.0);
    }
}
