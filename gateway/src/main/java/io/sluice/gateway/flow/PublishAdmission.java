package io.sluice.gateway.flow;

import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Timers;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * One producer's part of its tenant's publish rates.
 *
 * <p>Tokens are taken when credit is given, not when messages arrive, so that all producers of a tenant together are
 * promised no more than its rate, on whatever loop or node they are. What a client does not use within {@link #RESERVATION_MS}
 * goes back; its credit stays, and what it sends then takes tokens as it arrives.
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

    /** @param reject whether its publishes over a rate are refused: then it is promised nothing, and never waits */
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
     * Takes tokens for the next messages.
     *
     * @param maxCredit that the producer can use; it takes no tokens for more
     * @param leftCredit that it has not used yet
     * @return the credit that they are worth; 0 if the tenant must wait, for as long as its pace says
     */
    public long reserve(long maxCredit, long leftCredit) {
        boolean starved = published && leftCredit < Batch.cost(bytesEach, 1);
        int share = starved ? gate.starvedPublishShare(bytesEach, throttle.waiting()) : share();
        if (share == Integer.MAX_VALUE) {
            // The limits were changed while it waited.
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
        // With credit left and nothing under way, one message of any size may be sent: so 1 is enough for the last one.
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

    /** Why the publish is refused, or null. @param deletes whether it only frees storage */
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

    /** Why a quota refuses a batch, or null. Its tokens are a matter of {@link BatchCredit}. */
    public @Nullable Refusal checkBatch(int count, long bytes, int largestBytes, boolean deletes) {
        long storedBytes = deletes && gate.hasRoomForTombstones(bytes) ? 0 : bytes;
        return gate.checkPublish(count, storedBytes, largestBytes) instanceof Verdict.Refused refused
                ? Refusal.of(refused)
                : null;
    }

    private Verdict takeTokens(int count, long bytes, boolean rejectThis, boolean atomic) {
        if (count == 1 && bytes > reservedBytes) {
            // One message may leave more than a second of the rate owed. What was taken ahead for it is no debt yet.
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

    /** Quick to believe in small messages, of which the same credit lets more through. */
    private void learn(long bytes) {
        bytesEach = bytes < bytesEach ? (bytes + bytesEach) / 2 : bytesEach + (bytes - bytesEach + 7) / 8;
    }

    /** Returns the tokens that it holds. */
    public void close() {
        if (reservedMessages > 0 || reservedBytes > 0) {
            gate.returnPublish(reservedMessages, reservedBytes);
            reservedMessages = 0;
            reservedBytes = 0;
        }
    }
}
