package io.sluice.tenantmanager.control.limits;

/**
 * The value of one limit of a plan or tenant: either a rate (per second, with a burst) or a quota (a maximum count or
 * size).
 *
 * @param value tokens per second for a rate, the quota otherwise; -1 for unlimited
 * @param burst the capacity of a rate's token bucket; 0 for a quota
 */
public record Amount(long value, long burst) {
    /** Lifts a limit that the plan sets. */
    public static final Amount UNLIMITED = new Amount(-1, 0);

    public static Amount quota(long value) {
        return new Amount(value, 0);
    }

    /** A rate whose burst is one second's worth. */
    public static Amount rate(long perSecond) {
        return new Amount(perSecond, perSecond);
    }

    public boolean unlimited() {
        return value < 0;
    }

    @Override
    public String toString() {
        if (unlimited()) {
            return "unlimited";
        }
        return burst == 0 ? Long.toString(value) : value + "/s (burst " + burst + ")";
    }
}
