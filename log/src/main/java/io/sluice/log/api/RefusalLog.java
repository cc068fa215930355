package io.sluice.log.api;

import org.slf4j.Logger;

/**
 * Logs why connections between nodes were refused. It writes at most one line a second, so that strangers cannot fill
 * the log. Safe for any thread.
 */
public final class RefusalLog {
    private static final long LINE_NS = 1_000_000_000L;

    private final Logger log;
    private final String port;
    private long nextLineNs = System.nanoTime();
    private long skipped;

    /** @param port begins each line, such as {@code Raft} */
    public RefusalLog(Logger log, String port) {
        this.log = log;
        this.port = port;
    }

    /** @param peer its address, or its node where that is known */
    public void refused(Object peer, String why) {
        long others;
        synchronized (this) {
            long now = System.nanoTime();
            if (now - nextLineNs < 0) {
                skipped++;
                return;
            }
            nextLineNs = now + LINE_NS;
            others = skipped;
            skipped = 0;
        }
        String more = others == 0 ? "" : " (and " + others + " before)";
        log.warn("{} connection with {} refused: {}{}", port, peer, why, more);
    }
}
