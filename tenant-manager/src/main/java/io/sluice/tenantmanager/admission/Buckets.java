package io.sluice.tenantmanager.admission;

import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.spi.TokenSource;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's effective limits, with a token bucket for each of its five rate limits. A bucket is null if its rate is
 * unlimited. A change of the limits creates another instance, which reuses the buckets and so keeps their remaining
 * tokens. Immutable.
 */
record Buckets(
        Limits limits,
        boolean suspended,
        @Nullable TokenBucket publishMessages,
        @Nullable TokenBucket publishBytes,
        @Nullable TokenBucket deliverMessages,
        @Nullable TokenBucket deliverBytes,
        @Nullable TokenBucket operations) {
    static final String PUBLISH_MESSAGES = "publish.messagesPerSecond";
    static final String PUBLISH_BYTES = "publish.bytesPerSecond";
    static final String DELIVER_MESSAGES = "deliver.messagesPerSecond";
    static final String DELIVER_BYTES = "deliver.bytesPerSecond";

    /**
     * Creates the buckets for these limits.
     *
     * @param before the previous instance, or null. Its buckets are reconfigured, or closed if their rate is now
     *     unlimited
     */
    static Buckets open(TokenSource source, long tenantId, Limits limits, boolean suspended, @Nullable Buckets before) {
        return new Buckets(
                limits,
                suspended,
                bucket(
                        source,
                        tenantId,
                        PUBLISH_MESSAGES,
                        limits.publishMessages(),
                        before == null ? null : before.limits.publishMessages(),
                        before == null ? null : before.publishMessages),
                bucket(
                        source,
                        tenantId,
                        PUBLISH_BYTES,
                        limits.publishBytes(),
                        before == null ? null : before.limits.publishBytes(),
                        before == null ? null : before.publishBytes),
                bucket(
                        source,
                        tenantId,
                        DELIVER_MESSAGES,
                        limits.deliverMessages(),
                        before == null ? null : before.limits.deliverMessages(),
                        before == null ? null : before.deliverMessages),
                bucket(
                        source,
                        tenantId,
                        DELIVER_BYTES,
                        limits.deliverBytes(),
                        before == null ? null : before.limits.deliverBytes(),
                        before == null ? null : before.deliverBytes),
                bucket(
                        source,
                        tenantId,
                        OperationRate.LIMIT,
                        limits.operations(),
                        before == null ? null : before.limits.operations(),
                        before == null ? null : before.operations));
    }

    private static @Nullable TokenBucket bucket(
            TokenSource source,
            long tenantId,
            String limit,
            Limits.@Nullable Rate rate,
            Limits.@Nullable Rate oldRate,
            @Nullable TokenBucket old) {
        if (rate == null) {
            if (old != null) {
                old.close();
            }
            return null;
        }
        if (old == null) {
            return source.open(tenantId, limit, rate);
        }
        if (!rate.equals(oldRate)) {
            old.configure(rate);
        }
        return old;
    }

    /** Returns the value of a publish or delivery rate, or 0 if it is unlimited. */
    long perSecond(String limit) {
        Limits.Rate rate = switch (limit) {
            case PUBLISH_MESSAGES -> limits.publishMessages();
            case PUBLISH_BYTES -> limits.publishBytes();
            case DELIVER_MESSAGES -> limits.deliverMessages();
            default -> limits.deliverBytes();
        };
        return rate == null ? 0 : rate.perSecond();
    }

    /** Returns whether a slow or unavailable Hazelcast has recently caused a wait at this limit. */
    boolean waitedForGrid(String limit) {
        TokenBucket bucket = switch (limit) {
            case PUBLISH_MESSAGES -> publishMessages;
            case PUBLISH_BYTES -> publishBytes;
            case DELIVER_MESSAGES -> deliverMessages;
            case DELIVER_BYTES -> deliverBytes;
            default -> operations;
        };
        return bucket != null && bucket.waitedForGrid();
    }

    /** Returns a suffix for a refusal's text if a slow Hazelcast is its cause, and otherwise an empty string. */
    static String cause(@Nullable TokenBucket bucket) {
        return bucket != null && bucket.waitedForGrid()
                ? " (Hazelcast is slow, so this node grants only its share of the limit)"
                : "";
    }

    void close() {
        for (TokenBucket bucket :
                new TokenBucket[] {publishMessages, publishBytes, deliverMessages, deliverBytes, operations}) {
            if (bucket != null) {
                bucket.close();
            }
        }
    }
}
