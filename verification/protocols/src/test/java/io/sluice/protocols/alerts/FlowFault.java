package io.sluice.protocols.alerts;

import java.util.Locale;

/** The ways in which messages stop flowing, as the table in {@code docs/reference/alerts.md} lists them. */
enum FlowFault {
    FULL_QUEUE("A full queue rejects publishes", "SluiceQueueFull", 5, PublishFaults::fullQueue),
    STORAGE_QUOTA("The storage quota rejects publishes", "SluicePublishesRejected", 5, PublishFaults::storageQuota),
    HEAP("The tenant's heap limit rejects publishes", "SluicePublishesRejected", 5, PublishFaults::heap),
    MESSAGE_SIZE("Messages are too large", "SluicePublishesRejected", 5, PublishFaults::messageSize),
    PERMISSION("The API key may not publish to the queue", "SluicePublishesRejected", 5, PublishFaults::permission),
    MISSING_QUEUE("The queue does not exist", "SluicePublishesRejected", 5, PublishFaults::missingQueue),
    MANDATORY("Mandatory messages have no route", "SluicePublishesRejected", 5, PublishFaults::mandatory),
    DISK_RESERVE("The disk is below its reserve", "SluiceNodeUnhealthy", 1, NodeFaults.FULL),
    THROTTLED("A rate limit throttles the tenant all the time", "SluiceTenantThrottled", 15, PublishFaults::throttled),
    SUSPENDED(
            "The tenant is suspended, and its clients try to connect",
            "SluiceLoginsRefused",
            5,
            PublishFaults::suspended),
    REVOKED_KEY(
            "A client uses a revoked, expired or wrong credential",
            "SluiceLoginsRefused",
            5,
            PublishFaults::revokedKey),
    CONNECTION_LIMIT(
            "The tenant has used up its connections", "SluiceLoginsRefused", 5, PublishFaults::connectionLimit),
    NO_SUBSCRIPTION(
            "No subscription matches a topic's messages", "SluiceMessagesUnrouted", 10, PublishFaults::noSubscription),
    NO_BINDING("No binding matches an exchange's messages", "SluiceMessagesUnrouted", 10, PublishFaults::noBinding),
    OVERFLOW("A full queue drops its oldest messages", "SluiceQueueDropsMessages", 0, PublishFaults::overflow),
    TTL("Messages expire before they are consumed", "SluiceQueueDropsMessages", 0, PublishFaults::ttl),
    RETENTION("A stream's retention passes a subscription", "SluiceQueueDropsMessages", 0, PublishFaults::retention),
    OUTBOX("Results of transactions wait in an outbox", "SluiceForwardingStalled", 5, PublishFaults::outbox),
    LINK_STALL("A link cannot copy another tenant's stream", "SluiceLinkStalled", 5, LinkFaults::stall),
    LINK_GAP("A stream's retention passes a link", "SluiceLinkGap", 0, LinkFaults::gap),
    EXHAUSTED(
            "Messages keep failing, without a dead-letter queue", "SluiceMessagesStuck", 5, ConsumerFaults::exhausted),
    DEAD_LETTERS("Messages become dead letters", "SluiceQueueDeadLetters", 0, ConsumerFaults::deadLetters),
    REDELIVERY_LOOP(
            "Consumers requeue the same messages again and again",
            "SluiceRedeliveryLoop",
            10,
            ConsumerFaults::redeliveryLoop),
    NO_CONSUMER("A queue has no consumer", "SluiceQueueWithoutConsumer", 10, ConsumerFaults::noConsumer),
    HUNG("The only consumer acks nothing", "SluiceConsumerHung", 11, ConsumerFaults::hung),
    HUNG_AMONG_OTHERS(
            "One consumer among working ones acks nothing", "SluiceConsumerHung", 11, ConsumerFaults::hungAmongOthers),
    HUNG_IN_STREAM(
            "The consumer of a stream's subscription acks nothing",
            "SluiceConsumerHung",
            11,
            ConsumerFaults::hungInStream),
    LEASES_EXPIRE("Pull receivers let all their leases expire", "SluiceConsumerHung", 11, ConsumerFaults::leasesExpire),
    BEHIND("Consumers work, but are 15 minutes behind", "SluiceQueueBacklogOld", 20, ConsumerFaults::behind),
    BACKLOG_GROWS(
            "The backlog grows by over 10,000 messages in 30 minutes",
            "SluiceBacklogGrows",
            31,
            ConsumerFaults::backlogGrows),
    PAUSED("A queue is paused while messages wait", "SluiceQueuePaused", 30, ConsumerFaults::paused),
    KAFKA_PARTITION(
            "A Kafka consumer group does not advance in a partition",
            "SluiceConsumerGroupHung",
            11,
            KafkaFaults::partition),
    KAFKA_NO_OFFSETS(
            "A Kafka consumer group has members, but never commits",
            "SluiceConsumerGroupWithoutOffsets",
            31,
            KafkaFaults::noOffsets),
    KAFKA_NO_MEMBERS(
            "A Kafka consumer group has lag and no members", "SluiceConsumerGroupStalled", 30, KafkaFaults::noMembers),
    KAFKA_BEHIND(
            "A Kafka consumer group's lag grows by over 10,000 in 30 minutes",
            "SluiceConsumerGroupFallsBehind",
            17,
            KafkaFaults::behind),
    KAFKA_RETENTION(
            "Retention passes a Kafka consumer group", "SluiceConsumerGroupMissesRecords", 0, KafkaFaults::retention),
    KAFKA_TRANSACTION(
            "An open Kafka transaction blocks its readers",
            "SluiceTransactionHoldsReaders",
            6,
            KafkaFaults::transaction),
    NODE_DOWN("A node is down", "SluiceNodeDown", 1, NodeFaults.SHRINKING),
    SCRAPES_REFUSED("A node refuses the token of Prometheus", "SluiceNodeDown", 1, NodeFaults.REFUSING),
    NODE_VANISHED("Service discovery no longer lists one of the nodes", "SluiceNodeMissing", 2, NodeFaults.SHRINKING),
    NO_MAJORITY("A shard has no leader, or no majority", "SluiceShardWithoutLeader", 1, NodeFaults.SHRINKING),
    CLUSTER_VANISHED(
            "All nodes are down, or service discovery lists none", "SluiceClusterMissing", 2, NodeFaults.SHRINKING),
    QUARANTINE("An error in Sluice has quarantined a queue group", "SluiceGroupQuarantined", 0, NodeFaults.NOWHERE),
    MOVE("The move of a queue group does not end", "SluiceMoveStalled", 30, NodeFaults.NOWHERE);

    final String text;
    final String alert;
    final int delayMinutes;

    /** The label {@code cluster} of the nodes on which {@link NodeFaults} causes it; empty for a tenant's fault. */
    final String cluster;

    final Cause cause;

    /** Starts a fault, which lasts until the team is closed. */
    interface Cause {
        void start(FaultyTeam team) throws Exception;
    }

    FlowFault(String text, String alert, int delayMinutes, Cause cause) {
        this(text, alert, delayMinutes, "", cause);
    }

    FlowFault(String text, String alert, int delayMinutes, String cluster) {
        this(text, alert, delayMinutes, cluster, team -> {});
    }

    FlowFault(String text, String alert, int delayMinutes, String cluster, Cause cause) {
        this.text = text;
        this.alert = alert;
        this.delayMinutes = delayMinutes;
        this.cluster = cluster;
        this.cause = cause;
    }

    String tenant() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the label matchers of its alert. */
    String matchers() {
        return "alertname='%s',%s='%s'"
                .formatted(alert, cluster.isEmpty() ? "tenant" : "cluster", cluster.isEmpty() ? tenant() : cluster);
    }
}
