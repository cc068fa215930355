package io.sluice.benchmark.isolation;

import io.sluice.benchmark.measure.StolenTime;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * All that is measured beside an attack: the victim's messages and logins, and the echo. They go on between
 * measurements.
 */
final class Bystanders implements AutoCloseable {
    private static final int LOOK_MS = 50;

    private final Victim victim;
    private final LoginProbe logins;
    private final Echo echo;

    /**
     * What one measurement showed.
     *
     * @param delivered the victim's messages from publish to consume
     * @param confirmed the same from publish to confirm
     * @param connected the victim's logins
     * @param echoed the same load without Sluice
     * @param stolen see {@link StolenTime}
     * @param served whether there was a node to the end; if not, the figures mean nothing
     */
    record Figures(
            Histogram delivered,
            Histogram confirmed,
            Histogram connected,
            Histogram echoed,
            double stolen,
            boolean served) {}

    Bystanders(List<String> nodes, String tenant, String key, Victim.Load load, Refusals refusals) throws IOException {
        echo = new Echo(load.perSecond(), load.bytes());
        victim = new Victim(nodes, tenant, key, load, refusals);
        logins = new LoginProbe(nodes, tenant, key, refusals);
    }

    /**
     * Measures for so long, and waits for what is late.
     *
     * @param served whether there is still a node to measure; when there is none, this ends at once
     * @param patienceMs longest wait for late messages
     */
    Figures measure(long ms, BooleanSupplier served, long patienceMs) throws InterruptedException {
        StolenTime stolen = StolenTime.now();
        long fromNs = System.nanoTime();
        long toNs = fromNs + ms * 1_000_000;
        victim.measure(fromNs, toNs);
        logins.measure(fromNs, toNs);
        echo.measure(fromNs, toNs);
        while (System.nanoTime() - toNs < 0 && served.getAsBoolean()) {
            Thread.sleep(LOOK_MS);
        }
        long deadlineNs = System.nanoTime() + (served.getAsBoolean() ? patienceMs : 0) * 1_000_000;
        Histogram delivered = victim.delivered(fromNs, toNs, deadlineNs);
        Histogram confirmed = victim.confirmed(fromNs, toNs, deadlineNs);
        Histogram echoed = echo.result(fromNs, toNs, deadlineNs);
        return new Figures(delivered, confirmed, logins.result(), echoed, stolen.partSince(), served.getAsBoolean());
    }

    Victim victim() {
        return victim;
    }

    @Override
    public void close() throws IOException {
        logins.close();
        victim.close();
        echo.close();
    }
}
