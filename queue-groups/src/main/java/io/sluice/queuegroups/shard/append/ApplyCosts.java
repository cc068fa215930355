package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.shard.replica.ApplySample;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Converts measured apply time into bytes, which are the unit of slices, entries and allowances (ADR 0235).
 *
 * <p>A command cannot be withdrawn once it is in the log. So it is charged in advance with the time that recent
 * commands of its tenant and type took. The tenant's allowance is charged afterwards, with the measured time.
 *
 * <p><em>Invariants:</em> an estimate falls only when further commands are measured, or when its tenant has been idle
 * for an hour or was deleted. The node's own commands cost no time. <em>Confined to:</em> the shard's context.
 */
final class ApplyCosts {
    /**
     * At this rate, a slice of 16 kB is 0.5 ms, a small entry 2 ms, a full entry 8 ms, and an allowance 32 ms a second.
     */
    private static final int NS_PER_BYTE = 32;

    static final int ORDINARY_BYTES = (int) (ApplySample.ORDINARY_NS / NS_PER_BYTE);

    /** On a cold or overloaded node, the estimate for ordinary commands can rise this far. */
    static final int COLD_BYTES = 3 * ORDINARY_BYTES;

    private static final long MAX_ESTIMATE_NS = 64_000_000;

    /** The estimate for a type that the tenant has not used yet, unless {@link ExpectedWork} covers that type. */
    private static final long UNMEASURED_NS = ApplySample.ORDINARY_NS;

    /** In the moving average, the past weighs as much as this many new commands. */
    private static final int PAST_COUNT = 8;

    /** A command that took longer may have met a stall that counts as CPU time, such as the loading of classes. */
    private static final long STALL_NS = 1_000_000;

    private static final long STALL_INTERVAL_MS = 1_000;

    /** An overrun takes the time of two full entries, in more slow commands than stalls can explain. */
    private static final long OVERRUN_NS = 16_000_000;

    private static final int OVERRUN_COUNT = 8;
    private static final double OVERRUN_HALF_LIFE_MS = 2_000;

    /** A tenant is alone when no other tenant has sent a command for this long. */
    private static final long ALONE_AFTER_MS = 60_000;

    /** Entries of a tenant that is alone hold this much more work, so that one is applied while the next commits. */
    private static final int ALONE_FACTOR = 4;

    private static final long FORGET_AFTER_MS = 3_600_000;
    private static final long LONG_AGO_MS = Long.MIN_VALUE / 2;

    private final Long2ObjectOpenHashMap<Account> accounts = new Long2ObjectOpenHashMap<>();
    private long lastTenantId;
    private long lastRequestMs = LONG_AGO_MS;
    private long otherRequestMs = LONG_AGO_MS;
    private long sweptMs = LONG_AGO_MS;

    private static final class Account {
        final Map<CommandType, Estimate> estimates = new EnumMap<>(CommandType.class);
        long stalledMs = LONG_AGO_MS;
        long longestStallNs;
        long measuredMs;

        /** Returns the time that is not charged. In each interval, that adds up to the longest command's excess. */
        long excuse(long tookNs, long nowMs) {
            if (nowMs - stalledMs >= STALL_INTERVAL_MS) {
                stalledMs = nowMs;
                longestStallNs = ApplySample.ORDINARY_NS;
            }
            long excusedNs = Math.max(0, tookNs - longestStallNs);
            longestStallNs += excusedNs;
            return excusedNs;
        }
    }

    private static final class Estimate {
        long meanNs;
        long lastMaxNs;

        /** The mean of the last overrun. It fades by time, so a burst of cheap commands cannot erase it. */
        long overrunNs;

        long measuredMs = LONG_AGO_MS;

        void update(ApplySample sample, long chargedNs, long nowMs) {
            meanNs = Math.min(MAX_ESTIMATE_NS, (meanNs * PAST_COUNT + chargedNs) / (PAST_COUNT + sample.count()));
            if (overrunNs > 0) {
                double halfLives = Math.min(1, (nowMs - measuredMs) / OVERRUN_HALF_LIFE_MS);
                long fadedNs = (long) (overrunNs * StrictMath.pow(0.5, halfLives));
                overrunNs = Math.max(fadedNs, Math.min(overrunNs, meanNs));
            }
            long certainNs = sample.totalNs() - sample.maxNs();
            if (certainNs > OVERRUN_NS && sample.slowCount() >= OVERRUN_COUNT) {
                overrunNs = Math.min(MAX_ESTIMATE_NS, Math.max(overrunNs, certainNs / (sample.count() - 1)));
            }
            lastMaxNs = sample.maxNs();
            measuredMs = nowMs;
        }
    }

    /** A command of this tenant has arrived. */
    void requested(long tenantId, long nowMs) {
        if (tenantId == 0) {
            return;
        }
        if (tenantId != lastTenantId) {
            lastTenantId = tenantId;
            otherRequestMs = lastRequestMs;
        }
        lastRequestMs = nowMs;
    }

    void forgetTenants(LongPredicate which) {
        accounts.keySet().removeIf(which);
    }

    /** The time that the command is expected to take, in bytes. */
    int bytes(ShardCommand command) {
        Account account = accounts.get(command.tenantId());
        Estimate estimate = account == null ? null : account.estimates.get(command.type());
        long meanNs = estimate == null ? unmeasuredNs(command) : estimate.meanNs;
        long overrunNs = estimate == null ? 0 : estimate.overrunNs;
        boolean alone = lastRequestMs - otherRequestMs >= ALONE_AFTER_MS;
        return (int) ((alone ? meanNs / ALONE_FACTOR : Math.max(meanNs, overrunNs)) / NS_PER_BYTE);
    }

    private static long unmeasuredNs(ShardCommand command) {
        CommandType type = command.type();
        return command.tenantId() == 0 || type == CommandType.PUBLISH || type.changesDeliveries() ? 0 : UNMEASURED_NS;
    }

    /**
     * Updates the estimate, and returns the bytes to charge to the tenant's allowance. Only
     * {@link ApplySample#excessNs} is charged. The longest command of each second may have met a stall, and counts as
     * an ordinary one, unless the previous entry had a similar one.
     */
    long measured(ApplySample sample, long nowMs) {
        if (nowMs - sweptMs >= FORGET_AFTER_MS) {
            sweptMs = nowMs;
            accounts.values().removeIf(each -> nowMs - each.measuredMs >= FORGET_AFTER_MS);
        }
        if (sample.tenantId() == 0) {
            return 0;
        }
        Account account = accounts.computeIfAbsent(sample.tenantId(), any -> new Account());
        account.measuredMs = nowMs;
        Estimate estimate = account.estimates.computeIfAbsent(sample.type(), any -> new Estimate());
        boolean stalled = sample.maxNs() > STALL_NS && estimate.lastMaxNs < sample.maxNs() / 2;
        long excusedNs = stalled ? account.excuse(sample.maxNs(), nowMs) : 0;
        estimate.update(sample, sample.totalNs() - excusedNs, nowMs);
        return (sample.excessNs() - excusedNs) / NS_PER_BYTE;
    }
}
