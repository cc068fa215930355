package io.sluice.client;

/**
 * Detects that a publisher makes no progress because the server keeps rejecting its messages as {@code THROTTLED}, for
 * example on a full disk. The client retries such messages silently, so the application would not notice. Each such
 * period is reported once, after it has lasted a second. Safe for any thread.
 */
final class StallDetector {
    private static final long NOTICED_NS = 1_000_000_000;

    private long sinceNs;
    private boolean lasts;
    private boolean reported;

    /** Ends the period, because a message has been confirmed or has finally failed. */
    synchronized void ended() {
        lasts = false;
        reported = false;
    }

    /** Records a rejection that will be retried. Returns whether the application should be notified now. */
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
