package io.sluice.gateway.flow;

import io.sluice.config.SluiceConfig.GatewaySettings;

/** The maximum number and size of a consumer's unacked messages. A single message may always exceed the size. */
public record Prefetch(int count, int bytes) {
    private static final int MIN_BYTES = 64 * 1024;
    private static final int MODEST_COUNT = 10_000;

    /**
     * Returns the prefetch that a client has requested, within the node's limits.
     *
     * @param bytes 0 for the maximum
     * @param othersBytes the prefetch of the connection's other consumers. Together they get at most twice
     *     {@code maxPrefetchBytes}, and beyond that 64 kB each
     */
    public static Prefetch bounded(int count, int bytes, long othersBytes, GatewaySettings settings) {
        long left = Math.min(settings.maxPrefetchBytes(), connectionBytes(settings) - othersBytes);
        long max = Math.max(MIN_BYTES, left);
        long granted = bytes == 0 ? max : Math.min(bytes, max);
        return new Prefetch(Math.min(count, settings.maxPrefetchCount()), (int) Math.max(1, granted));
    }

    /**
     * Returns a count that a new consumer can request without a refusal. A consumer without a limit starts with at most
     * half of the quota, since only a later change marks it as unlimited.
     */
    public static int firstCount(int wantedCount, long quotaCount) {
        long max = wantedCount == Integer.MAX_VALUE ? Math.min(MODEST_COUNT, quotaCount / 2) : quotaCount;
        return (int) Math.max(1, Math.min(wantedCount, max));
    }

    /** Returns the bytes that the consumers of a connection share. */
    public static long connectionBytes(GatewaySettings settings) {
        return 2L * settings.maxPrefetchBytes();
    }

    /**
     * Reduces a count that exceeds the tenant's whole quota. Such a count means "as many as possible", and must leave
     * some of the quota to other consumers.
     */
    public Prefetch within(long quotaCount) {
        return count <= quotaCount ? this : new Prefetch(Math.min(count, MODEST_COUNT), bytes);
    }
}
