package io.sluice.queuegroups.api;

/**
 * The stored progress of a link in one partition of its source. Immutable.
 *
 * @param next the source's offset at which the link continues; 0 before its first step
 * @param missed the number of offsets that the link could not copy
 * @param missedMs when that number last grew, or 0
 */
public record LinkCursor(long next, long missed, long missedMs) {
    public static final LinkCursor NONE = new LinkCursor(0, 0, 0);

    /** Asks the group that gets the messages of the source's partition. */
    public record Query(long groupId, long linkId, int slot, int partition) {}
}
