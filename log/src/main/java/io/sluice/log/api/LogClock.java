package io.sluice.log.api;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time that is written into the entries of a log: the cluster's, or later where the last entry says so.
 *
 * <p>An entry can be ahead of the cluster's time when all nodes were restarted after their clocks had been wrong. Then
 * time continues from that entry, 5 % slower until the cluster's time has caught up. It never stops. Every replica
 * follows the entries that it applies, so the next leader continues where the last one was.
 *
 * <p><em>Invariants:</em> never goes back, and never behind an entry that was applied here. Safe for any thread;
 * entries are applied by one.
 */
public final class LogClock implements LongSupplier {
    private static final Logger LOG = LoggerFactory.getLogger(LogClock.class);
    private static final int SLOWER_BY = 20;
    private static final long NOTABLE_MS = 3_600_000;

    private final String log;
    private final LongSupplier clusterMs;
    private final LongSupplier steadyNs;
    private volatile @Nullable Lead lead;
    private boolean hasLed;

    /**
     * The time of an entry that was ahead of this clock, and when it was applied. It advances by the steady clock: a
     * step of the cluster's time must use up the lead, and not carry the log beyond the true time.
     */
    private record Lead(long entryMs, long atNs) {
        long timeMs(long nowNs) {
            long elapsedNs = nowNs - atNs;
            return entryMs + TimeUnit.NANOSECONDS.toMillis(elapsedNs - elapsedNs / SLOWER_BY);
        }
    }

    /**
     * @param log its name
     * @param clusterMs the cluster's time, which may step forward but never goes back; 0 while it is not known
     * @param steadyNs a clock that never jumps
     */
    public LogClock(String log, LongSupplier clusterMs, LongSupplier steadyNs) {
        this.log = log;
        this.clusterMs = clusterMs;
        this.steadyNs = steadyNs;
    }

    @Override
    public long getAsLong() {
        long nowMs = clusterMs.getAsLong();
        Lead last = lead;
        return last == null ? nowMs : Math.max(nowMs, last.timeMs(steadyNs.getAsLong()));
    }

    /** An entry of this time was applied, or a snapshot restored. */
    public void applied(long entryMs) {
        long nowMs = getAsLong();
        if (nowMs > 0 && entryMs > nowMs) {
            lead = new Lead(entryMs, steadyNs.getAsLong());
        }
    }

    /** This replica leads; its last entry is of this time, 0 if it has none. */
    public void leading(long lastEntryMs) {
        long stepMs = clusterMs.getAsLong() - lastEntryMs;
        if (!hasLed && lastEntryMs > 0 && Math.abs(stepMs) >= NOTABLE_MS) {
            LOG.warn(
                    stepMs > 0
                            ? "{}: its last entry is {} minutes old: messages whose delay or time to live ended"
                                    + " meanwhile are due now"
                            : "{}: its last entry is {} minutes ahead of the clocks: its time goes on from there, 5 %"
                                    + " slower until they agree",
                    log,
                    Math.abs(stepMs) / 60_000);
        }
        hasLed = true;
    }
}
