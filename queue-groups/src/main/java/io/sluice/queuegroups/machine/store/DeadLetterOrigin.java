package io.sluice.queuegroups.machine.store;

import io.sluice.protocol.DeadLetterReason;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * From where messages came to a dead-letter queue, and why. Immutable, so neighbouring runs share one.
 *
 * @param subscriptionId of a topic, else 0
 * @param deliveries how often they were delivered there
 * @param failures how many of these failed
 * @param atMs machine time
 * @param pulledMs when a client of SQS received them first, else 0; format version 1 never has one
 */
public record DeadLetterOrigin(
        long queueId,
        long subscriptionId,
        DeadLetterReason reason,
        int deliveries,
        int failures,
        long atMs,
        long pulledMs) {
    /** Stored with the reason. */
    private static final int PULLED = 128;

    public DeadLetterOrigin(
            long queueId, long subscriptionId, DeadLetterReason reason, int deliveries, int failures, long atMs) {
        this(queueId, subscriptionId, reason, deliveries, failures, atMs, 0);
    }

    /** With the counts and the first receive from an earlier queue, as SQS keeps them along a chain. */
    public DeadLetterOrigin after(DeadLetterOrigin earlier) {
        return new DeadLetterOrigin(
                queueId,
                subscriptionId,
                reason,
                (int) Math.min(Integer.MAX_VALUE, (long) deliveries + earlier.deliveries),
                (int) Math.min(Integer.MAX_VALUE, (long) failures + earlier.failures),
                atMs,
                earlier.pulledMs > 0 ? earlier.pulledMs : pulledMs);
    }

    void write(StateWriter out) {
        out.varint(queueId);
        out.varint(subscriptionId);
        out.u8(reason.wire() | (pulledMs > 0 ? PULLED : 0));
        out.varint(deliveries);
        out.varint(failures);
        out.varint(atMs);
        if (pulledMs > 0) {
            out.varint(pulledMs);
        }
    }

    static DeadLetterOrigin read(StateReader in) {
        long queueId = in.queueId(in.varint());
        long subscriptionId = in.varint();
        int reason = in.u8();
        return new DeadLetterOrigin(
                queueId,
                subscriptionId,
                DeadLetterReason.ofWire(reason & ~PULLED),
                (int) in.varint(),
                (int) in.varint(),
                in.varint(),
                (reason & PULLED) != 0 ? in.varint() : 0);
    }
}
