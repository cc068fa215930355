package io.sluice.gateway.flow;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * A producer's publish credit, as the total {@link io.sluice.gateway.spi.Batch#cost} that its messages may reach since
 * it was opened.
 *
 * <ul>
 *   <li><em>Sent</em> is the cost of the messages that have arrived.
 *   <li><em>Resolved</em> is the cost of the messages that have an outcome.
 *   <li>The <em>limit</em> is the total that the client has been granted.
 *   <li>The <em>window</em> is how far the limit may be ahead of the resolved cost.
 * </ul>
 *
 * <p>A window starts at {@link #START}, and doubles while the producer uses it up. It halves while memory is short, or
 * while outcomes take longer than their recent minimum plus a target ({@link OutcomeTime}). The target and the minimum
 * window are smaller while the shard also serves a light tenant, which would notice the queued messages. The light
 * tenant's own windows do not shrink: its messages wait for those of others, and with less credit they would only wait
 * at the client. Without a light tenant, slow outcomes do not shrink a tenant's windows below its assured credit
 * ({@link CreditBudget}).
 *
 * <p><em>Invariants:</em> {@code resolved <= sent}; the limit never falls; a window never falls below {@link #MIN}.
 * <em>Confined to:</em> one event loop.
 */
public final class PublishWindow {
    static final int MIN = 4 * 1024;
    static final int START = 64 * 1024;
    static final int MIN_BESIDE_LIGHT = 16 * 1024;
    private static final long TARGET_NS = 30_000_000;
    private static final long TARGET_BESIDE_LIGHT_NS = 5_000_000;

    /** How much a client may send beyond its credit before it is disconnected. */
    public static final int MAX_OVERDRAFT = 4 << 20;

    private static final int MAX = 4 << 20;

    private final CreditBudget tenant;
    private final LongPredicate memoryShort;
    private final OutcomeTime outcomeTime;
    private final BooleanSupplier servesLight;
    private final BooleanSupplier light;
    private long startBytes = START;
    private long maxBytes = MAX;
    private long window;
    private long sent;
    private long resolved;
    private long sentAtSample;
    private long limit;
    /** How far the limit was ahead of the sent cost when it was last raised. */
    private long given;

    /**
     * @param tenant the credit that all windows of the tenant on this event loop share
     * @param memoryShort tests whether memory would be lacking if the client sent this many more bytes at once
     * @param nowNs the event loop's clock
     * @param servesLight whether the shard serves a light tenant beside heavy ones
     * @param light whether this tenant is light
     */
    public PublishWindow(
            CreditBudget tenant,
            LongPredicate memoryShort,
            LongSupplier nowNs,
            BooleanSupplier servesLight,
            BooleanSupplier light) {
        this.tenant = tenant;
        this.memoryShort = memoryShort;
        this.outcomeTime = new OutcomeTime(nowNs);
        this.servesLight = servesLight;
        this.light = light;
        tenant.force(MIN);
        window = MIN + (memoryShort.test(START) ? 0 : tenant.take(START - MIN));
    }

    /**
     * Shrinks the window for a producer that serves one of this many partitions. Call it before the first raise. An
     * idle producer keeps its window, so full windows would let a single publisher take all the credit of its tenant.
     */
    public void divideBy(int partitions) {
        startBytes = Math.max(MIN, START / partitions);
        maxBytes = Math.max(START, MAX / partitions);
        narrowTo(Math.min(window, startBytes));
    }

    /** Returns a placeholder for a producer that is not open yet. It takes no credit from a tenant. */
    public static PublishWindow none() {
        CreditBudget nobody = new CreditBudget(0, () -> 0, () -> 1, () -> {});
        return new PublishWindow(nobody, bytes -> true, () -> 0, () -> false, () -> false);
    }

    public long limit() {
        return limit;
    }

    long unresolved() {
        return sent - resolved;
    }

    long window() {
        return window;
    }

    /** Returns the size to which the window may grow at the next raise. */
    public long nextWindow() {
        return 2 * window;
    }

    /**
     * Returns whether a client that respects its credit can have sent this cost. While some credit is left and nothing
     * is unresolved, the credit may be exceeded once.
     *
     * @param whole whether the publish could not be sent in parts
     */
    public boolean admits(long cost, boolean whole) {
        boolean alone = whole && sent == resolved && sent < limit;
        return sent + cost <= limit || alone;
    }

    /** Returns the remaining credit, which is negative after the client has exceeded it. */
    public long room() {
        return limit - sent;
    }

    public void sent(long cost) {
        sent += cost;
        outcomeTime.sent(sent);
    }

    public void resolved(long cost) {
        // A producer with little in flight does not cause the delay, so its window must not shrink.
        boolean used = unresolved() > window / 2;
        if (used) {
            tenant.usedUp();
        }
        resolved += cost;
        if (outcomeTime.resolved(resolved) && used && isSlow() && window > min()) {
            narrowTo(Math.max(min(), window / 2));
        }
    }

    /** Returns whether a publish from before the last call still has no outcome. */
    public boolean stalledSinceLastSample() {
        boolean stalled = resolved < sentAtSample;
        sentAtSample = sent;
        return stalled;
    }

    /** Returns the size below which slow outcomes do not shrink the window. */
    private long min() {
        return servesLight.getAsBoolean() ? MIN_BESIDE_LIGHT : Math.max(START, window + tenant.assuredFreeBytes());
    }

    private boolean isSlow() {
        return outcomeTime.exceedsLeastBy(servesLight.getAsBoolean() ? TARGET_BESIDE_LIGHT_NS : TARGET_NS)
                && !light.getAsBoolean();
    }

    /** Returns whether the client has used more than half of its last grant. */
    public boolean isLow() {
        return limit - sent < Math.max(1, given / 2);
    }

    /**
     * Raises the limit if the increase is worth a frame. Returns whether it did.
     *
     * @param max how far the limit may be ahead of the sent cost, whatever the window is
     */
    public boolean raise(long max) {
        long left = limit - sent;
        adapt(left, max);
        long ahead = Math.min(max, resolved + window - sent);
        long more = ahead - left;
        if (more <= 0 || (left > 0 && more < Math.min(max, window) / 4)) {
            return false;
        }
        limit = sent + ahead;
        given = ahead;
        return true;
    }

    private void adapt(long left, long max) {
        long freeBytes = tenant.freeBytes();
        // Idle producers of the tenant return no credit, and this one must not make up for all of that.
        long floor = Math.min(startBytes, tenant.shareBytes());
        if (freeBytes < 0 && window > floor) {
            narrowTo(Math.max(floor, Math.max(window / 2, window + freeBytes)));
        } else if (window > MIN && memoryShort.test(window) || window > startBytes && tenant.scarce()) {
            narrowTo(window / 2);
        } else if (left < window / 4 && resolved >= window && max > window && (window < min() || !isSlow())) {
            widen();
        }
    }

    private void widen() {
        long more = Math.min(window, maxBytes - window);
        if (!memoryShort.test(window + more)) {
            window += window < startBytes ? tenant.take(more) : tenant.takeToGrow(more);
        }
    }

    private void narrowTo(long cost) {
        long less = window - Math.max(MIN, cost);
        window -= less;
        tenant.give(less);
    }

    /** Returns the window's credit to the tenant. */
    public void close() {
        tenant.give(window);
        window = 0;
    }
}
