package io.sluice.queuegroups.shard.forward;

import io.sluice.queuegroups.api.ForwardProspect;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an outbox that was refused may be sent again (ADR 0293). The target's log stores refused messages
 * too, so an attempt is made only if it can end differently.
 *
 * <p>It has no state that a new leader needs. <em>Confined to:</em> the shard's context.
 */
final class Refusals {
    /**
     * After this time, a change of the tenant's queues leads to an attempt even if the target still seems full. The
     * message may no longer need the room, as after a change of a subscription's filter.
     */
    static final long MAX_PAUSE_MS = 60_000;

    /** Each further refusal for an unknown reason lengthens the pause by one millisecond for so many bytes. */
    private static final int BYTES_PER_PAUSE_MS = 256;

    private boolean any;

    /** The circumstances in which the first message was refused alone, or null. */
    private @Nullable Circumstances refusedIn;

    private long refusedAtMs;
    private long wastedBytes;

    /**
     * Everything on which the outcome of an attempt depends.
     *
     * @param tenantLimits which limits of heap and storage the tenant exceeds, as far as they matter to this outbox
     */
    record Circumstances(int shard, ForwardProspect prospect, long position, int tenantLimits) {}

    /** Whether the target has refused messages lately, so that it must be asked before the next attempt. */
    boolean any() {
        return any;
    }

    boolean allowsAttempt(Circumstances now, long nowMs) {
        long pausedMs = nowMs - refusedAtMs;
        return switch (now.prospect.state()) {
            case UNAVAILABLE -> false;
            case ROOM -> true;
            case FULL -> changedWhileFull(now) && pausedMs >= MAX_PAUSE_MS;
            case UNKNOWN ->
                pausedMs >= Math.min(MAX_PAUSE_MS, wastedBytes / BYTES_PER_PAUSE_MS) && !now.equals(refusedIn);
        };
    }

    private boolean changedWhileFull(Circumstances now) {
        if (refusedIn == null || refusedIn.prospect.state() != ForwardProspect.State.FULL) {
            refusedIn = now;
        }
        return !now.equals(refusedIn);
    }

    /** The attempt failed without an outcome. */
    void failed() {
        any = true;
    }

    /**
     * Records the outcome of an attempt.
     *
     * @param before as the target described them before the attempt; null if it was not asked
     * @param sentBytes the size of the messages
     */
    void attempted(@Nullable Circumstances before, int sentCount, long sentBytes, long takenCount, long nowMs) {
        boolean claims = before != null && before.prospect.isClaimed();
        // A batch may be refused where its first message alone would pass.
        boolean refusedAlone = takenCount == 0 && sentCount == 1;
        wastedBytes = takenCount != 0 || claims ? 0 : wastedBytes + (refusedIn == null ? 0 : sentBytes);
        refusedIn = refusedAlone ? before : null;
        refusedAtMs = nowMs;
        any = takenCount < sentCount || claims;
    }
}
