package io.sluice.log.api;

import org.slf4j.Logger;

/**
 * Logs why connections between nodes were refused. It writes at most one line a second, so that unknown callers cannot
 * flood the node's log. Safe for any thread.
 */
public final class RefusalLog {
    private static final long LINE_NS = 1_000_000_000L;

    private final Logger log;
    private final String port;
    private long nextLineNs = System.nanoTime();
    private long skipped;

    /** @param port the name of the port, such as {@code Raft}, with which each line begins */
    public RefusalLog(Logger log, String port) {
        this.log = log;
        this.port = port;
    }

    /** @param peer the peer's node id if it is known, or else its address */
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
