package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.DeliveryLocations;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.SharedPrefetches;
import io.sluice.queuegroups.machine.subscription.Subscriber;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the consumers of all queues of one group by client, and removes those whose connection was lost.
 * {@link SubscriberCommands} finds and changes consumers through it, and the group's ticks end their grace periods.
 *
 * <p>A consumer without a connection is <em>detached</em>. It keeps its unacked messages for a grace period, during
 * which another connection may take it over.
 *
 * <p><em>Invariants:</em> the index contains exactly the consumers of the queues' subscriptions, each under its current
 * {@link ClientKey}.
 */
public final class Consumers {
    final SharedPrefetches shared = new SharedPrefetches();

    private final GroupContext context;
    private final Queues queues;
    private final Map<ClientKey, Subscriber> consumers = new LinkedHashMap<>();
    /** No grace period ends before this machine time; {@link Run#NEVER} if no tick needs to check for one. */
    private long nextGraceEndMs = Run.NEVER;

    Consumers(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    Queue queue(Subscriber subscriber) {
        return Objects.requireNonNull(queues.find(subscriber.queueId()));
    }

    Subscription subscription(Subscriber subscriber) {
        return Objects.requireNonNull(queue(subscriber).subscription(subscriber.subscriptionId()));
    }

    /** Schedules the consumer's subscription for a dispatch, after its credit or its unacked messages have changed. */
    void touch(Subscriber subscriber) {
        queues.scheduler().touch(queue(subscriber), subscription(subscriber));
    }

    /**
     * Returns the client's consumer, or null if it has none. The lookup goes through the subscription, so that a
     * running state capture can write the subscription before the consumer changes.
     */
    @Nullable
    Subscriber get(ClientKey client) {
        Subscriber subscriber = consumers.get(client);
        return subscriber == null ? null : subscription(subscriber).find(client);
    }

    void add(Subscription subscription, Subscriber subscriber) {
        consumers.put(subscriber.client(), subscriber);
        subscription.consumers().add(subscriber);
    }

    private void unregister(Subscriber subscriber) {
        consumers.remove(subscriber.client());
        shared.leave(subscriber);
    }

    /** Marks consumers as ready if their shared prefetch has capacity again. Call it before a dispatch. */
    void wakeShared() {
        if (shared.anyReopened()) {
            shared.drainReopened(this::scheduleInOrder);
        }
    }

    /** Schedules the consumers that share one prefetch, so that the next dispatch serves them in the given order. */
    private void scheduleInOrder(List<Subscriber> members) {
        Subscriber last = members.get(members.size() - 1);
        subscription(last).consumers().unmarkReady(last);
        members.forEach(member -> subscription(member).consumers().update(member));
        for (int i = members.size() - 1; i >= 0; i--) {
            queues.scheduler().touchFirst(queue(members.get(i)), subscription(members.get(i)));
        }
        context.shard().countTouchedRuns(members.size());
    }

    /** Transfers the consumer to another connection under a new epoch. The consumer leaves its shared prefetch. */
    void takeOver(Subscriber subscriber, ClientKey client, int epoch, AttachConsumerCommand attach) {
        unregister(subscriber);
        subscription(subscriber).consumers().takeOver(subscriber, client, epoch, attach);
        consumers.put(client, subscriber);
    }

    /**
     * Removes the consumer without notifying its client. Its unacked messages are requeued, in later ticks if they are
     * many, and do not count as failed.
     */
    void remove(Subscriber subscriber) {
        unregister(subscriber);
        subscription(subscriber).consumers().remove(subscriber);
        touch(subscriber);
    }

    /**
     * Closes the consumers and waiting pull receives of a work queue that have a selector, if the new definition allows
     * none. It allows them if the queue stays a work queue, and either has priorities or has lanes under neither
     * definition. An outdated definition closes nothing. Call it before the queue gets the definition.
     */
    void closeSelective(QueueDefinition next) {
        Queue queue = queues.find(next.queueId());
        // A queue still has its lanes after the option that created them was removed.
        boolean hadLanes = queue != null && queue.definition().needsLanes();
        boolean allows = next.form() == GroupForm.WORK && (next.hasPriority() || !next.needsLanes() && !hadLanes);
        if (allows
                || queue == null
                || queue.backlog() == null
                || queue.definition().controlIndex() > next.controlIndex()) {
            return;
        }
        String why = "queue " + next.name()
                + " got fairBy or another form, or lost priority: subscribe again without this selector";
        for (Subscription subscription : queue.subscriptions()) {
            for (Subscriber subscriber : subscription.subscribers().stream()
                    .filter(Subscriber::hasSelector)
                    .toList()) {
                remove(subscriber);
                subscription.announceClosed(subscriber, ErrorCode.FORBIDDEN, why);
            }
            Pulls pulls = subscription.pulls();
            if (pulls != null) {
                pulls.refuseWithSelectors(ErrorCode.FORBIDDEN, why);
            }
        }
    }

    /**
     * Removes a detached consumer whose grace period has ended or is 0, requeues its unacked messages, and sends its
     * client the event that it is closed. Messages up to the suspect tag (see {@link #detach}) may count as failed, and
     * so be dead-lettered; {@code LostConsumer} decides which.
     *
     * @param failsAll whether the client's protocol counts a failure for each of those messages
     */
    void expire(Subscriber subscriber, boolean failsAll) {
        unregister(subscriber);
        Subscription subscription = subscription(subscriber);
        subscription.consumers().removeLost(subscriber, failsAll);
        subscription.announceClosed(subscriber, ErrorCode.NOT_FOUND, "the grace of its lost connection is over");
        touch(subscriber);
    }

    /**
     * Starts the grace period of a consumer whose connection has ended.
     *
     * @param suspectTag the highest tag of a message that may have made the client fail; 0 for none
     */
    void detach(Subscriber subscriber, long graceMs, long suspectTag) {
        long untilMs = context.nowMs() + Math.min(graceMs, Run.NEVER / 4);
        subscriber.detach(untilMs, suspectTag);
        subscription(subscriber).consumers().update(subscriber);
        nextGraceEndMs = Math.min(nextGraceEndMs, untilMs);
        touch(subscriber);
    }

    /**
     * Detaches or removes the given clients' consumers of one subscription, and removes their waiting pull receives. No
     * message counts as failed, and the clients get no event. Messages that they have pulled stay checked out.
     *
     * @param lost selects the clients: those of a lost gateway, or all when {@link QueueCarryOver} closes them
     * @param graceMs the grace period of resumable consumers, unless they are already detached. If it is 0, or a
     *     consumer is not resumable, the consumer is removed immediately
     */
    public void detachOrRemove(Queue queue, Subscription subscription, Predicate<ClientKey> lost, long graceMs) {
        queues.scheduler().touch(queue, subscription);
        Pulls pulls = subscription.pulls();
        if (pulls != null) {
            pulls.removeLostGateways(lost);
        }
        for (Subscriber subscriber : List.copyOf(subscription.subscribers())) {
            if (!lost.test(subscriber.client())) {
                continue;
            }
            if (graceMs <= 0 || !subscriber.resumable()) {
                remove(subscriber);
            } else if (subscriber.attached()) {
                detach(subscriber, graceMs, 0);
            }
        }
    }

    /**
     * Removes the detached consumers whose grace period has ended, as far as the budget allows. None is removed during
     * a suspension that stops leases, or shortly after an outage, a suspension or a move.
     */
    void tick(WorkBudget budget) {
        if (nextDueMs() > context.nowMs()) {
            return;
        }
        if (context.nowMs() < context.idleClock().graceEndMs()) {
            // Allow extra time after an outage, which may have delayed the request to resume a consumer.
            nextGraceEndMs = context.idleClock().graceEndMs();
            return;
        }
        nextGraceEndMs = Run.NEVER;
        for (Subscriber subscriber : List.copyOf(consumers.values())) {
            if (subscriber.attached()) {
                continue;
            }
            if (subscriber.detachedUntilMs() <= context.nowMs()
                    && budget.take(1 + subscriber.leaseCount())
                    && budget.visit()) {
                expire(subscriber, false);
            } else {
                nextGraceEndMs = Math.min(nextGraceEndMs, subscriber.detachedUntilMs());
            }
        }
    }

    /**
     * Returns the machine time at which the next grace period ends, or {@link Run#NEVER} if there is none or a
     * suspension stops leases. The result may be too early, but never too late.
     */
    long nextDueMs() {
        return context.idleClock().suspendsLeases() ? Run.NEVER : nextGraceEndMs;
    }

    /** Empties the index after a move. It requeues no messages, and notifies no client. */
    void clear() {
        consumers.values().forEach(shared::leave);
        consumers.clear();
    }

    /**
     * Sends every consumer an error that makes it retry its settlements, which may have been dropped while the group
     * was held for a move.
     */
    void requestRetry() {
        String message = "the queue group was held for a move; retry";
        for (ClientKey client : consumers.keySet()) {
            context.fail(client, CommandType.SETTLE, ErrorCode.UNAVAILABLE, message);
        }
    }

    /** Unregisters the consumers of a subscription that is about to be closed. */
    void unregisterAll(Subscription subscription) {
        subscription.subscribers().forEach(this::unregister);
    }

    /** Sends every consumer's client the event that it is closed, but removes no consumer. */
    void announceClosed(ErrorCode code, String why) {
        for (Subscriber subscriber : consumers.values()) {
            ClientKey client = subscriber.client();
            context.emit(client, new ShardEvent.ConsumerClosed(client.sender(), subscriber.epoch(), code, why));
        }
    }

    /**
     * Responds to a gateway's query about a consumer. Resends the deliveries after the given tag, or reports that the
     * consumer does not exist. Repeats the consumer's role, if it has one, since that event may have been lost. Sends
     * nothing for an existing consumer if the query has another epoch. Changes no state.
     */
    public void respond(long origin, ConsumerAsk ask, BiConsumer<ClientKey, Effect> emit) {
        ClientKey client = new ClientKey(origin, ask.sender());
        Subscriber subscriber = get(client);
        if (subscriber == null) {
            emit.accept(client, unknownConsumer(ask.sender(), ask.epoch()));
        } else if (subscriber.epoch() == ask.epoch()) {
            subscription(subscriber).consumers().announceRole(subscriber, emit);
            if (subscriber.timedOut()) {
                // The gateway's report of the recovery may have been lost.
                long tag = ShardEvent.AckOverdue.TIMED_OUT;
                emit.accept(client, new ShardEvent.AckOverdue(ask.sender(), ask.epoch(), tag, /* timeoutMs= */ 0));
            }
            if (ask.afterTag() != ConsumerAsk.NO_TAG) {
                subscription(subscriber).consumers().resend(subscriber, ask, emit);
                emit.accept(client, subscriber.state());
            }
        }
    }

    /**
     * Returns the current locations of an earlier delivery to a consumer or a pull receive; see
     * {@link DeliveryLocations}. The list is empty if the queue or the recipient no longer exists, or the consumer has
     * another epoch. Changes no state.
     */
    public List<Effect.Deliver> locate(long origin, Effect.Deliver deliver) {
        Queue queue = queues.find(deliver.queueId());
        Subscriber holder =
                queue == null ? null : holder(queue, new ClientKey(origin, deliver.sender()), deliver.epoch());
        return queue == null || holder == null ? List.of() : DeliveryLocations.of(deliver, holder, queue.definition());
    }

    /**
     * Returns the client's consumer if it has this epoch. For a client without a consumer, returns the subscriber to
     * which the messages of its pull receive are checked out. Otherwise returns null.
     */
    private @Nullable Subscriber holder(Queue queue, ClientKey client, int epoch) {
        Subscriber consumer = get(client);
        if (consumer != null) {
            return consumer.epoch() == epoch ? consumer : null;
        }
        for (Subscription subscription : queue.subscriptions()) {
            Pulls pulls = subscription.pulls();
            Subscriber holder = pulls == null ? null : pulls.holderOf(client);
            if (holder != null) {
                return holder;
            }
        }
        return null;
    }

    /** Returns the event that tells a gateway that its consumer no longer exists. */
    public static Effect unknownConsumer(long sender, int epoch) {
        String message = "the shard closed this consumer while its gateway was unreachable; subscribe again";
        return new ShardEvent.ConsumerClosed(sender, epoch, ErrorCode.UNAVAILABLE, message);
    }

    public Collection<Subscriber> all() {
        return consumers.values();
    }

    void verify() {
        shared.verify(consumers);
        int subscribed = 0;
        for (Queue queue : queues.all()) {
            for (Subscription subscription : queue.subscriptions()) {
                subscribed += subscription.subscribers().size();
                subscription.subscribers().forEach(this::verify);
            }
        }
        Check.same(subscribed, consumers.size(), "consumers of a group");
    }

    private void verify(Subscriber subscriber) {
        Check.that(consumers.get(subscriber.client()) == subscriber, "a consumer is not registered");
        long untilMs =
                Math.max(subscriber.detachedUntilMs(), context.idleClock().graceEndMs());
        Check.that(subscriber.attached() || untilMs >= nextGraceEndMs, "a grace period never ends");
    }

    /** Writes the order of the consumers. The consumers themselves are stored with their queues. */
    void write(StateWriter out) {
        out.i64(nextGraceEndMs);
        out.varint(consumers.size());
        for (Subscriber subscriber : consumers.values()) {
            out.varint(subscriber.queueId());
            out.varint(subscriber.subscriptionId());
            subscriber.client().write(out);
        }
        shared.write(out);
    }

    /**
     * Rebuilds the index, and skips consumers that are missing from their subscription. Only a quarantined group has
     * such consumers, and its shard must still be able to start.
     */
    void read(StateReader in) {
        nextGraceEndMs = in.i64();
        for (int left = in.count(); left > 0; left--) {
            Queue queue = queues.find(in.queueId(in.varint()));
            long subscriptionId = in.varint();
            ClientKey client = ClientKey.read(in);
            Subscription subscription = queue == null ? null : queue.subscription(subscriptionId);
            Subscriber subscriber = subscription == null ? null : subscription.find(client);
            if (subscriber != null) {
                consumers.put(client, subscriber);
            }
        }
        shared.read(in, consumers);
    }
}
