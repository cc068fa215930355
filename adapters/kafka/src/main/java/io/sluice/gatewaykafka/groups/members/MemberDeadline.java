package io.sluice.gatewaykafka.groups.members;

/**
 * A timeout of one member of a consumer group. It does not count the time in which the member is held, up to
 * {@link #MAX_HELD_MS} after each start. <em>Confined to:</em> one thread.
 */
public final class MemberDeadline {
    /** The pause is limited, since no other member can use the member's partitions meanwhile. */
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
