package io.sluice.queuegroups.machine;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.TopicQueue;
import io.sluice.queuegroups.machine.queue.topic.RetentionFloors;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscription;
import io.sluice.queuegroups.machine.subscription.OldestUnacked;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes how many messages wait for the consumers of a group's queues, and whether that backlog is expected.
 * {@code BacklogWalk} uses it to find stuck queues. Changes no state of the machine.
 *
 * <p>An expected backlog, such as that of a paused queue or a dead-letter queue, is called <em>parked</em> here. That
 * is unrelated to the messages that are parked in an outbox. A queue's <em>dead-letter route</em> is its dead-letter
 * queue, or its dead-letter exchange and routing key.
 *
 * <p>An instance reads the group's dead-letter routes only once, so use it for one pass over the queues. <em>Confined
 * to:</em> the thread that reads the machine.
 */
public final class BacklogQueries {
    /** The maximum number of a stream's named subscriptions that its statistics include. */
    private static final int MAX_READERS = 1_000;

    /** The maximum number of a queue's bindings that are searched for a dead-letter exchange. */
    private static final int MAX_BINDINGS = 1_000;

    /** The prefix of the subscription names to which MQTT's {@code $share/…} filters are mapped. */
    private static final String MQTT_SHARED_PREFIX = "share_";

    private final GroupMachine group;
    private final Set<Long> deadLetterQueueIds = new LinkedHashSet<>();
    private final ExchangeRoutes failures = new ExchangeRoutes();
    /** The routes of the queues that {@linkplain #onlyDelays only delay}, and have passed a message on. */
    private final ExchangeRoutes delays = new ExchangeRoutes();

    private boolean hasAllRoutes;
    private long lastScannedQueueId = Long.MIN_VALUE;
    private int scannedCount;

    BacklogQueries(GroupMachine group) {
        this.group = group;
    }

    /**
     * The backlog of the slowest subscriptions of a stream or state queue, among the first {@link #MAX_READERS} named
     * ones. The two values may come from different subscriptions.
     *
     * @param oldestAgeMs -1 if no subscription has unread or unacked messages
     */
    record Slowest(long ready, long oldestAgeMs) {
        static Slowest of(Queue queue) {
            long ready = 0;
            long oldestAgeMs = -1;
            for (TopicSubscription each : named(queue, "", MAX_READERS)) {
                SubscriptionStats stats = each.stats();
                ready = Math.max(ready, stats.lag() - each.withheldMessages());
                oldestAgeMs = Math.max(oldestAgeMs, stats.lag() + stats.unacked() == 0 ? -1 : stats.oldestAgeMs());
            }
            return new Slowest(ready, oldestAgeMs);
        }

        /** Adds the number of waiting messages, which includes the delayed ones, and the oldest age if known. */
        QueueDetails addTo(QueueDetails details) {
            QueueDetails all =
                    details.with(QueueDetails.WAITING, ready + details.stats().delayed());
            return oldestAgeMs < 0 ? all : all.with(QueueDetails.OLDEST_WAITING_MS, oldestAgeMs);
        }
    }

    private static List<TopicSubscription> named(Queue queue, String after, int max) {
        NamedSubscriptions named = queue.namedSubscriptions();
        return named == null
                ? List.of()
                : named.topicSubscriptions().namedAfter(after).limit(max).toList();
    }

    /**
     * Returns the backlogs of the named subscriptions whose names follow {@code after}, sorted by name. A backlog is
     * parked if its subscription or queue is paused, or if it belongs to an absent MQTT session.
     */
    public List<ConsumerBacklog> ofSubscriptions(long queueId, String after, int max) {
        Queue queue = group.queues().find(queueId);
        return queue == null
                ? List.of()
                : named(queue, after, max).stream()
                        .map(each -> of(queue.definition(), each))
                        .toList();
    }

    /** Returns what the subscriptions of {@link #ofSubscriptions} keep beyond a stream's retention, by name. */
    public Map<String, ExcessRetention> excessRetention(long queueId, String after, int max, long nowMs) {
        Queue queue = group.queues().find(queueId);
        if (queue == null || !queue.definition().keepsUnacked()) {
            return Collections.emptyMap();
        }
        return Objects.requireNonNull(queue.namedSubscriptions())
                .topicSubscriptions()
                .floors()
                .of(named(queue, after, max), nowMs);
    }

    /** The slowest consumer group of a stream, and what it keeps beyond the retention. */
    public record HoldingGroup(SubscriptionStats stats, ExcessRetention excess) {}

    /** Returns null unless a consumer group keeps messages of the queue beyond its retention. */
    public @Nullable HoldingGroup holdingGroup(long queueId, long nowMs) {
        if (!(group.queues().find(queueId) instanceof TopicQueue stream)
                || !stream.definition().keepsUnacked()) {
            return null;
        }
        TopicMessageList list = stream.topicSubscriptions().openUnfilteredList();
        ExcessRetention excess = RetentionFloors.excessOfGroup(list, nowMs);
        return excess.messages() == 0 ? null : new HoldingGroup(RetentionFloors.statsOfGroup(list), excess);
    }

    private ConsumerBacklog of(QueueDefinition topic, TopicSubscription subscription) {
        SubscriptionStats stats = subscription.stats();
        boolean absentSession = stats.consumers() == 0
                && topic.keySyntax() == KeySyntax.MQTT
                && !stats.name().startsWith(MQTT_SHARED_PREFIX)
                && group.sessionStates().owns(topic.queueId(), subscription.id(), stats.name());
        return new ConsumerBacklog(
                stats,
                stats.lag() - subscription.withheldMessages(),
                stats.consumers(),
                stats.unacked(),
                stats.consumed(),
                topic.paused() || stats.paused() || absentSession,
                topic.paused() || stats.paused(),
                topic.ackTimeoutMs(),
                subscription.isDormant()
                        ? List.of()
                        : subscription.subscription().oldestUnacked());
    }

    /**
     * Reads the dead-letter routes of up to {@code max} further queues of the group, to find out whether this queue
     * receives their dead letters. Reads none if {@link #ofQueue} does not depend on that.
     *
     * @return whether enough was read to call {@link #ofQueue}. If not, call this method again
     */
    public boolean readRoutesFor(long queueId, QueueStats stats, int max) {
        Queue queue = group.queues().find(queueId);
        if (queue == null
                || !lacksConsumer(stats)
                || isPausedOrHasSubscriptions(queue)
                || queue.definition().hasDeadLetterExchange()
                || queue.definition().hasDeadLetterQueue()) {
            return true;
        }
        for (int left = max; left > 0 && !hasAllRoutes; left--) {
            Queue next = group.queues().after(lastScannedQueueId);
            if (next == null) {
                hasAllRoutes = true;
            } else {
                lastScannedQueueId = next.definition().queueId();
                scannedCount++;
                recordRoute(next);
            }
        }
        return hasAllRoutes;
    }

    /**
     * Returns the backlog of the queue as a whole, or null if the queue does not exist. The backlog is parked if the
     * queue is paused or has named subscriptions. It is also parked if ready messages have no consumer, and {@linkplain
     * #needsNoConsumer none is expected}. Call {@link #readRoutesFor} first, or a dead-letter queue may not be
     * recognized.
     *
     * @param stats the result of {@link QueueQueries#backlogStats}
     */
    public @Nullable ConsumerBacklog ofQueue(long queueId, QueueStats stats) {
        Queue queue = group.queues().find(queueId);
        if (queue == null) {
            return null;
        }
        boolean parked = isPausedOrHasSubscriptions(queue) || (lacksConsumer(stats) && needsNoConsumer(queue, stats));
        return new ConsumerBacklog(
                null,
                stats.ready(),
                stats.consumers(),
                stats.unacked(),
                stats.consumed(),
                parked,
                queue.definition().paused() && named(queue, "", 1).isEmpty(),
                queue.definition().ackTimeoutMs(),
                oldestUnackedWithoutName(queue));
    }

    private static List<OldestUnacked> oldestUnackedWithoutName(Queue queue) {
        NamedSubscriptions named = queue.namedSubscriptions();
        Stream<Subscription> unnamed = named == null
                ? queue.subscriptions().stream()
                : named.topicSubscriptions().active().stream()
                        .filter(each -> each.subscriptionName().isEmpty())
                        .map(TopicSubscription::subscription);
        return unnamed.flatMap(each -> each.oldestUnacked().stream()).toList();
    }

    /**
     * Whether the queue is paused, or has named subscriptions, whose backlogs {@link #ofSubscriptions} returns. These
     * are only two of the causes for a parked backlog; see {@link #ofQueue}.
     */
    private static boolean isPausedOrHasSubscriptions(Queue queue) {
        return queue.definition().paused() || !named(queue, "", 1).isEmpty();
    }

    private static boolean lacksConsumer(QueueStats stats) {
        return stats.consumers() == 0 && stats.ready() > 0;
    }

    /** Returns the number of definitions and bindings that were read since the last call. */
    public int takeScannedCount() {
        int count = scannedCount;
        scannedCount = 0;
        return count;
    }

    /**
     * Whether the queue passes its messages on after a delay, so that they are not failures. That is so for the hidden
     * queue of a delayed exchange, and for a queue with a TTL and a dead-letter exchange that no client has consumed.
     * An ordinary queue whose consumer never starts looks the same, so the queues behind it need a consumer.
     */
    static boolean onlyDelays(Queue queue) {
        QueueDefinition definition = queue.definition();
        if (definition.isDelayQueue()
                || !definition.hasDeadLetterExchange()
                || definition.ttl().ms() <= 0) {
            return definition.isDelayQueue();
        }
        QueueStats stats = queue.stats();
        return stats.consumers() + stats.unacked() + stats.consumed() == 0
                && !hasJustFailed(queue)
                && named(queue, "", 1).isEmpty();
    }

    private static boolean hasJustFailed(Queue queue) {
        DeadLetterReason last = queue.totals().lastExchangeReason();
        return last != null && last != DeadLetterReason.EXPIRED;
    }

    /**
     * Whether the queue is not expected to have a consumer. That is so for:
     *
     * <ul>
     *   <li>a queue with a TTL and a dead-letter exchange, which may exist only to delay messages, as long as nothing
     *       was ever consumed from it;
     *   <li>a dead-letter queue, whose messages wait for an operator, unless it has a dead-letter route itself;
     *   <li>a queue without such a route that may receive from a dead-letter exchange, as long as nothing was ever
     *       consumed from it. Such an exchange may also route delayed messages to ordinary queues.
     * </ul>
     */
    private boolean needsNoConsumer(Queue backlog, QueueStats stats) {
        QueueDefinition queue = backlog.definition();
        if (queue.hasDeadLetterExchange()) {
            return queue.ttl().ms() > 0 && stats.consumed() == 0 && !hasJustFailed(backlog);
        }
        if (queue.hasDeadLetterQueue()) {
            return false;
        }
        return queue.role().kind() == QueueRole.Kind.DEAD_LETTERS
                || deadLetterQueueIds.contains(queue.queueId())
                || (stats.consumed() == 0 && failures.reaches(queue, true) && !delays.reaches(queue, false));
    }

    private void recordRoute(Queue queue) {
        QueueDefinition source = queue.definition();
        if (source.hasDeadLetterQueue()) {
            deadLetterQueueIds.add(source.deadLetterQueueId());
        } else if (source.hasDeadLetterExchange() && !onlyDelays(queue)) {
            failures.add(source);
        } else if (source.hasDeadLetterExchange()
                && !source.isDelayQueue()
                && queue.totals().lastExchangeReason() != null) {
            delays.add(source);
        }
    }

    /** The dead-letter exchanges and routing keys of some queues. */
    private final class ExchangeRoutes {
        /** The routing keys for the default exchange, each of which names a queue. */
        private final Set<String> queueNames = new LinkedHashSet<>();
        /** An empty key stands for a message's own key. */
        private final Map<String, Set<String>> keysByExchange = new LinkedHashMap<>();

        void add(QueueDefinition source) {
            String exchange = source.options().get(QueueOption.DEAD_LETTER_EXCHANGE);
            String key = source.options().get(QueueOption.DEAD_LETTER_KEY);
            keysByExchange
                    .computeIfAbsent(exchange, any -> new LinkedHashSet<>())
                    .add(key);
            if (exchange.equals(ExchangeSpec.DEFAULT_NAME) && !key.isEmpty()) {
                queueNames.add(key);
            }
        }

        /**
         * Whether a routing key names the queue, or a binding of the queue matches dead letters.
         *
         * @param inDoubt whether a binding counts if the match depends on a wildcard or on the message
         */
        boolean reaches(QueueDefinition queue, boolean inDoubt) {
            return !keysByExchange.isEmpty()
                    && (queueNames.contains(queue.name())
                            || queueNames.contains(queue.options().get(QueueOption.ALIAS))
                            || group.queues()
                                    .exchanges()
                                    .anyBindingOf(queue.queueId(), MAX_BINDINGS, each -> matches(each, inDoubt)));
        }

        private boolean matches(BindingSpec binding, boolean inDoubt) {
            scannedCount++;
            Set<String> keys = keysByExchange.get(binding.source());
            String key = binding.key();
            return keys != null
                    && (keys.contains(key)
                            || key.equals("#")
                            || inDoubt
                                    && (keys.contains("") || key.isEmpty() || key.contains("#") || key.contains("*")));
        }
    }
}
