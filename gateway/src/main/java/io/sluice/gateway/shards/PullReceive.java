package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.ShardEvent.Received;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One pull request for messages, like a Kafka fetch or an SQS long poll. It sends the request to the shard, retransmits
 * it if the response is overdue, collects the delivered messages, and passes them to its {@link Client}. The messages
 * are then <em>leased</em>: the shard requeues them unless they are settled in time.
 *
 * <p>To cancel a request that has been sent, it is sent again with a maximum of zero messages. The shard then requeues
 * the messages that it has delivered for it.
 *
 * <p><em>Invariants:</em> the client gets at most one outcome. <em>Confined to:</em> one event loop.
 */
public final class PullReceive implements RetransmissionTimer.Requester {
    private static final int OVERDUE_SWEEPS = 4;
    /**
     * The number of retransmissions after the request's wait time, before the client is refused. Their timeouts add up
     * to 8 s.
     */
    private static final int MAX_REPEATS = 5;

    private final GroupReceives group;
    private final ReceiveRequest parameters;
    private final long order;
    /** The client that gets {@link Client#ended}; null if {@link Client#isCounted} is true. */
    private final @Nullable Client uncounted;

    private final long untilNs;
    private final RetransmissionTimer timer;
    private final TreeMap<Long, Delivered> messages = new TreeMap<>();
    private @Nullable Client client;
    private @Nullable Received response;
    /**
     * The request's {@linkplain Senders sender number}, or 0 until it is sent. The shard treats a number below the last
     * one that it has seen as an old request, so numbers must be assigned in the order of sending.
     */
    private long number;

    private boolean parked;
    private boolean sent;
    private boolean repeated;
    private int repeats;
    /**
     * Whether the next response may be stale: if a node was paused, the leases of the messages may have expired before
     * the response arrived. Such a response is ignored and the request is retransmitted, because the shard sends the
     * response again only if the leases are still valid.
     */
    private boolean doubted;

    /** The parameters of a pull receive; see {@link io.sluice.gateway.spi.Operations.Pull}. */
    public record ReceiveRequest(
            long queueId,
            SubscriptionSpec subscription,
            int maxMessages,
            int maxBytes,
            int waitMs,
            int leaseMs,
            boolean visibility) {
        /** Returns a copy for another partition, or with another wait. */
        public ReceiveRequest at(long otherQueueId, int otherWaitMs) {
            return new ReceiveRequest(
                    otherQueueId, subscription, maxMessages, maxBytes, otherWaitMs, leaseMs, visibility);
        }
    }

    /** Receives the outcome of a pull receive. */
    public interface Client {
        /**
         * Receives the messages in ascending order of delivery tags. The list is empty if the wait timed out.
         *
         * @return false if the client cannot accept the messages. They are then requeued, and that does not count as a
         *     failed delivery
         */
        boolean received(List<Delivered> messages, Received response);

        void refused(Refusal refusal);

        /** Called when the request has ended, also after a cancel, but only if {@link #isCounted} is false. */
        default void ended() {}

        /**
         * Returns whether the request counts towards {@link PullReceives#MAX_OF_TENANT}. If not, the caller must limit
         * such requests through the heap account.
         */
        default boolean isCounted() {
            return true;
        }
    }

    /** @param order a number that rises with each request that is opened in the queue group */
    PullReceive(GroupReceives group, ReceiveRequest parameters, Client client, long order) {
        this.order = order;
        this.group = group;
        this.parameters = parameters;
        this.client = client;
        this.uncounted = client.isCounted() ? null : client;
        this.untilNs = group.shards().timers().nowNs() + parameters.waitMs() * 1_000_000L;
        this.timer = new RetransmissionTimer(group.shards().retransmissions(), this, sweepsUntilOverdue());
        timer.requested();
    }

    QueueReceives.Source source() {
        return new QueueReceives.Source(group.route().groupId, parameters.queueId(), parameters.subscription());
    }

    long order() {
        return order;
    }

    long untilNs() {
        return untilNs;
    }

    private int leftMs() {
        return (int) Math.max(0, (untilNs - group.shards().timers().nowNs()) / 1_000_000);
    }

    private int sweepsUntilOverdue() {
        return OVERDUE_SWEEPS + leftMs() / RetransmissionQueue.SWEEP_MS;
    }

    /**
     * Sends the request to the shard, unless {@link QueueReceives} parks it in the gateway. If this method is never
     * called, the request ends without messages after its wait time.
     */
    public void start() {
        if (group.isOpen(this)) {
            group.start(this);
        }
    }

    /** Marks the request as parked. Its {@link QueueReceives} will send it later, or end its wait. */
    void park() {
        parked = true;
    }

    void send() {
        parked = false;
        sent = true;
        timer.restart(sweepsUntilOverdue());
        group.send(this);
    }

    /** Returns this request's part of a command that is being sent now. */
    ReceiveCommand.Request request() {
        if (number == 0) {
            number = group.shards().senders().add(this::on);
        }
        int maxMessages = client == null ? 0 : parameters.maxMessages();
        return new ReceiveCommand.Request(
                number,
                parameters.queueId(),
                parameters.subscription(),
                maxMessages,
                parameters.maxBytes(),
                leftMs(),
                parameters.leaseMs(),
                parameters.visibility());
    }

    /** Cancels the request. The client gets no outcome. */
    public void cancel() {
        if (number == 0) {
            // The request has not been sent to the shard.
            finish();
        } else if (client != null) {
            client = null;
            messages.clear();
            response = null;
            timer.answered();
            timer.expectSoon();
            group.send(this);
        }
    }

    private void on(ShardEvent event) {
        if (event instanceof Delivered delivered) {
            if (client != null) {
                messages.put(delivered.firstTag(), delivered);
                complete();
            }
        } else if (event instanceof Received received) {
            received(received);
        } else if (event instanceof ShardEvent.Failed failed) {
            refused(Refusal.of(failed));
        } else if (event instanceof ShardEvent.ConsumerClosed closed) {
            // The shard could not read the messages.
            refuseAndCancel(Refusal.of(closed.code(), closed.message()));
        }
    }

    private void received(Received received) {
        if (!received.parts().isEmpty() && doubted) {
            doubted = false;
            repeat();
        } else if (!received.parts().isEmpty()) {
            response = client == null ? null : received;
            complete();
        } else if (client != null && repeated) {
            // The empty response may be false: the shard treats a retransmitted request as already served if a later
            // request arrived before it. So the request is sent again under a new number.
            renew();
        } else {
            completeEmpty();
        }
    }

    void completeEmpty() {
        finish();
        if (client != null) {
            client.received(List.of(), new Received(number, 0, List.of()));
        }
    }

    private void renew() {
        repeated = false;
        group.shards().senders().remove(number);
        number = 0;
        group.send(this);
    }

    private void complete() {
        Received expected = response;
        Client waiting = client;
        if (expected == null || waiting == null) {
            return;
        }
        Received.Part last = expected.parts().get(expected.parts().size() - 1);
        long next = expected.parts().get(0).firstTag();
        List<Delivered> all = new ArrayList<>();
        for (Delivered part = messages.get(next); part != null; part = messages.get(next)) {
            all.add(part);
            next += part.count();
        }
        if (next < last.firstTag() + last.count()) {
            return;
        }
        if (waiting.received(all, expected)) {
            finish();
        } else {
            cancel();
        }
    }

    /** Ends the request, because the shard has refused it. */
    void refused(Refusal refusal) {
        finish();
        if (client != null) {
            client.refused(refusal);
        }
    }

    private void refuseAndCancel(Refusal refusal) {
        if (client != null) {
            client.refused(refusal);
            cancel();
        }
    }

    private void finish() {
        group.shards().senders().remove(number);
        boolean wasOpen = group.isOpen(this);
        group.finished(this, response != null);
        if (wasOpen && uncounted != null) {
            uncounted.ended();
        }
    }

    boolean isCounted() {
        return uncounted == null;
    }

    @Override
    public Route route() {
        return group.route();
    }

    @Override
    public boolean awaitsResponse() {
        return !parked && group.isOpen(this);
    }

    @Override
    public void retransmit() {
        if (!sent) {
            completeEmpty();
            return;
        }
        if (repeats++ == MAX_REPEATS) {
            refuseAndCancel(Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "the shard of queue group " + group.route().group + " does not respond; try again"));
        }
        if (repeats == 1) {
            // The first timeout was as long as the client's wait, so restart with a short one.
            timer.answered();
            timer.expectSoon();
        }
        repeat();
    }

    @Override
    public void leaderChanged() {
        doubted = sent;
        response = null;
        repeat();
    }

    void repeat() {
        if (sent) {
            repeated = true;
            group.send(this);
        }
    }
}
