package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import io.sluice.queuegroups.api.command.TimeoutState;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.queue.topic.OffsetAcks;
import io.sluice.queuegroups.machine.subscription.Subscriber;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.TimedOutConsumers;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Applies the commands of a group's consumers, as opposed to its pull receives, and responds to them. */
final class SubscriberCommands {
    private static final String DISPLACED = "this exclusive consumer missed an ack timeout, and another consumer has"
            + " taken its place: settle messages sooner, or raise the queue's ackTimeoutMs";

    /** Looking at this many unsettled runs counts as one touched run in the work of a command. */
    private static final int RUNS_PER_TOUCHED_RUN = 32;

    private final GroupContext context;
    private final Queues queues;
    private final Consumers consumers;
    private final SessionStates sessionStates;
    private final TemporaryQueues temporaryQueues;

    SubscriberCommands(
            GroupContext context,
            Queues queues,
            Consumers consumers,
            SessionStates sessionStates,
            TemporaryQueues temporaryQueues) {
        this.context = context;
        this.queues = queues;
        this.consumers = consumers;
        this.sessionStates = sessionStates;
        this.temporaryQueues = temporaryQueues;
    }

    /**
     * Applies a SUBSCRIBE. If the consumer already exists, it retains its epoch, subscription and options, takes the
     * command's prefetch, and gets the response again. A subscription may lose its other consumers; see
     * {@link #removeOthers}.
     *
     * @param epochs supplies the epoch of a new consumer
     */
    void subscribe(CommandReader command, IntSupplier epochs) {
        SubscribeCommand subscribe = SubscribeCommand.read(command.payload());
        ClientKey client = ClientKey.of(command);
        Subscriber existing = consumers.get(client);
        Subscription subscription = join(command, subscribe, existing);
        if (subscription == null) {
            return;
        }
        ConsumerRank rank = subscribe.subscription().rank();
        Subscriber subscriber =
                existing == null ? subscription.consumers().newSubscriber(client, epochs.getAsInt(), rank) : existing;
        if (existing == null && subscribe.subscription().exclusive()) {
            subscriber.markExclusive();
        }
        String where = subscribe.subscription().where();
        if (existing == null && !where.isEmpty() && subscription.dispatcher().supportsSelectors()) {
            subscription.selectorFilter().addConsumer(subscriber, Selector.parse(where));
        }
        if (existing == null) {
            subscriber.setResumable(subscribe.resumable());
        }
        if (subscribe.part()) {
            subscriber.becomePart();
        }
        subscriber.setPrefetch(subscribe.prefetchCount(), subscribe.prefetchBytes());
        Subscriber displaced = existing == null ? subscription.consumers().displaceable() : null;
        consumers.add(subscription, subscriber);
        if (displaced != null) {
            consumers.remove(displaced);
            subscription.announceClosed(displaced, ErrorCode.ALREADY_EXISTS, DISPLACED);
        }
        context.emit(client, subscription.consumers().subscribedEvent(subscriber, lowestUnackedOffset(subscriber)));
        if (consumers.queue(subscriber).definition().partitions() > 1
                && Partitions.isUnnamed(subscribe.subscription().name())) {
            removeOthers(subscription, client);
        }
        consumers.touch(subscriber);
    }

    /** Returns the lowest offset that the consumer's subscription has not acked, or 0 outside a stream. */
    private long lowestUnackedOffset(Subscriber subscriber) {
        Queue queue = consumers.queue(subscriber);
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named == null || !queue.definition().isStream() || !context.shard().has(FormatFeature.SUBSCRIPTION_MODES)) {
            return 0;
        }
        context.shard().countTouchedRuns(consumers.subscription(subscriber).unsettledRuns() / RUNS_PER_TOUCHED_RUN);
        return Objects.requireNonNull(named.topicSubscriptions().find(subscriber.subscriptionId()))
                .stats()
                .offset();
    }

    /**
     * Removes the other consumers of a partitioned queue's unnamed subscription. They belong to the same client, on a
     * lost connection. Otherwise their unacked messages would be redelivered only after their grace period, and out of
     * order.
     */
    private void removeOthers(Subscription subscription, ClientKey client) {
        for (Subscriber other : List.copyOf(subscription.subscribers())) {
            if (!other.client().equals(client) && consumers.get(other.client()) != null) {
                consumers.remove(other);
                subscription.announceClosed(other, ErrorCode.FORBIDDEN, "another connection took this consumer over");
            }
        }
    }

    /**
     * Returns the subscription for the consumer, and may create it. After sending a refusal, returns null.
     *
     * @param existing the consumer that the client already has under this sender number, or null
     */
    private @Nullable Subscription join(
            CommandReader command, SubscribeCommand subscribe, @Nullable Subscriber existing) {
        Queue queue = queues.find(subscribe.queueId());
        if (queue == null) {
            context.fail(command, ErrorCode.NOT_FOUND, RefusalCause.NO_QUEUE.text());
            return null;
        }
        if (existing != null && existing.queueId() != subscribe.queueId()) {
            context.fail(command, ErrorCode.ALREADY_EXISTS, "this consumer number is subscribed to another queue");
            return null;
        }
        return existing != null
                ? consumers.subscription(existing)
                : sessionStates
                        .access()
                        .join(queue, command.origin(), subscribe, (code, why) -> context.fail(command, code, why));
    }

    /**
     * Applies an UNSUBSCRIBE, which removes the consumer and requeues its unacked messages without a failure. If the
     * subscription cannot be deleted as requested, the consumer is removed anyway.
     */
    void unsubscribe(CommandReader command) {
        UnsubscribeCommand unsubscribe = UnsubscribeCommand.read(command.payload());
        Subscriber subscriber = consumers.get(ClientKey.of(command));
        if (subscriber == null) {
            context.fail(command, ErrorCode.NOT_FOUND, "no such consumer");
        } else {
            Subscription subscription = consumers.subscription(subscriber);
            awaitReconnect(subscriber, unsubscribe.returnMs());
            requeueUnsent(subscriber, unsubscribe.firstUnsentTag());
            String deleteRefusal = unsubscribe.delete() ? deleteWithConsumer(subscriber) : null;
            consumers.remove(subscriber);
            subscription.announceClosed(
                    subscriber,
                    deleteRefusal == null ? ErrorCode.NOT_FOUND : ErrorCode.FORBIDDEN,
                    deleteRefusal == null ? "unsubscribed" : "unsubscribed, but " + deleteRefusal);
        }
    }

    /**
     * Requeues the messages from {@code firstTag} on, which the gateway never sent to the client. Their delivery is not
     * counted. Call it before the consumer is removed or detached.
     *
     * @param firstTag 0 if all messages were sent
     */
    private void requeueUnsent(Subscriber subscriber, long firstTag) {
        long lastTag = subscriber.state().lastTag();
        if (firstTag > 0 && firstTag <= lastTag) {
            Settlement unsent =
                    new Settlement(Outcome.RELEASE, ReturnReason.UNSENT, /* delayMs= */ 0, firstTag, lastTag);
            consumers.subscription(subscriber).settle(subscriber, unsent);
        }
    }

    /**
     * Lets the consumer's queue and subscription count as in use while its client reconnects. Call it before the
     * consumer is removed or detached.
     *
     * @param reconnectMs 0 if the client is not expected to reconnect
     */
    private void awaitReconnect(Subscriber subscriber, int reconnectMs) {
        if (reconnectMs > 0) {
            temporaryQueues.consumersLost(subscriber.queueId(), reconnectMs);
            NamedSubscriptions named = consumers.queue(subscriber).namedSubscriptions();
            if (named != null) {
                Objects.requireNonNull(named.topicSubscriptions().find(subscriber.subscriptionId()))
                        .awaitClient(reconnectMs);
            }
        }
    }

    /** Marks the subscription to be deleted with this consumer. Returns the reason if that is not possible, or null. */
    private @Nullable String deleteWithConsumer(Subscriber subscriber) {
        NamedSubscriptions named =
                Objects.requireNonNull(queues.find(subscriber.queueId())).namedSubscriptions();
        return named == null
                ? "a work queue has no subscription to delete"
                : named.endWithConsumer(subscriber.subscriptionId());
    }

    /** Applies the result of a selector scan by the leader. */
    void applySelectorScan(CommandReader command) {
        SelectorScanCommand scan = SelectorScanCommand.read(command.payload());
        Queue queue = queues.find(scan.queueId());
        Subscription subscription = queue == null ? null : queue.subscription(scan.subscriptionId());
        if (queue != null && subscription != null) {
            subscription.selectorFilter().accept(scan);
            queues.scheduler().touch(queue, subscription);
        }
    }

    void setPrefetch(CommandReader command) {
        SetPrefetchCommand changed = SetPrefetchCommand.read(command.payload());
        Subscriber subscriber = findOrRefuse(command);
        if (subscriber != null) {
            subscriber.setPrefetch(changed.prefetchCount(), changed.prefetchBytes());
            if (changed.shares()) {
                consumers.shared.share(
                        subscriber, changed.shared().id(), changed.shared().count());
            }
            if (changed.stop()) {
                consumers.subscription(subscriber).consumers().stop(subscriber);
            }
            consumers.subscription(subscriber).consumers().update(subscriber);
            consumers.touch(subscriber);
            ShardEvent.ConsumerState state = subscriber.state();
            context.emit(subscriber.client(), state);
            if (changed.number() != 0) {
                context.emit(
                        subscriber.client(),
                        new ShardEvent.PrefetchApplied(
                                state.sender(), state.epoch(), changed.number(), state.lastTag()));
            }
        }
    }

    /**
     * Applies a SETTLE. It contains <em>frames</em>, which are the client's ACKs and NACKs, numbered from 1 in each
     * epoch. A command without a new frame settles nothing, and one after a gap is refused.
     */
    void settle(CommandReader command, MessageArea area, int firstOrdinal) {
        SettleCommand settle = SettleCommand.read(command.payload());
        LoggedReasons reasons = LoggedReasons.of(settle.reasons(), area, firstOrdinal, context);
        long firstFrame = settle.lastFrame() - settle.frames() + 1;
        Subscriber subscriber = findOrRefuse(command);
        if (subscriber == null) {
            return;
        }
        if (subscriber.epoch() != settle.epoch()) {
            context.fail(command, ErrorCode.FORBIDDEN, "settlement of an older consumer epoch");
            return;
        }
        long acked = 0;
        if (firstFrame > subscriber.settledFrames() + 1) {
            String gap = "settlement " + firstFrame + " came where " + (subscriber.settledFrames() + 1) + " is due";
            context.fail(command, ErrorCode.OUT_OF_SEQUENCE, gap);
        } else if (settle.lastFrame() > subscriber.settledFrames()) {
            subscriber.setSettledFrames(settle.lastFrame());
            acked = apply(subscriber, settle.settlements(), reasons);
            if (settle.sent() != null) {
                consumers.subscription(subscriber).consumers().recordClientTags(subscriber, settle.sent());
            }
            setTimeoutState(subscriber, settle.timeoutState());
        } else if (settle.frames() == 0 && settle.lastFrame() == subscriber.settledFrames()) {
            setTimeoutState(subscriber, settle.timeoutState());
        }
        ClientKey client = ClientKey.of(command);
        context.emit(client, new Effect.Settled(client.sender(), settle.epoch(), subscriber.settledFrames(), acked));
    }

    /** Applies an ACK_OFFSETS, whose sender is not the consumer itself. */
    void ackOffsets(CommandReader command) {
        AckOffsetsCommand acks = AckOffsetsCommand.read(command.payload());
        Subscriber subscriber = consumers.get(new ClientKey(command.origin(), acks.consumer()));
        if (subscriber == null || subscriber.epoch() != acks.epoch()) {
            context.fail(command, ErrorCode.NOT_FOUND, "the consumer has ended: ack again when it has reconnected");
            return;
        }
        Queue queue = consumers.queue(subscriber);
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named == null || !queue.definition().isStream()) {
            context.fail(command, ErrorCode.CONFLICT, "the queue is no longer a stream, so it has no offsets to ack");
            return;
        }
        OffsetAcks.Result result = named.topicSubscriptions().offsetAcks().apply(subscriber.subscriptionId(), acks);
        consumers.touch(subscriber);
        if (result.settledCount() > 0) {
            context.emit(
                    subscriber.client(),
                    new Effect.Settled(
                            acks.consumer(), acks.epoch(), subscriber.settledFrames(), result.settledCount()));
        }
        context.emit(ClientKey.of(command), new ShardEvent.Decided(command.sender(), result.problems()));
    }

    private void setTimeoutState(Subscriber subscriber, TimeoutState state) {
        if (state != TimeoutState.NONE || subscriber.timedOut()) {
            consumers.subscription(subscriber).consumers().timedOut().setState(subscriber, state);
            consumers.touch(subscriber);
        }
    }

    /**
     * Applies the settlements, and returns the number of acked messages. Where the format version supports it, a
     * timeout concerns only its first tag, and a recall of unsent messages extends to the consumer's last tag.
     */
    private long apply(Subscriber subscriber, List<Settlement> settlements, LoggedReasons reasons) {
        Subscription subscription = consumers.subscription(subscriber);
        long acked = 0;
        for (int i = 0; i < settlements.size(); i++) {
            Settlement s = settlements.get(i);
            if (s.reason().isTimeout() && context.shard().has(FormatFeature.GATEWAY_ACK_TIMEOUTS)) {
                boolean again = s.reason() == ReturnReason.TIMED_OUT_AGAIN;
                subscription.consumers().timedOut().requeueLate(subscriber, s.firstTag(), again);
                continue;
            }
            long lastTag = s.reason() == ReturnReason.UNSENT && context.shard().has(FormatFeature.PARTITIONS)
                    ? subscriber.state().lastTag()
                    : s.lastTag();
            long settled = subscription.settle(subscriber, s.withLastTag(lastTag), reasons.of(i));
            acked += s.outcome() == Outcome.ACK ? settled : 0;
        }
        consumers.touch(subscriber);
        return acked;
    }

    /**
     * Applies a TIME_OUT, which has no response. If later messages with the same message key are requeued too, and the
     * command allows it, the consumer is closed.
     */
    void timeOut(CommandReader command) {
        TimeOutCommand timeOut = TimeOutCommand.read(command.payload());
        Subscriber subscriber = consumers.get(ClientKey.of(command));
        if (subscriber == null || subscriber.epoch() != timeOut.epoch()) {
            return;
        }
        Subscription subscription = consumers.subscription(subscriber);
        TimedOutConsumers timedOut = subscription.consumers().timedOut();
        long requeuedCount = timedOut.requeueLate(subscriber, timeOut.tag(), timeOut.again());
        if (requeuedCount > 0) {
            requeuedCount += timedOut.setState(subscriber, TimeoutState.SILENT);
        }
        if (requeuedCount > 1 && timeOut.mayClose()) {
            consumers.remove(subscriber);
            subscription.announceClosed(subscriber, ErrorCode.UNAVAILABLE, TimeOutCommand.CLOSED);
        } else {
            consumers.touch(subscriber);
        }
    }

    /**
     * Applies a DETACH_CONSUMER, which starts the consumer's grace period. Without a grace period, the consumer is
     * removed at once, and its messages are requeued and may count as failed; see {@link Consumers#expire}.
     */
    void detach(CommandReader command) {
        DetachConsumerCommand detach = DetachConsumerCommand.read(command.payload());
        Subscriber subscriber = findOrRefuse(command);
        if (subscriber == null) {
            return;
        }
        awaitReconnect(subscriber, detach.returnMs());
        requeueUnsent(subscriber, detach.firstUnsentTag());
        boolean failsAll =
                detach.failsAll() && consumers.queue(subscriber).definition().countsRequeuesAsFailures();
        long suspectTag = detach.orderly() && !failsAll ? 0 : Math.max(0, detach.suspectTag());
        subscriber.setStanding(detach.standing());
        consumers.detach(subscriber, Math.max(0, detach.graceMs()), suspectTag);
        if (detach.graceMs() <= 0) {
            consumers.expire(subscriber, failsAll);
        } else {
            context.emit(subscriber.client(), subscriber.state());
        }
    }

    /**
     * Applies an ATTACH_CONSUMER, by which a connection takes a consumer over. The consumer need not be detached: a
     * connection that still has it is told that it is closed.
     *
     * @param epochs supplies the consumer's new epoch
     */
    void attach(CommandReader command, IntSupplier epochs) {
        AttachConsumerCommand attach = AttachConsumerCommand.read(command.payload());
        ClientKey previous = new ClientKey(attach.oldOrigin(), attach.oldSender());
        ClientKey client = ClientKey.of(command);
        Subscriber subscriber = consumers.get(previous);
        Subscriber own = consumers.get(client);
        if (subscriber == null
                && own != null
                && (own.attached() || !context.shard().has(FormatFeature.RESUME_TRAILS))) {
            // The command was retransmitted because its response was lost. The takeover has already happened.
            consumers.subscription(own).consumers().announceTakeOver(own, attach, describe(own));
        } else if (subscriber == null) {
            context.fail(command, ErrorCode.NOT_FOUND, "the consumer is gone: its grace is over; subscribe again");
        } else if (subscriber.isPart() && !attach.kind().isPart()) {
            context.fail(command, ErrorCode.NOT_FOUND, "the consumer reads several partitions; subscribe again");
        } else if (!client.equals(previous) && own != null) {
            context.fail(command, ErrorCode.ALREADY_EXISTS, "this consumer number is in use");
        } else {
            Subscription subscription = consumers.subscription(subscriber);
            if (subscriber.attached() && !client.equals(previous)) {
                subscription.announceClosed(
                        subscriber, ErrorCode.FORBIDDEN, "another connection took this consumer over");
            }
            consumers.takeOver(subscriber, client, epochs.getAsInt(), attach);
            subscription.consumers().announceTakeOver(subscriber, attach, describe(subscriber));
            consumers.touch(subscriber);
        }
    }

    private SubscriptionSpec describe(Subscriber subscriber) {
        NamedSubscriptions named = consumers.queue(subscriber).namedSubscriptions();
        long id = subscriber.subscriptionId();
        SubscriptionSpec spec = named == null
                ? SubscriptionSpec.NONE
                : Objects.requireNonNull(named.topicSubscriptions().find(id)).spec();
        boolean owned =
                sessionStates.owned.hasOwner(new OwnedSubscriptions.Owned(subscriber.queueId(), id, spec.name()));
        return subscriber.describe(owned ? spec.owned() : spec);
    }

    /** Returns the sender's consumer. If there is none, sends the refusal and returns null. */
    private @Nullable Subscriber findOrRefuse(CommandReader command) {
        Subscriber subscriber = consumers.get(ClientKey.of(command));
        if (subscriber == null) {
            context.fail(command, ErrorCode.NOT_FOUND, "no such consumer");
        }
        return subscriber;
    }
}
