package io.sluice.log.api.health;

import java.util.Locale;

/**
 * A problem that a node's health check can detect. Nodes exchange the labels, so the constants' names never change.
 *
 * <p>A problem is <em>confirmed</em> once it has lasted {@code confirmMs}, and stays confirmed until it has been absent
 * for {@code healMs}.
 */
public enum HealthProblem {
    DISK_STALLED(
            /* grave= */ true,
            /* confirmMs= */ 0,
            /* healMs= */ 5_000,
            "a read or write of the disk has taken more than 5 s"),
    APPLY_STALLED(
            /* grave= */ true,
            /* confirmMs= */ 0,
            /* healMs= */ 5_000,
            "applying an entry of a log has taken more than 5 s"),
    COLLECTOR_THRASHING(
            /* grave= */ true,
            /* confirmMs= */ 2_000,
            /* healMs= */ 5_000,
            "the heap is nearly full, and the garbage collector thrashes"),
    NO_LEADER(/* grave= */ true, /* confirmMs= */ 1_250, /* healMs= */ 0, "the node reaches no leader now"),
    /** Confirmed later than {@link #LINK_CUT}, so that the leadership can move before clients have to. */
    LEADER_UNREACHABLE(
            /* grave= */ true,
            /* confirmMs= */ 5_000,
            /* healMs= */ 0,
            "the node does not reach a leader that other nodes reach"),
    CONTROL_STALE(
            /* grave= */ true,
            /* confirmMs= */ 0,
            /* healMs= */ 0,
            "the node has had no contact with the control shard's leader for 5 s, or its changes do not arrive"),
    DISK_SLOW(
            /* grave= */ false,
            /* confirmMs= */ 6_000,
            /* healMs= */ 5_000,
            "reads or writes of the disk keep taking more than 1 s"),
    DISK_SHORT(
            /* grave= */ false,
            /* confirmMs= */ 2_000,
            /* healMs= */ 5_000,
            "the disk has less free space than its reserve"),
    LINK_CUT(
            /* grave= */ false,
            /* confirmMs= */ 3_000,
            /* healMs= */ 5_000,
            "the Raft port or the bus port is blocked to or from");

    final long confirmMs;
    final long healMs;
    private final boolean grave;
    private final String text;

    HealthProblem(boolean grave, long confirmMs, long healMs, String text) {
        this.grave = grave;
        this.confirmMs = confirmMs;
        this.healMs = healMs;
        this.text = text;
    }

    /**
     * Returns whether the problem prevents the node from serving clients. Other problems only make it a worse leader.
     */
    public boolean isGrave() {
        return grave;
    }

    boolean isStall() {
        return this == DISK_STALLED || this == APPLY_STALLED;
    }

    /** Returns how much the problem slows a leader: 0 for not at all, 1 for somewhat, and 2 for a standstill. */
    int slowness() {
        if (isStall()) {
            return 2;
        }
        return this == COLLECTOR_THRASHING || this == DISK_SLOW ? 1 : 0;
    }

    public String text() {
        return text;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
