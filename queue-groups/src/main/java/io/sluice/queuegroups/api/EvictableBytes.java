package io.sluice.queuegroups.api;

/**
 * The size of the acked messages in some streams with {@code evictAcked}. They do not count towards the storage quota,
 * and are removed when their tenant needs the storage.
 *
 * @param oldestMs when the oldest of them was published
 */
public record EvictableBytes(long bytes, long oldestMs) {
    public static final EvictableBytes NONE = new EvictableBytes(0, Long.MAX_VALUE);
}
