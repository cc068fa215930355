package io.sluice.queuegroups.api;

import io.sluice.queuegroups.api.transaction.StreamProducers;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/**
 * One kind of query to a shard's leader, with the types of its request and its response. A query writes nothing to the
 * log, so it may be lost or repeated. Immutable.
 *
 * <p>A new query needs a constant here, its two records, and a handler in {@code ShardResponses}. The encoding between
 * nodes is derived from the records. Send a query only when all nodes have the format version that introduced it.
 *
 * @param wire the number of the query between nodes; {@code AskWire} uses 1, 3, 4, 23 and 25 for other requests
 * @param query the record type of the request
 * @param answer the record type of the response
 * @param answerName the name of the response's record between nodes
 */
public record ShardQuestion<Q extends Record, A extends Record>(
        int wire, Class<Q> query, Class<A> answer, String answerName, Retry retry) {
    /** The statistics of several queues. */
    public static final ShardQuestion<QueueReports.Query, QueueReports> STATS =
            new ShardQuestion<>(2, QueueReports.Query.class, QueueReports.class, "stats", Retry.BRIEF);

    /** The status of a group's move in this shard. */
    public static final ShardQuestion<MoveStatus.Query, MoveStatus> MOVE_STATUS =
            new ShardQuestion<>(5, MoveStatus.Query.class, MoveStatus.class, "move-status", Retry.NEVER);

    /** Messages of a queue, for inspection. They are not delivered, and no counter changes. */
    public static final ShardQuestion<Peek, PeekedMessages> PEEK =
            new ShardQuestion<>(6, Peek.class, PeekedMessages.class, "peeked", Retry.BRIEF);
    /**
     * Like {@link #PEEK}, but the content of a message has only the headers of its last failure, or is empty. From
     * format version 7 on.
     */
    public static final ShardQuestion<Peek, PeekedMessages> FAILURES =
            new ShardQuestion<>(75, Peek.class, PeekedMessages.class, "peeked", Retry.BRIEF);

    /** The named subscriptions of a topic, ordered by name. */
    public static final ShardQuestion<SubscriptionList.Query, SubscriptionList> SUBSCRIPTIONS =
            new ShardQuestion<>(7, SubscriptionList.Query.class, SubscriptionList.class, "subscriptions", Retry.BRIEF);

    /** The session states or temporary queues of a group. */
    public static final ShardQuestion<LocalsPage.Query, LocalsPage> LOCALS =
            new ShardQuestion<>(8, LocalsPage.Query.class, LocalsPage.class, "locals", Retry.BRIEF);

    /** What queues contain, and what a change would drop. From format version 4 on. */
    public static final ShardQuestion<QueueSurvey.Query, QueueSurvey> SURVEY =
            new ShardQuestion<>(9, QueueSurvey.Query.class, QueueSurvey.class, "survey", Retry.BRIEF);

    /** The queues to which a message would be routed. From format version 4 on. */
    public static final ShardQuestion<RouteProbe, RouteProbe.Result> ROUTE =
            new ShardQuestion<>(11, RouteProbe.class, RouteProbe.Result.class, "route", Retry.BRIEF);

    /** Exchanges or bindings of a group. */
    public static final ShardQuestion<RoutingPage.Wanted, RoutingPage> ROUTING =
            new ShardQuestion<>(12, RoutingPage.Wanted.class, RoutingPage.class, "routing", Retry.BRIEF);

    /** Policies of a group. From format version 4 on. */
    public static final ShardQuestion<PolicyQuery, RoutingPage> POLICIES =
            new ShardQuestion<>(13, PolicyQuery.class, RoutingPage.class, "routing", Retry.BRIEF);

    /** Kafka's consumer groups in a group. From format version 4 on. */
    public static final ShardQuestion<ConsumerGroupPage.Query, ConsumerGroupPage> CONSUMER_GROUPS = new ShardQuestion<>(
            15, ConsumerGroupPage.Query.class, ConsumerGroupPage.class, "consumer-groups", Retry.BRIEF_ON_DISK);

    /** The floors that the consumer groups of a home group need. From format version 7 on. */
    public static final ShardQuestion<NeededFloors.Query, NeededFloors> NEEDED_FLOORS =
            new ShardQuestion<>(109, NeededFloors.Query.class, NeededFloors.class, "needed-floors", Retry.BRIEF);

    /** The floors of consumer groups that streams have. From format version 7 on. */
    public static final ShardQuestion<PlacedFloors.Query, PlacedFloors> PLACED_FLOORS =
            new ShardQuestion<>(110, PlacedFloors.Query.class, PlacedFloors.class, "placed-floors", Retry.BRIEF);

    /** Rows for the usage records. From format version 3 on. */
    public static final ShardQuestion<UsagePage.Query, UsagePage> USAGE =
            new ShardQuestion<>(20, UsagePage.Query.class, UsagePage.class, "usage-page", Retry.BRIEF_ON_DISK);

    /** One step of an export. */
    public static final ShardQuestion<ExportAsk, ExportPart> EXPORT =
            new ShardQuestion<>(21, ExportAsk.class, ExportPart.class, "export", Retry.LONG);

    /** The overdue messages and expiry holds of a group. From format version 4 on. */
    public static final ShardQuestion<ExpiryPage.Query, ExpiryPage> EXPIRY =
            new ShardQuestion<>(22, ExpiryPage.Query.class, ExpiryPage.class, "expiry-page", Retry.BRIEF_ON_DISK);

    /** The messages that wait in a tenant's outboxes. From format version 5 on. */
    public static final ShardQuestion<OutboxLoads.Query, OutboxLoads> OUTBOXES =
            new ShardQuestion<>(24, OutboxLoads.Query.class, OutboxLoads.class, "outboxes", Retry.BRIEF);

    /** Whether the target of an outbox would accept its first message. From format version 7 on. */
    public static final ShardQuestion<ForwardProspect.Query, ForwardProspect> FORWARD_PROSPECT = new ShardQuestion<>(
            26, ForwardProspect.Query.class, ForwardProspect.class, "forward-prospect", Retry.NEVER);

    /** Policies of a home group, for its other partitions. From format version 5 on. */
    public static final ShardQuestion<PolicyPage.Query, PolicyPage> HOME_POLICIES =
            new ShardQuestion<>(40, PolicyPage.Query.class, PolicyPage.class, "policy-page", Retry.BRIEF);

    /** The durable subscriptions of a topic, to be copied to added partitions. From format version 5 on. */
    public static final ShardQuestion<DurablePage.Query, DurablePage> DURABLES =
            new ShardQuestion<>(41, DurablePage.Query.class, DurablePage.class, "durable-page", Retry.BRIEF);

    /** The statistics of a queue over the last hour. From format version 5 on. */
    public static final ShardQuestion<QueuePast.Query, QueuePast> QUEUE_PAST =
            new ShardQuestion<>(50, QueuePast.Query.class, QueuePast.class, "queue-past", Retry.BRIEF);

    /** The bindings to a queue. From format version 5 on. */
    public static final ShardQuestion<RoutingPage.OfQueue, RoutingPage> QUEUE_BINDINGS =
            new ShardQuestion<>(51, RoutingPage.OfQueue.class, RoutingPage.class, "routing", Retry.BRIEF);

    /** The recent message counts of exchanges. From format version 5 on. */
    public static final ShardQuestion<ExchangeRates.Query, ExchangeRates> EXCHANGE_RATES =
            new ShardQuestion<>(52, ExchangeRates.Query.class, ExchangeRates.class, "exchange-rates", Retry.BRIEF);

    /** What the deletion or undeletion of a subscription would affect. From format version 5 on. */
    public static final ShardQuestion<SubscriptionSurvey.Query, SubscriptionSurvey> SUBSCRIPTION_SURVEY =
            new ShardQuestion<>(
                    46, SubscriptionSurvey.Query.class, SubscriptionSurvey.class, "subscription-survey", Retry.BRIEF);

    /** What a change of a subscription's filter or selector would affect. From format version 6 on. */
    public static final ShardQuestion<MatchSurvey.Query, MatchSurvey> MATCH_SURVEY =
            new ShardQuestion<>(47, MatchSurvey.Query.class, MatchSurvey.class, "match-survey", Retry.BRIEF);

    /** The queues, subscriptions, exchanges or bindings that are in use. From format version 5 on. */
    public static final ShardQuestion<UsePage.Query, UsePage> USE =
            new ShardQuestion<>(60, UsePage.Query.class, UsePage.class, "use-page", Retry.BRIEF);

    /** The queues that may expire. From format version 7 on. */
    public static final ShardQuestion<IdleQueues.Query, IdleQueues> IDLE_QUEUES =
            new ShardQuestion<>(63, IdleQueues.Query.class, IdleQueues.class, "idle-queues", Retry.NEVER);

    /** Kafka's transactions in a home group. From format version 5 on. */
    public static final ShardQuestion<TransactionPage.Query, TransactionPage> TRANSACTIONS = new ShardQuestion<>(
            61, TransactionPage.Query.class, TransactionPage.class, "transaction-page", Retry.BRIEF);

    /** Kafka's producers of some streams. From format version 5 on. */
    public static final ShardQuestion<StreamProducers.Query, StreamProducers> STREAM_PRODUCERS = new ShardQuestion<>(
            62, StreamProducers.Query.class, StreamProducers.class, "stream-producers", Retry.BRIEF);

    /** Messages of streams by offset. From format version 4 on. */
    public static final ShardQuestion<StreamRead, StreamPage> STREAMS =
            new ShardQuestion<>(30, StreamRead.class, StreamPage.class, "stream-page", Retry.NEVER);

    /** Messages of another tenant's stream, for a link. From format version 6 on. */
    public static final ShardQuestion<LinkRead, StreamPage> LINKED_STREAMS =
            new ShardQuestion<>(31, LinkRead.class, StreamPage.class, "stream-page", Retry.NEVER);

    /** The cursor of a link in one partition of its source. From format version 6 on. */
    public static final ShardQuestion<LinkCursor.Query, LinkCursor> LINK_CURSOR =
            new ShardQuestion<>(32, LinkCursor.Query.class, LinkCursor.class, "link-cursor", Retry.BRIEF);

    /** Scheduled or prepared messages of a home group. From format version 6 on. */
    public static final ShardQuestion<DeferredPage.Query, DeferredPage> DEFERRED =
            new ShardQuestion<>(33, DeferredPage.Query.class, DeferredPage.class, "deferred-page", Retry.BRIEF);

    public static final ShardQuestion<SchedulePage.Query, SchedulePage> SCHEDULES =
            new ShardQuestion<>(120, SchedulePage.Query.class, SchedulePage.class, "schedule-page", Retry.BRIEF);

    /** How long a request is retried while its shard has no leader. */
    public enum Retry {
        NEVER,
        /** For 3 s. */
        BRIEF,
        /** For 3 s, but never for a memory shard. */
        BRIEF_ON_DISK,
        /** For 10 s. */
        LONG
    }

    /**
     * Returns all constants of this class. It uses reflection so that none can be forgotten, so callers should cache
     * the result.
     */
    public static List<ShardQuestion<?, ?>> all() {
        List<ShardQuestion<?, ?>> all = new ArrayList<>();
        for (Field constant : ShardQuestion.class.getFields()) {
            try {
                all.add((ShardQuestion<?, ?>) constant.get(null));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("cannot read " + constant, e);
            }
        }
        return all;
    }
}
