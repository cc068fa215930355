package io.sluice.benchmark.peers;

import io.sluice.benchmark.load.DueTime;
import io.sluice.benchmark.load.Numbered;
import io.sluice.benchmark.load.OpenMessages;
import io.sluice.benchmark.measure.CpuWatch;
import java.nio.ByteBuffer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One run of the work that all contenders get. It fails unless each message is confirmed, and arrives once and in
 * order. <em>Confined to:</em> one thread that sends and one that receives; any thread may confirm.
 */
final class PeerLoad {
    static final int LEAST_BYTES = 2 * Long.BYTES;

    private static final int WINDOW_BYTES = 32 << 20;

    private final int sizeBytes;
    private final int perSecond;
    private final Histogram latency = new Histogram(3);
    private final OpenMessages open = new OpenMessages();

    /** CPU times are those of one message, without JIT compilers. Only a steady load has a latency. */
    record Result(double perSecond, double serverNs, double clientNs, double p50Ns, double p99Ns) {}

    /** @param perSecond 0 for as fast as it goes */
    PeerLoad(int sizeBytes, int perSecond) {
        this.sizeBytes = sizeBytes;
        this.perSecond = perSecond;
    }

    boolean isSteady() {
        return perSecond > 0;
    }

    Result run(Contender contender, long durationNs) throws Exception {
        try (Contender.Clients clients = contender.connect(this)) {
            // Some clients connect only for their first message, which does not count.
            send(clients, System.nanoTime());
            open.awaitAtMost(0);
            latency.reset();
            int window = Math.min(contender.windowCount(), WINDOW_BYTES / sizeBytes);
            CpuWatch server = CpuWatch.startWithChildren(contender.processes());
            CpuWatch client = CpuWatch.start(ProcessHandle.current());
            long startNs = System.nanoTime();
            long count = 0;
            for (long dueNs = startNs; dueNs - startNs < durationNs; dueNs = awaitDue(startNs, ++count)) {
                open.awaitAtMost(window - 1);
                send(clients, dueNs);
            }
            open.awaitAtMost(0);
            double rate = count * 1e9 / (System.nanoTime() - startNs);
            double clientEachNs = client.spent().workNs() / count;
            return new Result(
                    rate,
                    server.spent().workNs() / count,
                    clientEachNs,
                    (double) latency.getValueAtPercentile(50),
                    (double) latency.getValueAtPercentile(99));
        }
    }

    private long awaitDue(long startNs, long number) {
        return isSteady() ? DueTime.awaitMessage(startNs, number, perSecond) : System.nanoTime();
    }

    private void send(Contender.Clients clients, long dueNs) throws Exception {
        clients.send(Numbered.body(sizeBytes, open.sending(), dueNs));
    }

    /** @param refusal null for a confirm */
    void answered(@Nullable Exception refusal) {
        open.answered(refusal);
    }

    void received(ByteBuffer body) {
        long expected = open.receivedCount();
        if (Numbered.number(body) != expected || body.remaining() != sizeBytes) {
            failed(new IllegalStateException("message " + Numbered.number(body) + " with " + body.remaining()
                    + " bytes came in place of message " + expected));
        } else if (isSteady()) {
            latency.recordValue(System.nanoTime() - Numbered.intendedNs(body));
        }
        open.received();
    }

    void failed(Exception cause) {
        open.failed(cause);
    }
}
