package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PayloadWriter;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * The limits of the machine's state, which are also the payload of SET_LIMITS. Every replica must decide by the same
 * limits, so they are replicated state themselves. A node's configuration only determines the limits that it proposes
 * while it leads (ADR 0015). Each limit is at least 1. In a topic, the limits "per queue" apply to each subscription.
 *
 * <p>Layout 1 has these fields in this order:
 * <ol>
 *   <li>{@code u32 maxProducersPerGroup}, {@code u64 producerExpiryMs}, {@code u32 maxConsumersPerQueue}
 *   <li>{@code u32 maxUnsettledRunsPerQueue}, {@code u32 maxUnsettledRunsPerTenant},
 *       {@code u32 maxRejectedRangesPerProducer}
 *   <li>{@code u64 maxProducerBytesPerTenant}, {@code u32 tickWorkCount}, {@code u32 maxSubscriptionsPerTenant},
 *       {@code u32 maxDedupeIdsPerTenant}
 * </ol>
 *
 * <p>With flag 1, layout 7 adds the four times of {@link ClientExpiry}, each as {@code u64}.
 *
 * @param maxProducersPerGroup the producers that one group stores; a further one evicts the longest-idle producer, or
 *     is refused if none is idle
 * @param producerExpiryMs how long an idle producer is stored; also the maximum for producer stamps
 * @param maxConsumersPerQueue the consumers of one queue, and separately its waiting pull receives
 * @param maxUnsettledRunsPerQueue the runs of one queue that are checked out, or wait for redelivery or for their key;
 *     at this number, no fresh message is delivered. Checked-out runs do not count while the tenant is within its grant
 * @param maxUnsettledRunsPerTenant the same for all queues of a tenant; all tenants together may have twice as many. It
 *     is not a hard limit: {@code UnsettledRunLimit} adds grants, and a minimum for each tenant and queue
 * @param maxRejectedRangesPerProducer the ranges of rejected sequence numbers that are stored for one producer; while
 *     its tenant is short of memory, a new range displaces the oldest
 * @param maxProducerBytesPerTenant the heap for the state of one tenant's producers, and as much again for its producer
 *     stamps
 * @param tickWorkCount the units of work (runs released, expired or made ready) in the {@code WorkBudget} of one TICK;
 *     also the basis of {@link ShardContext#maxFanOutRuns}
 * @param maxSubscriptionsPerTenant the subscriptions of one tenant's topics, including those in other shards; one with
 *     a large selector counts several times
 * @param maxDedupeIdsPerTenant the message ids that are stored for one tenant, to detect duplicates
 */
public record MachineLimits(
        int maxProducersPerGroup,
        long producerExpiryMs,
        int maxConsumersPerQueue,
        int maxUnsettledRunsPerQueue,
        int maxUnsettledRunsPerTenant,
        int maxRejectedRangesPerProducer,
        long maxProducerBytesPerTenant,
        int tickWorkCount,
        int maxSubscriptionsPerTenant,
        int maxDedupeIdsPerTenant,
        ClientExpiry expiry)
        implements Payload {
    public static final MachineLimits DEFAULT = new MachineLimits(
            /* maxProducersPerGroup= */ 10_000,
            /* producerExpiryMs= */ 7 * 86_400_000L,
            /* maxConsumersPerQueue= */ 10_000,
            /* maxUnsettledRunsPerQueue= */ 65_536,
            /* maxUnsettledRunsPerTenant= */ 131_072,
            /* maxRejectedRangesPerProducer= */ 64,
            /* maxProducerBytesPerTenant= */ 16 << 20,
            /* tickWorkCount= */ 1_000,
            /* maxSubscriptionsPerTenant= */ 10_000,
            /* maxDedupeIdsPerTenant= */ 1_000_000);

    /** With the default expiry. */
    public MachineLimits(
            int maxProducersPerGroup,
            long producerExpiryMs,
            int maxConsumersPerQueue,
            int maxUnsettledRunsPerQueue,
            int maxUnsettledRunsPerTenant,
            int maxRejectedRangesPerProducer,
            long maxProducerBytesPerTenant,
            int tickWorkCount,
            int maxSubscriptionsPerTenant,
            int maxDedupeIdsPerTenant) {
        this(
                maxProducersPerGroup,
                producerExpiryMs,
                maxConsumersPerQueue,
                maxUnsettledRunsPerQueue,
                maxUnsettledRunsPerTenant,
                maxRejectedRangesPerProducer,
                maxProducerBytesPerTenant,
                tickWorkCount,
                maxSubscriptionsPerTenant,
                maxDedupeIdsPerTenant,
                ClientExpiry.DEFAULT);
    }

    public MachineLimits with(ClientExpiry newExpiry) {
        return new MachineLimits(
                maxProducersPerGroup,
                producerExpiryMs,
                maxConsumersPerQueue,
                maxUnsettledRunsPerQueue,
                maxUnsettledRunsPerTenant,
                maxRejectedRangesPerProducer,
                maxProducerBytesPerTenant,
                tickWorkCount,
                maxSubscriptionsPerTenant,
                maxDedupeIdsPerTenant,
                newExpiry);
    }

    /** Returns as much of these limits as a machine of that format version can have. */
    public MachineLimits inVersion(int version) {
        return FormatFeature.CLIENT_EXPIRY.isIn(version) || !hasExpiry() ? this : with(ClientExpiry.DEFAULT);
    }

    private boolean hasExpiry() {
        return !expiry.equals(ClientExpiry.DEFAULT);
    }

    @Override
    public int layout() {
        return hasExpiry() ? FormatFeature.CLIENT_EXPIRY.since() : 1;
    }

    @Override
    public int flags() {
        return hasExpiry() ? 1 : 0;
    }

    @Override
    public CommandType type() {
        return CommandType.SET_LIMITS;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i32(maxProducersPerGroup).i64(producerExpiryMs).i32(maxConsumersPerQueue);
        out.i32(maxUnsettledRunsPerQueue).i32(maxUnsettledRunsPerTenant).i32(maxRejectedRangesPerProducer);
        out.i64(maxProducerBytesPerTenant).i32(tickWorkCount).i32(maxSubscriptionsPerTenant);
        out.i32(maxDedupeIdsPerTenant);
        if (hasExpiry()) {
            out.i64(expiry.transactionalIdMs()).i64(expiry.consumerGroupMs());
            out.i64(expiry.sessionMs()).i64(expiry.subscriptionMs());
        }
    }

    public static MachineLimits read(PayloadReader in) {
        MachineLimits limits = new MachineLimits(
                in.i32(), in.i64(), in.i32(), in.i32(), in.i32(), in.i32(), in.i64(), in.i32(), in.i32(), in.i32());
        if ((in.flags() & 1) != 0) {
            limits = limits.with(new ClientExpiry(in.i64(), in.i64(), in.i64(), in.i64()));
        }
        in.end();
        if (!limits.isValid()) {
            throw in.malformed("a limit below 1: " + limits);
        }
        return limits;
    }

    public static MachineLimits read(StateReader in) {
        MachineLimits limits = new MachineLimits(
                in.i32(), in.i64(), in.i32(), in.i32(), in.i32(), in.i32(), in.i64(), in.i32(), in.i32(), in.i32());
        if (in.has(FormatFeature.CLIENT_EXPIRY)) {
            limits = limits.with(new ClientExpiry(in.varint(), in.varint(), in.varint(), in.varint()));
        }
        if (!limits.isValid()) {
            throw new IllegalArgumentException("a limit below 1 in a snapshot: " + limits);
        }
        return limits;
    }

    public void write(StateWriter out) {
        out.i32(maxProducersPerGroup);
        out.i64(producerExpiryMs);
        out.i32(maxConsumersPerQueue);
        out.i32(maxUnsettledRunsPerQueue);
        out.i32(maxUnsettledRunsPerTenant);
        out.i32(maxRejectedRangesPerProducer);
        out.i64(maxProducerBytesPerTenant);
        out.i32(tickWorkCount);
        out.i32(maxSubscriptionsPerTenant);
        out.i32(maxDedupeIdsPerTenant);
        if (out.has(FormatFeature.CLIENT_EXPIRY)) {
            out.varint(expiry.transactionalIdMs());
            out.varint(expiry.consumerGroupMs());
            out.varint(expiry.sessionMs());
            out.varint(expiry.subscriptionMs());
        }
    }

    private boolean isValid() {
        return maxProducersPerGroup > 0
                && producerExpiryMs > 0
                && maxConsumersPerQueue > 0
                && maxUnsettledRunsPerQueue > 0
                && maxUnsettledRunsPerTenant > 0
                && maxRejectedRangesPerProducer > 0
                && maxProducerBytesPerTenant > 0
                && tickWorkCount > 0
                && maxSubscriptionsPerTenant > 0
                && maxDedupeIdsPerTenant > 0
                && expiry.isValid();
    }
}
