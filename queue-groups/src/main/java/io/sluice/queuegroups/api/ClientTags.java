package io.sluice.queuegroups.api;

/**
 * Under which tags a client that reads several partitions was sent adjacent messages of one.
 *
 * @param firstTag in the partition
 * @param clientTag of the first message
 */
public record ClientTags(long firstTag, int count, long clientTag) {
    /** Sums of tags and counts do not overflow below it. */
    public static final long MAX_TAG = Long.MAX_VALUE / 2;

    public long lastTag() {
        return firstTag + count - 1;
    }

    public boolean isValid() {
        return count > 0 && Math.min(firstTag, clientTag) > 0 && Math.max(firstTag, clientTag) <= MAX_TAG;
    }
}
