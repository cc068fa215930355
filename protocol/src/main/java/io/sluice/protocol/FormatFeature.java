package io.sluice.protocol;

/**
 * Lists each behaviour that depends on the {@link FormatVersion}, with the version that introduced it. Code checks a
 * constant of this enum instead of comparing version numbers. The version of a released feature never changes.
 *
 * <p>Add a feature that users can notice to docs/reference/format-versions.md.
 */
public enum FormatFeature {
    /** Changed queue options apply to waiting messages, dead letters and redriven messages. */
    LIVE_OPTIONS(2),
    /** Transactions within a shard. */
    SHARD_TRANSACTIONS(2),
    /** Visibility timeouts. */
    VISIBILITY_TIMEOUTS(2),
    /**
     * After a restore, an old receipt cannot settle another message. The tag of a pulled message records when the
     * message was delivered.
     */
    TIMED_RECEIPTS(2),
    /** A full queue removes expired messages before it drops or rejects live ones. */
    EXPIRY_MAKES_ROOM(2),
    /** A dead-letter queue can have its own dead-letter queue. */
    DEAD_LETTER_CHAINS(2),
    /** An empty deduplication id counts as no id. */
    EMPTY_DEDUPE_ID_IGNORED(2),
    /** A quarantined queue group can be deleted. */
    DELETION_IN_QUARANTINE(2),
    /** Changing the type of a queue. */
    FORM_CHANGES(3),
    /** State queues. */
    STATE_QUEUES(3),
    /** In-memory queue groups, changing a group's storage, and replies to requests. */
    MEMORY_GROUPS(3),
    /** Temporary queues and session state. */
    LOCAL_QUEUES(3),
    /** Transactions that ack pushed deliveries, have no results, or span queue groups. */
    OUTBOXES(3),
    /** Selectors. */
    SELECTORS(3),
    /** Options of subscriptions. */
    SUBSCRIPTION_OPTIONS(3),
    /** Mandatory publishes. */
    MANDATORY_PUBLISH(3),
    /** The receipt of a traced message carries trace data. */
    RECEIPT_NOTES(3),
    /**
     * {@code fairBy=header:NAME} applies to an existing backlog, and the queue reports how many messages are unsorted.
     */
    BACKLOG_SORTING(3),
    /** With {@code orderByKey}, messages whose key was not recorded are delivered one at a time. */
    UNKNOWN_KEY_ORDER(3),
    /** A lowered size limit drops or dead-letters messages without waiting for a publish. */
    STEPWISE_SHRINKING(3),
    /** A topic releases a deleted backlog in small steps. */
    STEPWISE_TOPIC_LINES(3),
    /** A subscription's count {@code out}. */
    SUBSCRIPTION_LEFT_COUNT(3),
    /** Queues and subscriptions share one copy of a message that is relocated on disk. */
    SHARED_RELOCATION(3),
    /** AMQP 0-9-1, AMQP 1.0, MQTT, and exchanges. */
    BROKER_PROTOCOLS(3),
    /** Usage records. */
    USAGE_RECORDS(3),
    /** The cluster records its last backup. */
    BACKUP_RECORDS(3),
    /** Limit rules. */
    LIMIT_RULES(3),
    /** Protecting and undeleting tenants. */
    OFFBOARDING(3),
    /** Changing the placement of tenants, and the roles of shards. */
    PLACEMENT(3),
    /** Exporting and importing a tenant. */
    TENANT_TRANSFER(3),
    /** Messages with more than 64 headers, also in Sluice's own protocol. See {@link MessageBounds#WIDE}. */
    WIDE_MESSAGES(4),
    /** The options {@code maxPriority} and {@code priorityRule}. */
    PRIORITY_LEVELS(4),
    /**
     * Selectors of over 4,096 characters, and more selectors in a work queue. One SCREEN command covers many selectors.
     */
    LARGE_SELECTORS(4),
    /** Reading a stream from {@code start=last}. */
    START_AT_LAST(4),
    /** Partitions. */
    PARTITIONS(4),
    /** Zones and rebalancing. Plans for replicas are logged. */
    PLANNED_REPLICAS(4),
    /** An operator's limit rule outlives its queue group, queue or API key. */
    DORMANT_LIMIT_RULES(4),
    /** Policies. */
    POLICIES(4),
    /** Trying a route in the console. A shard reports where a message would be routed. */
    ROUTE_PROBES(4),
    /** The exchange types {@code x-delayed-message} and {@code x-consistent-hash}. */
    PLUG_IN_EXCHANGES(4),
    /** A suspect message blocks its consumer only for a limited time. A lost consumer may fail all its messages. */
    SUSPECT_TRIALS(4),
    /** Consumers of one queue group can share a prefetch. */
    SHARED_PREFETCH(4),
    /** When a lost node returns, the messages of its AMQP and MQTT consumers are requeued at once. */
    UNRESUMABLE_CONSUMERS(4),
    /** The default dead-letter queue. */
    DEFAULT_DEAD_LETTERS(4),
    /** Outages and suspensions do not count as unused time. */
    IDLE_CLOCK(4),
    /** Expiry holds. Messages also do not expire during a suspension. */
    EXPIRY_HOLDS(4),
    /** An export records how much heap its tenant used. */
    SIZED_EXPORTS(4),
    /** A full queue rejects only its own copy of a routed message, and blocks no dead letters for other queues. */
    SEPARATE_COPIES(4),
    /** Headers exchanges match the history of a dead letter. */
    DEATH_HEADERS(4),
    /** A routed message with a TTL of 1 ms is offered to consumers before it expires. */
    PROMPT_DELIVERY(4),
    /** A queue that is deleted on condition of being empty accepts no messages between the check and the deletion. */
    DELETION_HOLDS(4),
    /** Undeleting queues and queue groups, and exact counts of the messages that a change drops. */
    KEPT_QUEUES(4),
    /**
     * A definition takes over a temporary queue with its messages. A change to {@code state} passes waiting deletions
     * on. Leaders request both by a flag, since some logs of this version predate them.
     */
    LOSSLESS_REDEFINITION(4),
    /**
     * The message keys of a stream take no heap. The leader reads them when they are needed. This applies to streams
     * whose definition has the flag of {@link #LOSSLESS_REDEFINITION}.
     */
    OMITTED_KEYS(4),
    /** An MQTT session is one ordered subscription for all its filters. See {@link SessionEntries}. */
    SESSION_LINES(4),
    /**
     * The barrier of an MQTT takeover, and mode 3 of CLAIM in Sluice's protocol. Publishes can depend on a session
     * state, and a will enters an MQTT topic in the step in which it becomes due.
     */
    TAKEOVER_BARRIER(4),
    /** Device keys, and more than 64 other API keys in a tenant. */
    DEVICE_KEYS(4),
    /** The option {@code fifoRule}. */
    FIFO_RULE(4),
    /** The options {@code stickyKeys} and {@code outcomeRule}, and the defaults of queues that JMS creates. */
    STICKY_KEYS(4),
    /** A redrive reports the name of its target, even after the target was deleted. */
    REDRIVE_TARGET_NAME(4),
    /**
     * Limits on subscriptions, exchanges, bindings and temporary queues count across all shards. Commands carry their
     * tenant's counts from other shards.
     */
    QUOTAS_ACROSS_SHARDS(4),
    /**
     * Kafka clients, and compaction. This includes offsets in confirms, stamps, reads by offset, and ranges that a
     * stream drops.
     */
    KAFKA(4),
    /** A full audit log evicts records of the tenant, and then the API key, that has the most. */
    FAIR_AUDIT(5),
    /** The options {@code ackTimeoutMs} and {@code poison} in a queue with partitions. */
    PARTITION_OPTIONS(5),
    /** Newly set policies apply to queues with partitions. */
    PARTITION_POLICIES(5),
    /** Adding partitions to a topic. */
    TOPIC_GROWTH(5),
    /** Transaction results wait for a soft-deleted queue, and dry runs count them. */
    KEPT_RESULTS(5),
    /**
     * A queue shows the effective values of its options. Its statistics report whether it was created before version 4,
     * which decides three of its defaults.
     */
    VALUES_IN_FORCE(5),
    /**
     * A consumer of several partitions can resume on any node. Partitions store the tags that the consumer's client
     * sees, and the gateway times the acks.
     */
    MERGED_CONSUMERS(5),
    /** Queues, subscriptions and session state wait for a client that the server has disconnected. */
    AWAITED_CLIENTS(5),
    /** A message that was only prefetched does not use up its attempts when its consumer fails. */
    EXCUSED_FAILURES(5),
    /**
     * A suspect message is tried apart from the messages of all partitions. The gateway runs the trial, and reports to
     * each partition where its messages stood when the client ended.
     */
    MERGED_TRIALS(5),
    /** The number of unacked messages can grow with the heap. Many of them are requeued in steps. */
    UNACKED_GRANTS(5),
    /** A forwarded message is confirmed or rejected by its own partition. A state queue keeps its limits. */
    OUTCOMES_ON_ARRIVAL(5),
    /** A redriven message goes to the current partition of its message key. */
    REDRIVE_BY_KEY(5),
    /** Kafka tools see the sizes of topics (DescribeLogDirs). */
    STREAM_SIZES(5),
    /** The address {@code GROUP~0} and DeleteRecords work in a queue group without partitioned queues. */
    SOLE_PARTITION_ADDRESS(5),
    /** {@code overRate=none} in a change of limits. */
    OVER_RATE_RESET(5),
    /** A Kafka batch is confirmed as a duplicate only if it has the same records as the stored batch. */
    BATCH_DIGESTS(5),
    /**
     * The check of {@link #BATCH_DIGESTS} also works with encryption at rest. The leader computes the digest of a batch
     * in a sealed entry with its tenant's storage key.
     */
    KEYED_DIGESTS(6),
    /** A tenant's owner and contact. */
    TENANT_OWNERS(5),
    /** A queue's history and list of bindings, and the rates of exchanges. */
    QUEUE_INSIGHTS(5),
    /** One address for Kafka clients. A node relays requests to the coordinator of a consumer group. */
    GROUP_RELAY(5),
    /** Kafka consumers with {@code group.protocol=consumer}. See {@link ConsumerGroupEntries#EPOCH_TYPE}. */
    MEMBER_EPOCHS(5),
    /** Merging a soft-deleted queue. */
    QUEUE_MERGES(5),
    /** Policies and permissions do not match the names of internal queues. Such a queue has its role as a field. */
    QUEUE_ROLES(6),
    /** A redrive or merge leaves room for the delayed messages of its target. */
    ROOM_FOR_DELAYED(6),
    /** A merge counts the messages that may expire by their own TTL. */
    OWN_TTL_SURVEY(6),
    /**
     * Ack timeouts count only the worker's time, for clients that connect from then on. Gateways time the acks of all
     * consumers, and clients can respond to a timeout before it takes effect.
     */
    GATEWAY_ACK_TIMEOUTS(6),
    /** Kafka consumers can subscribe with all of RE2's syntax. */
    RE2_PATTERNS(6),
    /**
     * With {@code group.protocol=consumer}, a rebalance does not fail commits for partitions that their member keeps. A
     * member is stored with the epoch in which it got each of its partitions.
     */
    GRANT_EPOCHS(6),
    /**
     * A Kafka consumer's timeouts exclude the time in which it is throttled, also if another node coordinates its
     * group. The relaying node reports its held connections to the coordinator.
     */
    RELAYED_HOLDS(6),
    /** A Kafka consumer group can have members of both protocols. */
    MIXED_GROUPS(6),
    /** With {@code cluster.tls.*}, the Hazelcast port requires a node's certificate. */
    GRID_TLS(6),
    /** Revoking a node's certificate. */
    REVOKED_CERTIFICATES(6),
    /** A caller can supply the secret of an API key. */
    SUPPLIED_SECRETS(6),
    /** Listing only the connections that use the old secret of an API key. */
    OLD_SECRET_SEARCH(6),
    /** Undeleting a pruned API key. */
    KEPT_KEYS(5),
    /** Kafka transactions. */
    KAFKA_TRANSACTIONS(5),
    /** Waits that Sluice causes extend a Kafka transaction's timeout. Its producer can continue after a timeout. */
    TRANSACTION_EXTENSIONS(6),
    /** Undeleting a subscription. */
    KEPT_SUBSCRIPTIONS(5),
    /** Dry runs and {@code apply --safe} detect items in use. */
    LAST_USE(5),
    /** The node reads ahead for Kafka consumers, whose responses then have up to 2 MiB. */
    READS_AHEAD(5),
    /**
     * Permissions and losses are checked again when a change is applied. An operator can undelete beyond all quotas.
     */
    GUARDED_CHANGES(5),
    /**
     * Kafka's OffsetFetch does not scan the offsets of all open transactions. A read reports a staged offset only once.
     */
    DISTINCT_STAGED_OFFSETS(6),
    /**
     * A tenant over its heap limit can grow only by a limited overdraft. The leader flags the commands of a tenant that
     * has used up the overdraft.
     */
    HEAP_OVERDRAFT(6),
    /** Early confirms of forwarded messages. */
    EARLY_CONFIRMS(6),
    /** A shard with a contended disk also limits the publish credit of producers on other nodes. */
    CREDIT_LIMITS(6),
    /** A redriven message that stays in its partition keeps its timestamp. */
    REDRIVE_TIMESTAMPS(6),
    /** A merge moves all bindings, even if they exceed half of the tenant's limit. */
    MOVED_BINDINGS(6),
    /**
     * When a consumer of several partitions closes, messages that it was never sent keep their delivery count. The
     * command that ends the consumer names these messages.
     */
    UNSENT_AT_END(6),
    /** Consolidation, also of messages that are already stored. Their runs move from the heap to the log. */
    INDEX_PAGES(6),
    /** Leases, and the grace periods of disconnected consumers, outlast an outage or a move. */
    OUTAGE_GRACE(6),
    /** A lease stays valid while a transaction that acks it waits, and restarts when its response is sent again. */
    KEPT_LEASES(6),
    /**
     * A work queue's count {@code out} includes the redriven messages that it drops because their subscription was
     * deleted.
     */
    COUNTED_REDRIVE_DROPS(6),
    /**
     * Removing the last subscription of a topic's filter cannot quarantine the queue group. The removed message list
     * gets no further tick.
     */
    UNSCHEDULED_LISTS(6),
    /** A queue's definition changes the filter and the selector of a subscription. */
    CHANGED_MATCHES(6),
    /**
     * {@code apply --safe} rejects harmful limits and options, and judges the outcome of its whole run. The admin API
     * of every node accepts {@code safeSettings} and {@code assume}.
     */
    SAFE_SETTINGS(6),
    /**
     * A merge or redrive continues after its target has become a topic. Redriven messages on their way to a partition
     * reach a stream too.
     */
    REDRIVE_INTO_TOPICS(6),
    /**
     * {@link #DELETION_HOLDS} also covers dead letters and redriven messages. A queue that is {@code refilling} is not
     * empty.
     */
    COMPLETE_DELETION_HOLDS(6),
    /** A stream with selectors from its time as a topic checks each message from an exchange separately. */
    ROUTED_STREAM_SELECTORS(6),
    /**
     * A dead letter or delayed message does not block its outbox if selectors need too many steps for it. The remaining
     * selectors do not match.
     */
    COSTLY_OUTBOX_MESSAGES(6),
    /**
     * A queue with {@code dedupeHeader} stores a message that returns through a dead-letter exchange, and every value
     * that it had as a state queue. Before, it could drop these as duplicates.
     */
    RETRIES_ARE_NOT_DUPLICATES(6),
    /** The setting {@code compression} of tenants and plans, and compressed log entries. */
    COMPRESSION(6),
    /** Offers and links between tenants. */
    SHARING(6),
    /** Scheduled and prepared messages. See {@link Deferral}. */
    DEFERRED_MESSAGES(6),
    /** The modes of subscriptions, and the option {@code modes}. See {@link SubscriptionMode}. */
    SUBSCRIPTION_MODES(6),
    /** RocketMQ clients. Any node can coordinate their consumer groups for the other nodes. */
    ROCKETMQ(6),
    /** Delayed messages that are due in the same millisecond keep the order of publishing. */
    ORDERED_DUE_TIES(7),
    /**
     * A repeated creation or rotation of an operator's token changes nothing, even if it overlaps with the first
     * request.
     */
    REPEATED_OPERATOR_TOKENS(7),
    /** A consumer that has timed out gets no messages, and loses its active role and its keys, until it recovers. */
    TIMED_OUT_CONSUMERS(7),
    /** At a limit of unsettled runs, a consumer with few unacked messages still gets fresh ones. */
    CONSUMER_RUN_SHARES(7),
    /**
     * A queue's ack timeout limits the leases that a gateway renews on its own. AMQP 0-9-1 obeys
     * {@code x-consumer-timeout}, and the record of a declaration has it.
     */
    TIMED_PULLS(7),
    /** A new consumer gets a share of the sticky keys, in the mode {@code keyed} or with {@code balanceKeys}. */
    BALANCED_KEYS(7),
    /** The waiting pull receives of a failed node pause. */
    SILENT_GATEWAYS(7),
    /**
     * The deletion of a tenant records whether its grace period was chosen. The audit records and purge receipts of
     * short-lived tenants are evicted first. A shard keeps the ids of only its last 10,000 deleted queue groups.
     */
    KEPT_GRACE(7),
    /** Messages that wait in an outbox get the room of a full queue before later publishes do. */
    OUTBOX_TURNS(7),
    /** A redrive or merge that waits for a full queue writes nothing to the log while its queue group is idle. */
    SLEEPING_REDRIVES(7),
    /** Consumers have priorities, and single active consumers divide the partitions of a queue. */
    CONSUMER_PRIORITIES(7),
    /**
     * Idle producers are evicted when the heap is short, and their retries are rejected. An evicted producer leaves a
     * record.
     */
    EVICTED_PRODUCERS(7),
    /**
     * The settings {@code groups.expiry.*} say when the state of ended clients expires. A node can close an idle retry
     * topic for its deletion.
     */
    CLIENT_EXPIRY(7),
    /** The parameters of an AMQP 1.0 address are not part of a new queue's name. */
    ADDRESS_PARAMETERS(7),
    /**
     * The MQTT sessions that have been absent longest lose their messages first. A limit on their heap, which the
     * leader logs, replaces that of a million messages.
     */
    ABSENT_SESSIONS_FIRST(7),
    /** A nack can have a reason, which the log stores and the message refers to. */
    FAILURE_REASONS(7),
    /** A batch can raise the sequence number of a named producer, for the deduplication of Pulsar's producers. */
    SEQUENCE_STEPS(7),
    /** A stream with {@code keepUnacked} can have {@code compact} and {@code ttlMs}. */
    HELD_STREAM_OPTIONS(7),
    /**
     * A label of a Pulsar topic lists its schemas, and incompatible ones are refused. A schema is stored under its
     * version alone.
     */
    SCHEMA_HISTORIES(7),
    /** The option {@code keepUnacked} also protects the consumer groups of Kafka and RocketMQ. */
    GROUP_FLOORS(7),
    /** A stream with {@code evictAcked} removes acked messages when its tenant nears the storage quota. */
    ACKED_EVICTION(7),
    /**
     * A consumer can ack any message of its stream's subscription by offset. A delayed message of Pulsar has an alias,
     * by which it can be acked before it has an offset.
     */
    ACKS_BY_OFFSET(7),
    /** The admin API resets the offsets of a consumer group. RocketMQ's coordinators store lost members. */
    OFFSET_RESETS(7),
    /** A peek can list a stream's newest messages first. */
    NEWEST_FIRST(7),
    /** A scheduled message can be replaced or made due, and a schedule can repeat. */
    SCHEDULES(7),
    /** A new tenant records the format version under which it was created. */
    TENANT_FORMATS(7),
    /**
     * For tenants that are created from now on, RocketMQ's {@code consumeFromWhere} and {@code defaultTopicQueueNums}
     * are effective, and message ids have a hash of their topic. A coordinator stores the first offsets of a new
     * consumer group, and its missing topics.
     */
    ROCKETMQ_DEFAULTS(7),
    /** The backlogs of queues with priorities, and dead letters, are consolidated. */
    CONSOLIDATED_LANES(7),
    /**
     * Sorting into lanes, redrives and other work of a node pause at the tenant's heap limit. Turning lanes off ends
     * their sorting.
     */
    PAUSED_WORK(7),
    /**
     * A resume token also names the origins of the client's earlier connections. The shard refuses a repeated
     * takeover if the consumer was detached after the first one.
     */
    RESUME_TRAILS(7);

    private final int since;

    FormatFeature(int since) {
        this.since = since;
    }

    public int since() {
        return since;
    }

    public boolean isIn(int version) {
        return version >= since;
    }
}
