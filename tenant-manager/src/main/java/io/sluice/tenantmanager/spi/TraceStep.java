package io.sluice.tenantmanager.spi;

import java.util.Locale;

/**
 * The content of a trace event: what happened to a message, in which queue, and by which client.
 *
 * @param queue as {@code group/queue}; {@code group/*} for a publish to an exchange
 * @param deliveryCount 0 where it does not apply or is not known
 * @param protocol the client's protocol; empty if the node caused the event
 * @param by the name of the client's API key
 */
public record TraceStep(Kind kind, String queue, int deliveryCount, String protocol, String by, String detail) {
    /** The events of a message. */
    public enum Kind {
        PUBLISHED,
        REJECTED,
        UNCONFIRMED,
        DELIVERED,
        ACKED,
        NACKED,
        DISCARDED,
        RELEASED,
        EXTENDED,
        UNSETTLED,
        DEAD_LETTERED,
        DROPPED;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public boolean isFailure() {
            return switch (this) {
                case PUBLISHED, DELIVERED, ACKED, RELEASED, EXTENDED, UNSETTLED -> false;
                case REJECTED, UNCONFIRMED, NACKED, DISCARDED, DEAD_LETTERED, DROPPED -> true;
            };
        }
    }

    /** Another event with the same queue and client. */
    public TraceStep then(Kind next, String nextDetail) {
        return new TraceStep(next, queue, deliveryCount, protocol, by, nextDetail);
    }
}
