package io.sluice.queuegroups.machine.store;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * The queue from which messages were last dead-lettered, and the reason. The {@link Run} of a dead letter has one,
 * which peeks show and redrives follow. Immutable, so adjacent runs can share one instance.
 *
 * @param queueId the source queue
 * @param subscriptionId the source subscription if the source queue is a topic; otherwise 0
 * @param deliveries how often the source queue delivered the messages; see also {@link #includingEarlier}. 0 for
 *     messages that go to a dead-letter exchange
 * @param failures how many of those deliveries failed
 * @param atMs the machine time at which the messages were dead-lettered
 * @param firstPulledMs when an SQS client first received the messages; 0 if none did, and always in format version 1
 */
public record DeadLetterOrigin(
        long queueId,
        long subscriptionId,
        DeadLetterReason reason,
        int deliveries,
        int failures,
        long atMs,
        long firstPulledMs) {
    /** A flag in the byte that stores the reason. It says that the time of the first receive follows. */
    private static final int HAS_PULLED_TIME = 128;

    public DeadLetterOrigin(
            long queueId, long subscriptionId, DeadLetterReason reason, int deliveries, int failures, long atMs) {
        this(queueId, subscriptionId, reason, deliveries, failures, atMs, /* firstPulledMs= */ 0);
    }

    DeadLetterOrigin withQueueId(long id) {
        return new DeadLetterOrigin(id, subscriptionId, reason, deliveries, failures, atMs, firstPulledMs);
    }

    public DeadLetterOrigin withSubscriptionId(long id) {
        return new DeadLetterOrigin(queueId, id, reason, deliveries, failures, atMs, firstPulledMs);
    }

    /**
     * Returns this origin with the counts and the first receive time of an earlier origin included. SQS accumulates
     * them along a chain of dead-letter queues.
     */
    public DeadLetterOrigin includingEarlier(DeadLetterOrigin earlier) {
        return new DeadLetterOrigin(
                queueId,
                subscriptionId,
                reason,
                (int) Math.min(Integer.MAX_VALUE, (long) deliveries + earlier.deliveries),
                (int) Math.min(Integer.MAX_VALUE, (long) failures + earlier.failures),
                atMs,
                earlier.firstPulledMs > 0 ? earlier.firstPulledMs : firstPulledMs);
    }

    void write(StateWriter out) {
        out.varint(queueId);
        out.varint(subscriptionId);
        out.u8(reason.wire() | (firstPulledMs > 0 ? HAS_PULLED_TIME : 0));
        out.varint(deliveries);
        out.varint(failures);
        out.varint(atMs);
        if (firstPulledMs > 0) {
            out.varint(firstPulledMs);
        }
    }

    static DeadLetterOrigin read(StateReader in) {
        long queueId = in.queueId(in.varint());
        long subscriptionId = in.varint();
        int reason = in.u8();
        return new DeadLetterOrigin(
                queueId,
                subscriptionId,
                DeadLetterReason.ofWire(reason & ~HAS_PULLED_TIME),
                (int) in.varint(),
                (int) in.varint(),
                in.varint(),
                (reason & HAS_PULLED_TIME) != 0 ? in.varint() : 0);
    }
}
