package io.sluice.log.api;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the timestamps that a leader writes into a log's entries. The state machine has no other clock, so its
 * delays and expiries depend on them. A timestamp is the <em>cluster's time</em>, on which the nodes agree, unless an
 * applied entry has a later time.
 *
 * <p>An entry can be ahead of the cluster's time if all nodes were restarted after their clocks had been wrong. This
 * clock then continues from that entry, 5 % slower than real time, until the cluster's time has caught up. It never
 * stops. Every replica adjusts its clock to the entries that it applies, so a new leader continues from the time of the
 * previous leader.
 *
 * <p><em>Invariants:</em> the time never decreases. Once the cluster's time is known, the time is not behind an entry
 * that this replica applies. Safe for any thread, but only one thread may apply entries.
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
     * The time of an entry that was ahead of this clock, and when it was applied. That time advances by the monotonic
     * clock. So if the cluster's time jumps forward, the gap shrinks, and the log's time does not jump beyond the true
     * time.
     */
    private record Lead(long entryMs, long atNs) {
        long timeMs(long nowNs) {
            long elapsedNs = nowNs - atNs;
            return entryMs + TimeUnit.NANOSECONDS.toMillis(elapsedNs - elapsedNs / SLOWER_BY);
        }
    }

    /**
     * @param log the name of the log
     * @param clusterMs the cluster's time, which may step forward but never goes back; 0 while it is unknown
     * @param steadyNs a monotonic clock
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

    /** Records the time of an applied entry or a restored snapshot. */
    public void applied(long entryMs) {
        long nowMs = getAsLong();
        if (nowMs > 0 && entryMs > nowMs) {
            lead = new Lead(entryMs, steadyNs.getAsLong());
        }
    }

    /**
     * Logs a warning if this replica leads for the first time, and its last entry's time differs from the cluster's
     * time by an hour or more.
     *
     * @param lastEntryMs the time of the last entry, or 0 if there is none
     */
    public void leading(long lastEntryMs) {
        long stepMs = clusterMs.getAsLong() - lastEntryMs;
        if (!hasLed && lastEntryMs > 0 && Math.abs(stepMs) >= NOTABLE_MS) {
            LOG.warn(
                    stepMs > 0
                            ? "{}: its last entry is {} minutes old: messages whose delay or time to live ended"
                                    + " meanwhile are due now"
                            : "{}: its last entry is {} minutes ahead of the clocks: its time continues from there, 5 %"
                                    + " slower until they agree",
                    log,
                    Math.abs(stepMs) / 60_000);
        }
        hasLed = true;
    }
}
