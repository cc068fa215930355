package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.command.Standing;

/**
 * Decides which messages of a lost consumer count as failed, and which of them become suspects (ADR 0129).
 * {@link SubscriptionConsumers#removeLost} creates one when the consumer's grace has ended. Only messages up to
 * {@link Subscriber#lastBlamedTag} can fail, so none does if the gateway was lost.
 *
 * <p>A loss exhausts a message's attempts only if the client had no other message, because any of them may have been
 * the cause. There are two exceptions. One is the suspect or oldest message after several failures beyond the limit: it
 * may take longer than the suspect timeout to kill its consumers, which then always have other messages too. The other
 * is the oldest message where {@linkplain #failsOnlyOldest only that one fails}. The failure of a message behind the
 * oldest one is {@linkplain DeliveryAttempts#excused excused}, because the client may only have prefetched it (ADR
 * 0204).
 *
 * @param failsAll whether the consumer's protocol counts a failure for each unacked message, as AMQP brokers do; even
 *     then only the suspect fails if one isolated the consumer
 * @param maxFailures the queue's {@code maxDeliveries}
 */
record LostConsumer(
        Subscriber subscriber,
        boolean failsAll,
        int maxFailures,
        CheckedOutMessages checkedOut,
        ReturnedMessages returned) {
    /** How many losses beyond the limit a suspect may have while its client also has other messages. */
    private static final int MAX_INCONCLUSIVE_LOSSES = 16;

    /**
     * The lowest limit of unexcused failures. A program that exits after each message is lost once with a message that
     * it never started.
     */
    private static final int MIN_UNEXCUSED_FAILURES = 2;

    /** As an end of the suspects' positions: no message becomes a suspect by its position. */
    private static final long NO_SUSPECTS = 0;
    /** As an end of the suspects' positions: every failed message becomes a suspect. */
    private static final long ALL_SUSPECTS = Long.MAX_VALUE;

    /**
     * Fails the one message that most likely caused the loss, which is the isolating suspect or the oldest message:
     * ends its lease, and requeues or dead-letters it. Fails none here if no unacked message can have caused the loss,
     * or if the client's oldest one is in another partition.
     *
     * @return the other messages that the caller must fail. Without {@link #failsAll}, the others fail only if the
     *     oldest message has failed before or is in another partition, and the queue has suspect timeouts
     */
    DepartedConsumers.FailedRange failLikelyCause() {
        long oldestTag = subscriber.firstLeasedTag();
        long lastTag = Math.min(subscriber.lastBlamedTag(), subscriber.lastTag());
        Lease oldest = subscriber.leaseOf(oldestTag);
        if (oldest == null || oldestTag > lastTag) {
            return DepartedConsumers.FailedRange.NONE;
        }
        Standing standing = standing(oldestTag, lastTag);
        DeliveryAttempts attempts = oldest.attempts();
        if (standing == Standing.FIRST || standing == Standing.ALONE || failsOnlyOldest()) {
            if (standing != Standing.BEHIND) {
                fail(oldestTag, failsAll ? NO_SUSPECTS : ALL_SUSPECTS, unexcusedLimit(attempts, standing));
            }
        } else if (standing == Standing.TRIED) {
            fail(suspectTag(lastTag), ALL_SUSPECTS, (long) maxFailures + MAX_INCONCLUSIVE_LOSSES);
        } else if (standing == Standing.OLDEST && !failsAll && attempts.failures() == 0) {
            fail(oldestTag, ALL_SUSPECTS, (long) maxFailures + SuspectTimeouts.MAX_DOUBLINGS);
        } else {
            long suspectsEnd = failsAll ? endOfLastAttempts(lastTag) : NO_SUSPECTS;
            if (standing == Standing.OLDEST) {
                fail(oldestTag, suspectsEnd, (long) maxFailures + SuspectTimeouts.MAX_DOUBLINGS);
            }
            return new DepartedConsumers.FailedRange(lastTag, suspectsEnd, failsAll);
        }
        return DepartedConsumers.FailedRange.NONE;
    }

    /**
     * Returns the tag of the suspect. The gateway's suspect timeout may outlast that of the partition, and the suspect
     * is then the consumer's last message.
     */
    private long suspectTag(long lastTag) {
        Lease suspect = subscriber.isolatingSuspect();
        return Math.min(lastTag, suspect == null ? subscriber.lastLeasedTag() : suspect.firstTag());
    }

    /**
     * Returns whether only the oldest message fails. That is so in a queue without suspect timeouts, unless the
     * protocol {@link #failsAll}.
     */
    private boolean failsOnlyOldest() {
        return !failsAll && !checkedOut.suspectTimeouts.areEnabled();
    }

    /** Returns how the consumer's messages ranked at the client: as its gateway reported, or else by its leases. */
    private Standing standing(long oldestTag, long lastTag) {
        if (subscriber.standing() != Standing.WHOLE) {
            return subscriber.standing();
        }
        Lease suspect = subscriber.isolatingSuspect();
        if (!hasSeveralUpTo(lastTag)) {
            return oldestTag == 1 ? Standing.FIRST : Standing.ALONE;
        }
        return suspect != null && suspect.firstTag() <= lastTag ? Standing.TRIED : Standing.OLDEST;
    }

    /** Returns whether more than one message up to that tag is checked out. */
    private boolean hasSeveralUpTo(long upToTag) {
        long second = subscriber.firstLeasedTag() + 1;
        return second <= upToTag
                && (subscriber.isCheckedOut(second)
                        || subscriber.leases(second, upToTag).iterator().hasNext());
    }

    /**
     * Returns the limit of unexcused failures for the client's only or oldest message. If the client was never sent
     * another message, no other can have ended it, so the excused failures count too. Otherwise the client may have
     * exited after the previous message, just when this one arrived.
     */
    private long unexcusedLimit(DeliveryAttempts attempts, Standing standing) {
        if (standing == Standing.FIRST || attempts.excused() == 0) {
            return (long) maxFailures - attempts.excused();
        }
        return Math.max(maxFailures, MIN_UNEXCUSED_FAILURES);
    }

    /**
     * Returns the position after the last message that has at most one attempt left after this loss, or
     * {@link #NO_SUSPECTS} if there is none. Suspects are delivered first, so all messages before that position become
     * suspects too, which keeps their order.
     */
    private long endOfLastAttempts(long lastTag) {
        long end = NO_SUSPECTS;
        for (Lease lease : subscriber.leases(1, lastTag)) {
            if (lease.attempts().failures() + 2L >= maxFailures) {
                end = Math.max(end, lease.run().endPosition());
            }
        }
        return end;
    }

    /**
     * Ends the lease of one message, and counts the loss as its failure.
     *
     * @param suspectsEnd see {@link ReturnedMessages#failAfterLoss}
     * @param maxUnexcused the number of unexcused failures that exhausts its attempts
     */
    private void fail(long tag, long suspectsEnd, long maxUnexcused) {
        checkedOut.checkIn(subscriber, tag, tag, lease -> {
            DeliveryAttempts lost = lease.attempts().lost((int) Math.min(Integer.MAX_VALUE, maxUnexcused));
            returned.failAfterLoss(lease.run(), lost, suspectsEnd, failsAll);
        });
    }
}
