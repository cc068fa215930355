package io.sluice.tenantmanager.lease;

import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_MS;
import static io.sluice.tenantmanager.lease.SimulatedGrid.NS_PER_S;

import io.sluice.tenantmanager.fakes.CountingMeters;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One node on a {@link SimulatedGrid}: its buckets, its reports of demand, and requests that wait as a gateway's. */
final class SimulatedNode {
    final SimulatedGrid.Side side;
    final LeasedTokenSource source;

    /** False for a node of format 5, and for one that the event bus does not reach. */
    boolean reports = true;

    DemandReport lastReport;
    long longestWaitNs;

    private final SimulatedGrid grid;
    private final String name;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long waitingTokens;

    /** See {@link io.sluice.tenantmanager.spi.TokenSource.TokenBucket#inquire}. */
    interface Inquiry {
        @Nullable
        CompletionStage<Void> ask(long moreCount, long moreTokens);
    }

    private record Waiting(long tokens, Inquiry inquiry, Runnable judge, long sinceNs) {}

    private SimulatedNode(SimulatedGrid grid, String name) {
        this.grid = grid;
        this.name = name;
        this.side = grid.new Side();
        this.source = new LeasedTokenSource(side, grid.background(), grid::currentTimeNanos, new CountingMeters());
        this.lastReport = source.demands().report(name, grid.currentTimeNanos());
    }

    /** Three nodes, which report at different moments of each second. */
    static List<SimulatedNode> cluster(SimulatedGrid grid) {
        List<SimulatedNode> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            SimulatedNode node = new SimulatedNode(grid, "n" + i);
            nodes.add(node);
            grid.plan(() -> node.report(nodes), NS_PER_S + i * 310L * NS_PER_MS);
        }
        return nodes;
    }

    private void report(List<SimulatedNode> nodes) {
        grid.plan(() -> report(nodes), NS_PER_S);
        lastReport = source.demands().report(name, grid.currentTimeNanos());
        DemandReport sent = DemandReport.of(new JsonObject(lastReport.toJson().encode()));
        for (SimulatedNode other : nodes) {
            if (!other.name.equals(name) && reports && other.reports) {
                grid.plan(() -> other.source.demands().receive(sent, grid.currentTimeNanos()), 20 * NS_PER_MS);
            }
        }
    }

    /** Judges requests in order, each when it needs no answer of the grid any more. */
    void request(long tokens, Inquiry inquiry, Runnable judge) {
        waiting.add(new Waiting(tokens, inquiry, judge, grid.currentTimeNanos()));
        waitingTokens += tokens;
        if (waiting.size() == 1) {
            drain();
        }
    }

    private void drain() {
        while (!waiting.isEmpty()) {
            Waiting first = waiting.element();
            CompletionStage<Void> answer = first.inquiry.ask(waiting.size() - 1, waitingTokens - first.tokens);
            if (answer != null) {
                answer.thenRun(() -> grid.plan(this::drain, NS_PER_MS / 10));
                return;
            }
            waitingTokens -= waiting.remove().tokens;
            longestWaitNs = Math.max(longestWaitNs, grid.currentTimeNanos() - first.sinceNs);
            first.judge.run();
        }
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }
}
