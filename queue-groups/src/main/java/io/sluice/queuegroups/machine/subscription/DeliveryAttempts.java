package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;

/**
 * The delivery history of the messages of one run, also called their <em>attempts</em>. Each {@link Lease} and
 * {@link WaitingRun} has one. It is immutable: each method that records an event returns the new history.
 *
 * <p>Messages that were never delivered share one instance, and so do those that a consumer got once without a failure.
 * So the history takes no heap in the usual case. A delivery to a pull receive always needs an instance.
 *
 * @param deliveries how often the messages were delivered; consumers get this number
 * @param failures how often they were requeued as failed, or their consumer was lost while it had them. A discard and
 *     repeated refusals by the dead-letter queue raise the number too, so it can exceed {@code deliveries}.
 * @param excused how many of the failures happened behind an older message of their consumer, which may therefore not
 *     have started them. These usually do not count when a consumer is lost; see {@link LostConsumer} (ADR 0204)
 * @param suspect whether they are suspects, which {@link SuspectDelivery} delivers without other messages
 * @param exhausted whether they have reached the limit of failures, and no dead-letter queue has taken them yet
 * @param awaitsDeadLetter whether they wait for capacity in the dead-letter queue; no consumer gets them meanwhile, and
 *     they do not block later messages of their key
 * @param discarded whether a consumer discarded them
 * @param pulledMs when a pull receive first got them, or 0 if none did; clients of pull receives get this time
 * @param visibility whether their last delivery had a visibility timeout, as in Amazon SQS. Such a lease has no
 *     back-off, and outside an SQS FIFO queue it does not end with an earlier lease of its key. At the limit of
 *     failures, the message is dead-lettered only when it would be delivered again. Format version 1 never sets this.
 * @param prepaid whether the tenant's usage includes a delivery that reached no client, so that the next one is not
 *     counted
 */
public record DeliveryAttempts(
        int deliveries,
        int failures,
        int excused,
        boolean suspect,
        boolean exhausted,
        boolean awaitsDeadLetter,
        boolean discarded,
        long pulledMs,
        boolean visibility,
        boolean prepaid) {
    public static final DeliveryAttempts NONE =
            new DeliveryAttempts(0, 0, 0, false, false, false, false, 0, false, false);
    private static final DeliveryAttempts FIRST = new DeliveryAttempts(
            /* deliveries= */ 1,
            /* failures= */ 0,
            /* excused= */ 0,
            /* suspect= */ false,
            /* exhausted= */ false,
            /* awaitsDeadLetter= */ false,
            /* discarded= */ false,
            /* pulledMs= */ 0,
            /* visibility= */ false,
            /* prepaid= */ false);

    /** This and the following constants are flags in a snapshot. */
    private static final int SUSPECT = 1;

    private static final int EXHAUSTED = 2;
    private static final int AWAITS_DEAD_LETTER = 4;
    private static final int FAILED = 8;
    private static final int PULLED = 16;
    private static final int DISCARDED = 32;
    private static final int VISIBILITY = 64;
    private static final int PREPAID = 128;

    /** Creates the history of a message that is restored from an archive. */
    public DeliveryAttempts(int deliveries, int failures, int excused) {
        this(
                deliveries,
                failures,
                excused,
                /* suspect= */ false,
                /* exhausted= */ false,
                /* awaitsDeadLetter= */ false,
                /* discarded= */ false,
                /* pulledMs= */ 0,
                /* visibility= */ false,
                /* prepaid= */ false);
    }

    /** Returns the failures that are not excused, which {@link #lost} compares with its limit. */
    int unexcusedFailures() {
        return failures - excused;
    }

    /** Undoes the last delivery, which reached no client, and marks the next one as {@link #prepaid}. */
    DeliveryAttempts unsent() {
        boolean seen = deliveries > 1;
        return new DeliveryAttempts(
                deliveries - 1,
                failures,
                excused,
                suspect,
                exhausted,
                awaitsDeadLetter,
                discarded,
                seen ? pulledMs : 0,
                seen && visibility,
                /* prepaid= */ true);
    }

    /**
     * Counts a delivery to a consumer. The count stops at the largest {@code int}, because a client can release a
     * message again and again for weeks.
     */
    public DeliveryAttempts delivered() {
        return deliveries == 0 && failures == 0
                ? FIRST
                : new DeliveryAttempts(
                        Math.max(deliveries, deliveries + 1),
                        failures,
                        excused,
                        suspect,
                        exhausted,
                        /* awaitsDeadLetter= */ false,
                        discarded,
                        pulledMs,
                        /* visibility= */ false,
                        /* prepaid= */ false);
    }

    /**
     * Counts a delivery to a pull receive.
     *
     * @param withVisibility whether the lease is a {@linkplain #visibility visibility timeout}
     */
    DeliveryAttempts pulled(long nowMs, boolean withVisibility) {
        long firstMs = pulledMs == 0 ? nowMs : pulledMs;
        return new DeliveryAttempts(
                Math.max(deliveries, deliveries + 1),
                failures,
                excused,
                suspect,
                exhausted,
                /* awaitsDeadLetter= */ false,
                discarded,
                firstMs,
                withVisibility,
                /* prepaid= */ false);
    }

    /**
     * Counts a failure without the loss of a consumer: a nack, an ack timeout or an expired lease. The messages are not
     * suspects afterwards.
     *
     * @param max the number of failures, including excused ones, that exhausts the attempts
     */
    DeliveryAttempts failed(int max) {
        return new DeliveryAttempts(
                deliveries,
                failures + 1,
                excused,
                /* suspect= */ false,
                failures + 1 >= max,
                /* awaitsDeadLetter= */ false,
                /* discarded= */ false,
                pulledMs,
                visibility,
                /* prepaid= */ false);
    }

    /** Marks the attempts as exhausted. */
    DeliveryAttempts asExhausted() {
        return new DeliveryAttempts(
                deliveries,
                failures,
                excused,
                suspect,
                /* exhausted= */ true,
                /* awaitsDeadLetter= */ false,
                discarded,
                pulledMs,
                visibility,
                /* prepaid= */ false);
    }

    /**
     * Counts a failure that is not excused, and makes the messages suspects. They may have caused the loss of their
     * consumer, or made it return all its messages.
     *
     * @param max the number of unexcused failures that exhausts the attempts
     */
    DeliveryAttempts lost(int max) {
        return new DeliveryAttempts(
                deliveries,
                failures + 1,
                excused,
                /* suspect= */ true,
                unexcusedFailures() + 1 >= max,
                /* awaitsDeadLetter= */ false,
                /* discarded= */ false,
                pulledMs,
                visibility,
                /* prepaid= */ false);
    }

    /**
     * Counts an excused failure: the consumer returned the messages, or was lost, while it also had an older message.
     * The messages become suspects, and are not exhausted afterwards even if they were before.
     */
    DeliveryAttempts excusedFailure() {
        return new DeliveryAttempts(
                deliveries,
                failures + 1,
                excused + 1,
                /* suspect= */ true,
                /* exhausted= */ false,
                /* awaitsDeadLetter= */ false,
                /* discarded= */ false,
                pulledMs,
                visibility,
                /* prepaid= */ false);
    }

    /** Clears the suspect mark, so that the messages may be checked out beside others. */
    DeliveryAttempts notSuspect() {
        return new DeliveryAttempts(
                deliveries,
                failures,
                excused,
                /* suspect= */ false,
                exhausted,
                awaitsDeadLetter,
                discarded,
                pulledMs,
                visibility,
                prepaid);
    }

    /**
     * Counts a failure for a consumer's discard, and marks the messages as discarded and exhausted.
     *
     * @param max the queue's limit of failures; the failures are raised to at least this number
     */
    DeliveryAttempts discarded(int max) {
        return new DeliveryAttempts(
                deliveries,
                Math.max(failures + 1, max),
                excused,
                /* suspect= */ false,
                /* exhausted= */ true,
                /* awaitsDeadLetter= */ false,
                /* discarded= */ true,
                pulledMs,
                visibility,
                /* prepaid= */ false);
    }

    /**
     * Marks the messages as exhausted and as waiting for the dead-letter queue, which has no capacity for them. Each
     * refusal after the first counts as a failure, so that the back-off grows.
     */
    DeliveryAttempts deadLetterRefused() {
        return new DeliveryAttempts(
                deliveries,
                awaitsDeadLetter ? failures + 1 : failures,
                excused,
                suspect,
                /* exhausted= */ true,
                /* awaitsDeadLetter= */ true,
                discarded,
                pulledMs,
                visibility,
                /* prepaid= */ false);
    }

    /** Ends the wait for the dead-letter queue, because that queue was changed or removed. */
    DeliveryAttempts notAwaitingDeadLetter() {
        return awaitsDeadLetter
                ? new DeliveryAttempts(
                        deliveries,
                        failures,
                        excused,
                        suspect,
                        /* exhausted= */ true,
                        /* awaitsDeadLetter= */ false,
                        discarded,
                        pulledMs,
                        visibility,
                        /* prepaid= */ false)
                : this;
    }

    /** Returns the reason with which the messages are dead-lettered. */
    DeadLetterReason deadLetterReason() {
        return discarded ? DeadLetterReason.DISCARDED : DeadLetterReason.FAILED;
    }

    /**
     * Returns the history that a dead letter keeps. It has at most as many failures as deliveries, and has the time of
     * the first pull receive only after a visibility timeout.
     */
    DeadLetterOrigin deadLetterOrigin(long queueId, long subscriptionId, DeadLetterReason reason, long nowMs) {
        int failed = Math.min(failures, deliveries);
        return new DeadLetterOrigin(
                queueId, subscriptionId, reason, deliveries, failed, nowMs, visibility ? pulledMs : 0);
    }

    void write(StateWriter out) {
        int flags = (suspect ? SUSPECT : 0)
                | (exhausted ? EXHAUSTED : 0)
                | (awaitsDeadLetter ? AWAITS_DEAD_LETTER : 0)
                | (prepaid ? PREPAID : 0)
                | (failures > 0 ? FAILED : 0)
                | (discarded ? DISCARDED : 0)
                | (visibility ? VISIBILITY : 0)
                | (pulledMs > 0 ? PULLED : 0);
        out.u8(flags);
        out.varint(deliveries);
        if (failures > 0) {
            out.varint(failures);
        }
        if (failures > 0 && out.has(FormatFeature.EXCUSED_FAILURES)) {
            out.varint(excused);
        }
        if (pulledMs > 0) {
            out.varint(pulledMs);
        }
    }

    static DeliveryAttempts read(StateReader in) {
        int flags = in.u8();
        int deliveries = (int) in.varint();
        if (flags == 0 && deliveries <= 1) {
            return deliveries == 0 ? NONE : FIRST;
        }
        int failures = (flags & FAILED) != 0 ? (int) in.varint() : 0;
        int excused = failures > 0 && in.has(FormatFeature.EXCUSED_FAILURES) ? (int) in.varint() : 0;
        long pulledMs = (flags & PULLED) != 0 ? in.varint() : 0;
        return new DeliveryAttempts(
                deliveries,
                failures,
                excused,
                (flags & SUSPECT) != 0,
                (flags & EXHAUSTED) != 0,
                (flags & AWAITS_DEAD_LETTER) != 0,
                (flags & DISCARDED) != 0,
                pulledMs,
                (flags & VISIBILITY) != 0,
                (flags & PREPAID) != 0);
    }
}
