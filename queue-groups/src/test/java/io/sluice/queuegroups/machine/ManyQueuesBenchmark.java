package io.sluice.queuegroups.machine;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** How long tasks hold the apply thread with 100,000 queues. Runs only by name: verification/benchmark/README.md. */
class ManyQueuesBenchmark {
    private static final Logger LOG = Logger.getGlobal();

    @Test
    void groupsWithOneQueue() throws InterruptedException {
        measure(100_000, 1);
    }

    @Test
    void groupsWithManyQueues() throws InterruptedException {
        measure(10, 10_000);
    }

    private static void measure(int groups, int queuesOfEach) throws InterruptedException {
        for (String round : List.of("first", "second")) {

            ManyQueues shard = new ManyQueues(groups, queuesOfEach);
            LOG.info(groups + " groups, " + round + " round: " + MachineBenchmark.usedHeap() / 100_000 + " B a queue");
            measure(shard, shard.h);
        }
    }

    private static void measure(ManyQueues shard, Harness h) {
        report("snapshot", () -> h.machine.capture()::step);
        report("state hash", () -> h.machine.beginHash()::step);
        report("live runs", () -> h.machine.groups().liveRuns(h.index - 1_000, h.index, Long.MAX_VALUE)::step);
        report("origins", () -> h.machine.consumers().origins()::step);
        report("limits", shard, MachineLimits.DEFAULT.forShard());
        report("gateway lost", shard, new GatewayLostCommand(1, 1, 100).forShard());
        report("group deleted", shard, new DeleteGroupCommand(2).forGroup(1, 1));
        h.nowMs += 100;
        report("grace over", () -> shard::tick);
    }

    private static void report(String task, ManyQueues shard, ShardCommand command) {
        report(task, () -> {
            shard.h.applyUnverified(command);
            return shard::tick;
        });
    }

    /** By the thread's CPU time, which leaves out garbage collections and other processes. */
    static void report(String task, Supplier<BooleanSupplier> begin) {
        LongSupplier cpuNs = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
        LongSummaryStatistics holds = new LongSummaryStatistics();
        long startNs = cpuNs.getAsLong();
        BooleanSupplier step = begin.get();
        holds.accept(cpuNs.getAsLong() - startNs);
        for (boolean more = true; more; ) {
            startNs = cpuNs.getAsLong();
            more = step.getAsBoolean();
            holds.accept(cpuNs.getAsLong() - startNs);
        }
        LOG.info(String.format(
                "%s: %d steps, mean %.2f ms, longest %.2f ms",
                task, holds.getCount(), holds.getAverage() / 1e6, holds.getMax() / 1e6));
    }
}
