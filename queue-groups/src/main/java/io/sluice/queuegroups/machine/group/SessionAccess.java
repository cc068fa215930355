package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a connection may consume, given its session state. SUBSCRIBE, RECEIVE and DECLARE use it.
 *
 * <p>An exclusive queue is locked for all connections except that of its owner. A session state becomes an owner of
 * each durable subscription that its connection creates, and of one that it joins if other session states already own
 * that one. The subscriptions of temporary queues get no owner. See {@link OwnedSubscriptions} for the effect of
 * ownership.
 */
record SessionAccess(
        GroupContext context, Queues queues, SessionStates sessionStates, TemporaryQueues temporaryQueues) {
    private static final int MAX_SUBSCRIPTIONS = 1024;
    private static final int PRUNE_EVERY = 16;

    /**
     * Returns why the connection may not consume the queue, or null if it may.
     *
     * @param client the sender under which the connection claimed its session state; its number is 0 without a claim
     */
    @Nullable
    String lockReason(Queue queue, ClientKey client) {
        long ownerId = temporaryQueues.ownerOf(queue.definition().queueId());
        return ownerId == 0 || ownerId == sessionStates.idOf(client)
                ? null
                : "queue " + queue.definition().name() + " is exclusive to another connection";
    }

    /**
     * Whether the queue is exclusive to a session state that will probably end soon. Either the origin of its
     * connection has stopped responding, or it has no connection and the next tick ends it.
     *
     * @param isUnresponsive tests a packed origin
     */
    boolean mayUnlockSoon(String queueName, LongPredicate isUnresponsive) {
        Queue queue = queues.findByName(queueName);
        SessionState owner = queue == null
                ? null
                : sessionStates.find(temporaryQueues.ownerOf(queue.definition().queueId()));
        return owner != null
                && (owner.client == null ? owner.expiryMs == 0 : isUnresponsive.test(owner.client.origin()));
    }

    /**
     * Like {@link Queue#join}, but first checks the queue's lock, and records the connection's session state as an
     * owner in the cases that the class comment names. Returns null after it has passed a refusal to {@code refuse}.
     */
    @Nullable
    Subscription join(Queue queue, long origin, SubscribeCommand subscribe, BiConsumer<ErrorCode, String> refuse) {
        ClientKey client = new ClientKey(origin, subscribe.subscription().presence());
        SubscriptionSpec spec = queue.definition()
                .resolve(subscribe.subscription().withPresence(0).withoutRank());
        long queueId = subscribe.queueId();
        NamedSubscriptions topic = queue.namedSubscriptions();
        String lock = lockReason(queue, client);
        if (lock != null) {
            refuse.accept(ErrorCode.CONFLICT, lock);
            return null;
        }
        if (client.sender() == 0 || topic == null || !spec.durable() || LocalQueueIds.isLocal(queueId)) {
            return queue.join(spec, subscribe.keyName(), refuse);
        }
        SessionState sessionState = sessionStates.find(client);
        if (sessionState == null) {
            refuse.accept(ErrorCode.FORBIDDEN, SessionStateCommands.LOST_MESSAGE);
            return null;
        }
        OwnedSubscriptions.Owned existing = new OwnedSubscriptions.Owned(queueId, topic.idOf(spec.name()), spec.name());
        boolean acquires = existing.id() < 0
                || sessionStates.owned.hasOwner(existing) && !sessionState.subscriptions.contains(existing);
        if (acquires && !context.shard().hasOverdraft()) {
            refuse.accept(ErrorCode.QUOTA_EXCEEDED, SessionStateCommands.NO_MEMORY);
            return null;
        }
        if (acquires && !pruneAndCheckCapacity(sessionState)) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    "a client's session state owns at most " + MAX_SUBSCRIPTIONS + " subscriptions: delete one");
            return null;
        }
        if (sessionStates.hasSessionLists() && !sessionStates.owned.openSession(sessionState, existing, spec, refuse)) {
            return null;
        }
        Subscription joined = queue.join(spec, subscribe.keyName(), refuse);
        if (joined != null && acquires) {
            sessionStates.addSubscription(
                    sessionState, new OwnedSubscriptions.Owned(queueId, joined.id(), spec.name()));
        }
        return joined;
    }

    /**
     * Returns whether the session state may own another subscription. If the number of its subscriptions is a multiple
     * of {@link #PRUNE_EVERY}, first removes those that were deleted.
     */
    private boolean pruneAndCheckCapacity(SessionState sessionState) {
        if (sessionState.subscriptions.size() % PRUNE_EVERY == 0) {
            sessionStates.pruneSubscriptions(sessionState);
        }
        return sessionState.subscriptions.size() < MAX_SUBSCRIPTIONS;
    }
}
