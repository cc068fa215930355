package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Takes one producer's tokens from its tenant's publish rate limits.
 *
 * <p>Tokens are reserved when credit is granted, not when messages arrive. So all producers of a tenant together get no
 * more credit than its rate, on whatever event loop or node they are. Tokens that a client does not use within
 * {@link #RESERVATION_MS} are returned. The client keeps its credit, and the messages that it sends later take tokens
 * when they arrive.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class PublishAdmission {
    static final int RESERVATION_MS = 500;
    private static final int FIRST_GUESS_BYTES = 256;

    private final TenantGate gate;
    private final Throttle throttle;
    private final Timers timers;
    private final boolean reject;
    private int reservedMessages;
    private long reservedBytes;
    private long bytesEach = FIRST_GUESS_BYTES;
    private int reservations;
    private boolean published;

    /**
     * @param reject whether publishes over a rate limit are refused. The producer then reserves no tokens, and never
     *     waits
     */
    public PublishAdmission(TenantFlow flow, Timers timers, boolean reject) {
        this.gate = flow.gate;
        this.throttle = flow.publishThrottle;
        this.timers = timers;
        this.reject = reject;
    }

    /** Whether publishes over a rate are refused at once. */
    public boolean rejects() {
        return reject || gate.rejectsOverRate();
    }

    /** Whether credit needs tokens. */
    public boolean isThrottled() {
        return !reject && share() < Integer.MAX_VALUE;
    }

    private int share() {
        return gate.publishShare(bytesEach, throttle.waiting());
    }

    /**
     * Reserves tokens for the next messages.
     *
     * @param maxCredit the most credit that the producer can use; no tokens are reserved beyond it
     * @param leftCredit the credit that the producer has not used yet
     * @return the credit that the reserved tokens are worth; 0 if the tenant must wait for its throttle
     */
    public long reserve(long maxCredit, long leftCredit) {
        boolean starved = published && leftCredit < Batch.cost(bytesEach, 1);
        int share = starved ? gate.starvedPublishShare(bytesEach, throttle.waiting()) : share();
        if (share == Integer.MAX_VALUE) {
            // The limits were changed while the producer waited.
            return Long.MAX_VALUE;
        }
        // Two more: the division rounds down, and the last message is worth a credit of 1.
        long usable = maxCredit / Batch.cost(bytesEach, 1) + 2;
        int missing = (int) Math.min(share, usable) - reservedMessages;
        if (missing > 0) {
            Verdict verdict = gate.reservePublish(missing, missing * bytesEach);
            if (verdict instanceof Verdict.Paced throttled) {
                throttle.pause(throttled);
            } else {
                reservedMessages += missing;
                reservedBytes += missing * bytesEach;
                returnUnused();
            }
        }
        // With credit left and nothing in flight, one message of any size may be sent. So a credit of 1 is enough for
        // the last message.
        return reservedMessages == 0 ? 0 : (reservedMessages - 1) * Batch.cost(bytesEach, 1) + 1;
    }

    private void returnUnused() {
        int mine = ++reservations;
        timers.after(RESERVATION_MS, () -> {
            if (mine == reservations) {
                close();
            }
        });
    }

    /**
     * Checks the quotas and takes the tokens for a publish. Returns its refusal, or null.
     *
     * @param deletes whether the publish only frees storage
     */
    @Nullable
    public Refusal take(Batch publish, int largestBytes, boolean rejectThis, boolean deletes) {
        int count = publish.count();
        long bytes = publish.messages().remaining();
        learn(bytes / count);
        published = true;
        Verdict verdict = gate.checkPublish(count, deletes ? 0 : bytes, largestBytes);
        if (!(verdict instanceof Verdict.Refused)) {
            verdict = takeTokens(count, bytes, reject || rejectThis, publish.atomic());
        }
        if (verdict instanceof Verdict.Refused refused) {
            return Refusal.of(refused);
        }
        if (verdict instanceof Verdict.Paced throttled) {
            throttle.pause(throttled);
        }
        return null;
    }

    /** Checks the quotas for a batch, and returns its refusal or null. {@link BatchCredit} takes its tokens. */
    public @Nullable Refusal checkBatch(int count, long bytes, int largestBytes, boolean deletes) {
        long storedBytes = deletes && gate.hasRoomForTombstones(bytes) ? 0 : bytes;
        return gate.checkPublish(count, storedBytes, largestBytes) instanceof Verdict.Refused refused
                ? Refusal.of(refused)
                : null;
    }

    private Verdict takeTokens(int count, long bytes, boolean rejectThis, boolean atomic) {
        if (count == 1 && bytes > reservedBytes) {
            // One message may cause a debt of more than a second of the rate. Return the reserved tokens first, so that
            // they do not count as debt.
            close();
        }
        int moreMessages = Math.max(0, count - reservedMessages);
        long moreBytes = Math.max(0, bytes - reservedBytes);
        Verdict verdict = Verdict.ADMITTED;
        if (moreMessages > 0 || moreBytes > 0) {
            verdict = atomic
                    ? gate.takeAtomicPublish(moreMessages, moreBytes, rejectThis)
                    : gate.takePublish(moreMessages, moreBytes, rejectThis);
        }
        if (!(verdict instanceof Verdict.Refused)) {
            reservedMessages -= count - moreMessages;
            reservedBytes -= bytes - moreBytes;
        }
        return verdict;
    }

    /**
     * Updates the estimated message size. It falls faster than it rises, because the same credit admits more small
     * messages.
     */
    private void learn(long bytes) {
        bytesEach = bytes < bytesEach ? (bytes + bytesEach) / 2 : bytesEach + (bytes - bytesEach + 7) / 8;
    }

    /** Returns the reserved tokens to the tenant's buckets. */
    public void close() {
        if (reservedMessages > 0 || reservedBytes > 0) {
            gate.returnPublish(reservedMessages, reservedBytes);
            reservedMessages = 0;
            reservedBytes = 0;
        }
    }
}
