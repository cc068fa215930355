package io.sluice.gatewaykafka.groups.members;

/**
 * The time that a member has left for something. It does not count time in which Sluice holds the member back, up to
 * {@link #MAX_HELD_MS} from each start. <em>Confined to:</em> one thread.
 */
public final class MemberDeadline {
    /** A member keeps its partitions from others meanwhile. */
    public static final int MAX_HELD_MS = 300_000;

    private boolean running;
    private long leftMs;
    private int heldMs;

    public void start(long timeoutMs) {
        running = true;
        leftMs = timeoutMs;
        heldMs = 0;
    }

    public void stop() {
        running = false;
    }

    public boolean isRunning() {
        return running;
    }

    public void pass(long elapsedMs, boolean held) {
        int excusedMs = held ? (int) Math.min(elapsedMs, MAX_HELD_MS - heldMs) : 0;
        heldMs += excusedMs;
        leftMs -= elapsedMs - excusedMs;
    }

    public boolean hasExpired() {
        return running && leftMs < 0;
    }
}
