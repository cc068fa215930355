package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.deferred.DeferredRuns;
import io.sluice.queuegroups.machine.queue.messages.RoutingBudget;

/**
 * Collects the outcomes of one command's sequence numbers in ascending order, records the rejections in the producer,
 * and sends the outcomes to its client as ranges. {@link PublishCommands} creates an instance for each command with new
 * sequence numbers. Each call applies to the next sequence numbers, and {@link #finish} must come last.
 */
final class PublishOutcomes {
    private final GroupContext context;
    private final Producers producers;
    private final ClientKey client;
    private final Producer producer;
    /** The first confirmed sequence number that has not been sent yet. */
    private long confirmFrom;
    /** The next sequence number that has no outcome yet. */
    private long next;

    private long postponedCount;
    /** The number of single rejections with the same reason that {@link #rejectNext} has not sent yet. */
    private int pendingRejectCount;

    private ErrorCode pendingCode = ErrorCode.INTERNAL;
    private String pendingMessage = "";

    /**
     * Starts the outcomes of a command.
     *
     * @param first the sequence number that gets the first outcome
     */
    PublishOutcomes(GroupContext context, Producers producers, ClientKey client, Producer producer, long first) {
        this.context = context;
        this.producers = producers;
        this.client = client;
        this.producer = producer;
        this.confirmFrom = first;
        this.next = first;
    }

    /** Returns the name of the API key that has published the messages. */
    String keyName() {
        return producer.keyName();
    }

    /**
     * Confirms the next sequence numbers. Those whose messages are on their way to a partition are reported as being
     * forwarded instead, and {@link ForwardedPublishes} sends their outcomes later.
     */
    void confirm(long count) {
        flushRejections();
        next += count;
    }

    /**
     * Confirms a message that may have replaced another one under its id, and tells its client whether it did. Returns
     * the hash of {@link DeferredRuns#publishOf}.
     */
    long confirmScheduled(boolean replaced) {
        flushRejections();
        context.emit(client, new ShardEvent.Scheduled(client.sender(), next, replaced));
        return DeferredRuns.publishOf(producer.name(), next++);
    }

    /**
     * Confirms the whole command as one batch of a stream, and reports the offset of its first message. No other
     * outcome may precede this one.
     */
    void confirmAt(long count, long firstOffset) {
        context.emit(client, new ShardEvent.Confirmed(client.sender(), next, next + count - 1, firstOffset));
        next += count;
        confirmFrom = next;
    }

    /**
     * Rejects the next sequence numbers, which uses them up: a retransmission gets the same error code, for as long as
     * the producer records it.
     */
    void reject(long count, ErrorCode code, String message) {
        flushRejections();
        if (count > 0) {
            flushConfirms();
            long last = next + count - 1;
            context.emit(client, new ShardEvent.Rejected(client.sender(), next, last, code, message));
            producers.reject(producer, next, last, code);
            next = last + 1;
            confirmFrom = next;
        }
    }

    /** Like {@link #reject}, for one message. Adjacent rejections with the same reason are sent as one range. */
    void rejectNext(ErrorCode code, String message) {
        if (!message.equals(pendingMessage)) {
            flushRejections();
        }
        pendingCode = code;
        pendingMessage = message;
        pendingRejectCount++;
    }

    private void flushRejections() {
        if (pendingRejectCount > 0) {
            int count = pendingRejectCount;
            pendingRejectCount = 0;
            reject(count, pendingCode, pendingMessage);
        }
    }

    /**
     * Postpones or rejects an atomic publish that has exceeded its routing budget. It is postponed if the tenant had no
     * budget left in this log entry, or a queue or outbox is closed for now. Otherwise it can never fit, and is
     * rejected.
     */
    void overBudget(long count, RoutingBudget budget) {
        if (budget.hasZeroLimit()) {
            postpone(count);
        } else {
            reject(
                    count,
                    ErrorCode.QUOTA_EXCEEDED,
                    "nothing was stored: selectors and subscriptions need more than " + RoutingBudget.MAX_STEPS
                            + " steps for these messages; send fewer at once");
        }
    }

    /** Leaves the last {@code count} sequence numbers of the command unused. The gateway must send them again. */
    void postpone(long count) {
        postponedCount = count;
    }

    /**
     * Sends the pending outcomes, and advances the producer's last sequence number. Postponed sequence numbers are
     * reported as rejected with UNAVAILABLE, but that is not recorded.
     */
    void finish() {
        flushRejections();
        flushConfirms();
        producer.advanceTo(next - 1, context.nowMs());
        if (postponedCount > 0) {
            context.emit(
                    client,
                    new ShardEvent.Rejected(
                            client.sender(),
                            next,
                            next + postponedCount - 1,
                            ErrorCode.UNAVAILABLE,
                            RefusalCause.SEND_THE_REST.text()));
        }
    }

    private void flushConfirms() {
        producers.sendOutcomes(client, producer, confirmFrom, next - 1, ShardEvent.Confirmed::new);
    }
}
