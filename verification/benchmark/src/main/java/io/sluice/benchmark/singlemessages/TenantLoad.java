package io.sluice.benchmark.singlemessages;

import io.sluice.benchmark.load.DueTime;
import io.sluice.benchmark.load.Numbered;
import io.sluice.benchmark.load.OpenMessages;
import io.sluice.benchmark.measure.CpuWatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Publishes single messages for each tenant in turn, at a steady total rate. A run fails unless each message is
 * confirmed, and arrives once and in its tenant's order.
 *
 * <p><em>Confined to:</em> one thread that sends, and one thread at a time that receives for a tenant. Any thread may
 * confirm.
 */
final class TenantLoad {
    static final int SIZE_BYTES = 256;

    private final long[] sentCounts;
    private final AtomicLongArray receivedCounts;
    private final OpenMessages open = new OpenMessages();
    private final Recorder latency = new Recorder(3);

    /**
     * The result of one run. CPU times, wake-ups and counts are those of one message.
     *
     * @param keptUp false if the run ended early, because the broker was a second behind
     * @param compilerPart the part of a core that the server's JIT compilers took; {@code serverNs} excludes it
     */
    record Result(
            boolean keptUp,
            double p50Ns,
            double p99Ns,
            double serverNs,
            double clientNs,
            double wakeUps,
            double compilerPart,
            Map<String, Double> counts) {}

    TenantLoad(int tenantCount) {
        this.sentCounts = new long[tenantCount];
        this.receivedCounts = new AtomicLongArray(tenantCount);
    }

    int tenantCount() {
        return sentCounts.length;
    }

    /** Returns when all messages of the run are confirmed and received. A late message keeps its intended time. */
    Result run(TenantBroker broker, int perSecond, int seconds) throws Exception {
        latency.reset();
        CpuWatch server = CpuWatch.startWithChildren(broker.processes());
        CpuWatch clients = CpuWatch.start(ProcessHandle.current());
        long startNs = System.nanoTime();
        long plannedCount = (long) perSecond * seconds;
        long count = 0;
        while (count < plannedCount && open.count() <= perSecond && !open.hasFailed()) {
            long dueNs = DueTime.awaitMessage(startNs, count++, perSecond);
            int tenant = (int) (open.sending() % sentCounts.length);
            broker.send(tenant, Numbered.body(SIZE_BYTES, sentCounts[tenant]++, dueNs));
        }
        open.awaitAtMost(0);
        double clientNs = clients.spent().workNs();
        CpuWatch.Spent spent = server.spent();
        Histogram latencies = latency.getIntervalHistogram();
        return new Result(
                count == plannedCount,
                (double) latencies.getValueAtPercentile(50),
                (double) latencies.getValueAtPercentile(99),
                spent.workNs() / count,
                clientNs / count,
                spent.wakeUps() / (double) count,
                spent.compilerNs() / (System.nanoTime() - startNs),
                Map.of());
    }

    /** As {@link #run}, and the result has the broker's own counts. Reading those disturbs a cold node. */
    Result runCounted(TenantBroker broker, int perSecond, int seconds) throws Exception {
        Map<String, Double> before = broker.counts();
        long sentBefore = open.sentCount();
        Result plain = run(broker, perSecond, seconds);
        Map<String, Double> counts = new LinkedHashMap<>(broker.counts());
        counts.replaceAll((name, total) -> (total - before.getOrDefault(name, 0.0)) / (open.sentCount() - sentBefore));
        return new Result(
                plain.keptUp,
                plain.p50Ns,
                plain.p99Ns,
                plain.serverNs,
                plain.clientNs,
                plain.wakeUps,
                plain.compilerPart,
                counts);
    }

    /** @param rejection null for a confirm */
    void answered(@Nullable Exception rejection) {
        open.answered(rejection);
    }

    void received(int tenant, ByteBuffer body) {
        long expected = receivedCounts.getAndIncrement(tenant);
        if (Numbered.number(body) != expected || body.remaining() != SIZE_BYTES) {
            failed(new IllegalStateException("tenant " + tenant + " got message " + Numbered.number(body) + " with "
                    + body.remaining() + " bytes in place of message " + expected));
        }
        latency.recordValue(System.nanoTime() - Numbered.intendedNs(body));
        open.received();
    }

    void failed(Exception cause) {
        open.failed(cause);
    }
}
