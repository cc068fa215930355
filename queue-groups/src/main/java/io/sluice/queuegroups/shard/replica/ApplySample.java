package io.sluice.queuegroups.shard.replica;

import io.sluice.queuegroups.api.CommandType;

/**
 * The apply time of one tenant's commands of one type in one entry.
 *
 * <p><em>Confined to:</em> the apply thread until the entry is done. It does not change afterwards.
 */
public final class ApplySample {
    /** An ordinary command may take this long when the CPU's caches are cold. A longer one is <em>slow</em>. */
    public static final long ORDINARY_NS = 100_000;

    /** Later commands of a sample find their code in the caches, and mostly their data too. */
    private static final int COLD_COUNT = 5;

    /** An ordinary command takes less than this when the caches are warm. */
    private static final long WARM_NS = 25_000;

    private final long tenantId;
    private final CommandType type;
    private int count;
    private int slowCount;
    private long totalNs;
    private long excessNs;
    private long maxNs;

    ApplySample(long tenantId, CommandType type) {
        this.tenantId = tenantId;
        this.type = type;
    }

    void add(long durationNs) {
        count++;
        totalNs += durationNs;
        maxNs = Math.max(maxNs, durationNs);
        slowCount += durationNs > ORDINARY_NS ? 1 : 0;
        excessNs += Math.max(0, durationNs - (count <= COLD_COUNT ? ORDINARY_NS : WARM_NS));
    }

    public long tenantId() {
        return tenantId;
    }

    public CommandType type() {
        return type;
    }

    public int count() {
        return count;
    }

    public int slowCount() {
        return slowCount;
    }

    public long totalNs() {
        return totalNs;
    }

    /** Sums the time beyond {@link #ORDINARY_NS} of each early command, and beyond {@link #WARM_NS} of later ones. */
    public long excessNs() {
        return excessNs;
    }

    public long maxNs() {
        return maxNs;
    }
}
