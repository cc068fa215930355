package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.machine.context.Advice;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks and performs the requests that join, create, seek or pull from a subscription of a topic, for
 * {@link TopicSubscriptions}. It enforces the tenant's quota of subscriptions and its heap limit. A join also checks
 * that no other API key owns the subscription.
 *
 * <p>It has no state of its own. A method that refuses a request passes the error code and message to {@code refuse}.
 */
record SubscriptionRequests(TopicSubscriptions subscriptions, TopicMessageLists lists, TopicParts parts) {
    /**
     * A tenant that is over its heap limit may still pull from this many active subscriptions of a topic. They draw on
     * its overdraft, since consuming frees memory (ADR 0233).
     */
    private static final int MAX_ACTIVE_ON_OVERDRAFT = 64;

    private static final String NO_MEMORY = StateHeap.refusal("delete subscriptions or kept sessions");

    /**
     * Returns the subscription with the spec's name for a new consumer. Creates it if it does not exist, as always for
     * an empty name. Also stops its expiry, and makes it durable or changes its mode if the spec says so. Does not
     * add the consumer.
     *
     * <p>Moves the cursor if the spec requests a seek, or if a new subscription does not start at the end. Only a
     * stream allows that, and other queues refuse the request, except where it {@link #followsGrowth}.
     *
     * @param keyName the name of the client's API key
     * @param refuse receives the reason if the result is null
     */
    @Nullable
    TopicSubscription join(SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        TopicSubscription existing = subscriptions.find(spec.name());
        if (spec.mode() != SubscriptionMode.DEFAULT && !subscriptions.modes().admits(existing, spec.mode(), refuse)) {
            return null;
        }
        StartPosition start = spec.start();
        boolean atEnd = start.equals(StartPosition.DEFAULT) || start.equals(StartPosition.LATEST);
        if (existing == null && !spec.seek() && start.equals(StartPosition.EARLIEST) && followsGrowth(spec)) {
            return create(spec, keyName, refuse);
        }
        boolean seeks = spec.seek() || existing == null && !atEnd;
        if (seeks && !checkSeek(existing == null ? lists.findForChange(ListMatch.ALL) : existing.list, start, refuse)) {
            return null;
        }
        TopicSubscription joined = joinOrCreate(spec, keyName, refuse);
        if (seeks && joined != null) {
            joined.seek(start);
            subscriptions.floors().update(joined);
        }
        return joined;
    }

    /**
     * Returns whether a new subscription of a topic may request the start position {@code earliest}. That is so in a
     * partition other than 0, while it {@linkplain TopicSubscriptions#isGrowing is growing} or for a durable
     * subscription. During the growth, the subscription gets the messages that the partition has retained. Afterwards
     * it begins at the end.
     */
    private boolean followsGrowth(SubscriptionSpec spec) {
        return parts.context().isSibling()
                && parts.context().shard().has(FormatFeature.TOPIC_GROWTH)
                && parts.topicTotals().definition().form() == GroupForm.TOPIC
                && (spec.durable() || subscriptions.isGrowing());
    }

    /** Copies a durable subscription of partition 0 into this partition, unless it exists or the growth has ended. */
    void copyFromPartitionZero(DurablePage.Durable durable, BiConsumer<ErrorCode, String> refuse) {
        if (subscriptions.hasName(durable.name()) || !subscriptions.isGrowing()) {
            return;
        }
        TopicSubscription copy = create(durable.spec().withStart(StartPosition.EARLIEST), "", refuse);
        if (copy != null) {
            copy.pause(durable.paused());
            if (durable.expireAfterMs() > 0) {
                copy.restartExpiry();
                subscriptions.scheduleExpiry(copy);
            }
        }
    }

    /**
     * Moves the cursor of a stream's subscription, which discards its unsettled messages. If that is impossible, passes
     * the reason to {@code refuse}.
     */
    void seek(String name, StartPosition to, BiConsumer<ErrorCode, String> refuse) {
        TopicSubscription found = subscriptions.find(name);
        if (found == null) {
            refuse.accept(ErrorCode.NOT_FOUND, "there is no subscription " + name);
        } else if (checkSeek(found.list, to, refuse)) {
            found.seek(to);
            subscriptions.scheduleDispatch(found);
        }
    }

    private boolean checkSeek(@Nullable TopicMessageList list, StartPosition to, BiConsumer<ErrorCode, String> refuse) {
        String problem = StreamOffsets.problem(parts.topicTotals().definition(), list, to, parts.context());
        if (problem != null) {
            refuse.accept(ErrorCode.FORBIDDEN, problem);
        }
        return problem == null;
    }

    /** Returns the existing or a new subscription for a consumer, or null after a call of {@code refuse}. */
    private @Nullable TopicSubscription joinOrCreate(
            SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        TopicSubscription existing = subscriptions.find(spec.name());
        if (existing != null && !existing.isAccessibleTo(keyName)) {
            refuse.accept(
                    ErrorCode.FORBIDDEN,
                    "subscription " + spec.name() + " belongs to another key: take another name, or delete it");
            return null;
        }
        String difference = existing == null ? null : difference(existing, spec);
        if (difference != null) {
            refuse.accept(
                    ErrorCode.ALREADY_EXISTS,
                    "subscription " + spec.name() + " has " + difference + ": delete it, or take another name");
            return null;
        }
        if (existing != null) {
            boolean joins = existing.subscription().admitsAnother(spec, refuse);
            if (joins && spec.durable()) {
                existing.makeDurableFor(keyName);
            }
            return joins ? markUsed(existing, spec) : null;
        }
        return create(spec, keyName, refuse);
    }

    /**
     * Describes the subscription's filter or selector if the spec conflicts with it, and otherwise returns null. A
     * declared subscription also admits the clients that name a match which it had before. An added partition lacks
     * those matches, so only partition 0 checks a spec that conflicts with the declaration. Gateways open that
     * partition first for such a spec, and for no other.
     */
    private @Nullable String difference(TopicSubscription existing, SubscriptionSpec spec) {
        String difference = existing.match().difference(spec);
        if (difference == null || !existing.isDeclared()) {
            return difference;
        }
        boolean leftToPartitionZero = parts.context().isSibling()
                && parts.context().shard().has(FormatFeature.CHANGED_MATCHES)
                && spec.problem(parts.topicTotals().definition().keySyntax()) == null
                && declaredMatch(spec.name()).difference(spec) != null;
        return leftToPartitionZero || existing.formerMatches.admit(spec) ? null : difference;
    }

    /** Returns the match in the queue's definition, which the subscription of a former work queue need not have. */
    private ListMatch declaredMatch(String name) {
        QueueOptions options = parts.topicTotals().definition().options();
        String filter = options.get(QueueOption.SUBSCRIPTIONS).entries().getOrDefault(name, "");
        String where = options.get(QueueOption.SELECTORS).entries().getOrDefault(name, "");
        return ListMatch.of(new SubscriptionSpec(name, filter, true).withWhere(where));
    }

    /**
     * Creates a subscription if the spec is valid and the limits allow it; otherwise calls {@code refuse} and returns
     * null. The subscription begins at the end, unless it requests {@code earliest} in a growing partition.
     */
    private @Nullable TopicSubscription create(
            SubscriptionSpec spec, String keyName, BiConsumer<ErrorCode, String> refuse) {
        String problem = spec.problem(parts.topicTotals().definition().keySyntax());
        if (problem != null) {
            refuse.accept(ErrorCode.FORBIDDEN, problem);
        } else if (!checkCapacity(spec.start().equals(StartPosition.EARLIEST) && subscriptions.isGrowing(), refuse)) {
            return null;
        } else if (!parts.topicTotals().definition().isStream() && !lists.hasCapacityFor(ListMatch.of(spec))) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    "the topic has " + SelectorIndex.MAX_UNINDEXED + " selectors that are not indexed: delete one,"
                            + " or add an equality that few others share, as in customer = 'c17' AND ...");
        } else {
            TopicSubscription opened = spec.start().equals(StartPosition.EARLIEST)
                    ? subscriptions.openAtGrowth(spec)
                    : subscriptions.open(spec);
            if (spec.durable()) {
                opened.makeDurableFor(keyName);
            }
            return markUsed(opened, spec);
        }
        return null;
    }

    /**
     * Returns whether the tenant's quota and heap limit allow another subscription. If not, {@code refuse} receives the
     * reason.
     */
    boolean checkCapacity(BiConsumer<ErrorCode, String> refuse) {
        return checkCapacity(false, refuse);
    }

    /**
     * As {@link #checkCapacity(BiConsumer)}. The tenant's count includes only the subscriptions of partition 0. So any
     * other partition also compares the number of its own subscriptions with the quota.
     *
     * @param alreadyCounted whether the subscription is a copy from partition 0, which the tenant's count already
     *     includes
     */
    private boolean checkCapacity(boolean alreadyCounted, BiConsumer<ErrorCode, String> refuse) {
        int max = parts.context().limits().maxSubscriptionsPerTenant();
        if (!alreadyCounted
                        && parts.context().ledger().subscriptions()
                                        + parts.context()
                                                .shard()
                                                .countsElsewhere()
                                                .subscriptions()
                                >= max
                || parts.context().isSibling()
                        && subscriptions.weightedCount() - (subscriptions.isGrowing() ? 1 : 0) >= max) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    Advice.DELETE_SUBSCRIPTIONS.after(
                            "the tenant has reached its limit of " + max
                                    + " subscriptions (groups.maxSubscriptionsPerTenant)",
                            parts.context().shard()));
        } else if (parts.context().shard().isOverLimit()) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    Advice.DELETE_SUBSCRIPTIONS.after(NO_MEMORY, parts.context().shard()));
        } else {
            return true;
        }
        return false;
    }

    /**
     * Returns the subscription for a pull receive, or null after a call of {@code refuse}. Makes it active, and stops
     * its expiry. The subscription must be durable, since leases outlive all consumers.
     *
     * <p>If the spec has a filter or options, the subscription is created or made durable as by {@link #join} without
     * an API key. Without a filter or options, it must already exist and be durable, and its owner is not checked.
     * Ownership applies only in the consumer modes {@code exclusive} and {@code single}, in which {@code Pulls} refuses
     * new receives anyway. A subscription's own mode can lift that refusal, so its owner is always checked.
     */
    @Nullable
    Subscription pullFrom(SubscriptionSpec spec, BiConsumer<ErrorCode, String> refuse) {
        String name = spec.name();
        TopicSubscription found = subscriptions.find(name);
        if (name.isEmpty()) {
            GroupForm form = parts.topicTotals().definition().form();
            refuse.accept(
                    ErrorCode.FORBIDDEN,
                    form == GroupForm.TOPIC
                            ? "the queue is a topic: name one of its durable subscriptions"
                            : "the queue type is " + form
                                    + ": name a durable subscription, or set defaultSubscription");
        } else if (found != null && !hasMemoryToPull(found)) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    Advice.DELETE_SUBSCRIPTIONS.after(NO_MEMORY, parts.context().shard()));
        } else if (spec.hasFilterOrOptions()
                || found != null && found.mode != SubscriptionMode.DEFAULT && !found.isAccessibleTo("")) {
            TopicSubscription joined = join(spec.withDurable(true), "", refuse);
            return joined == null ? null : joined.subscription();
        } else if (found == null || !found.isDurable()) {
            refuse.accept(ErrorCode.NOT_FOUND, "there is no durable subscription " + name + ": declare it first");
        } else {
            return markUsed(found, spec).subscription();
        }
        return null;
    }

    /**
     * Returns whether the tenant's heap limit allows a pull receive, which makes the subscription active for ever. A
     * tenant within its limit may always pull. On its overdraft, it may pull from an active subscription, and from a
     * dormant one while the topic has fewer than {@link #MAX_ACTIVE_ON_OVERDRAFT} active ones. Once the overdraft is
     * used up, it may pull only from an active subscription that has had a pull receive before.
     */
    private boolean hasMemoryToPull(TopicSubscription found) {
        if (!parts.context().shard().isOverLimit()) {
            return true;
        }
        return parts.context().shard().hasOverdraft()
                ? !found.isDormant() || parts.activeIds().size() < MAX_ACTIVE_ON_OVERDRAFT
                : !found.isDormant() && found.subscription().pulls() != null;
    }

    /**
     * Stops the expiry of a subscription for a new consumer or pull receive, and gives it the mode that the request
     * names. The expiry restarts after the first dispatch that leaves the subscription without users.
     */
    private TopicSubscription markUsed(TopicSubscription subscription, SubscriptionSpec spec) {
        if (spec.mode() != SubscriptionMode.DEFAULT) {
            SubscriptionModes.set(subscription, spec.mode());
        }
        subscription.markUsed(spec.expireAfterMs());
        new DefaultExpiry(subscriptions, parts).applyTo(subscription);
        subscriptions.scheduleExpiry(subscription);
        subscriptions.floors().update(subscription);
        return subscription;
    }
}
