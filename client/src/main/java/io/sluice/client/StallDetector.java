package io.sluice.client;

/**
 * Detects a period in which the server stores no message and throttles every retry. Such a period is reported to the
 * application once, after it has lasted a second. Safe for any thread.
 */
final class StallDetector {
    private static final long NOTICED_NS = 1_000_000_000;

    private long sinceNs;
    private boolean lasts;
    private boolean reported;

    synchronized void ended() {
        lasts = false;
        reported = false;
    }

    /** Records that messages must be sent again. Returns whether the application should be notified now. */
    synchronized boolean shouldReport(long nowNs) {
        if (!lasts) {
            lasts = true;
            sinceNs = nowNs;
        }
        boolean news = !reported && nowNs - sinceNs > NOTICED_NS;
        reported |= news;
        return news;
    }
}
