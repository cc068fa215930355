package io.sluice.protocol;

/**
 * The behaviour that depends on the {@link FormatVersion}, with the version that brought it. Code asks this table and
 * compares with no digit. The version of a released feature never changes.
 */
public enum FormatFeature {
    /** Changed options apply to waiting messages, dead letters and redriven messages. */
    LIVE_OPTIONS(2),
    SHARD_TRANSACTIONS(2),
    VISIBILITY_TIMEOUTS(2),
    /** The tag of a pulled message tells when it was given out. */
    TIMED_RECEIPTS(2),
    EXPIRY_MAKES_ROOM(2),
    DEAD_LETTER_CHAINS(2),
    EMPTY_DEDUPE_ID_IGNORED(2),
    DELETION_IN_QUARANTINE(2),
    FORM_CHANGES(3),
    STATE_QUEUES(3),
    MEMORY_GROUPS(3),
    LOCAL_QUEUES(3),
    OUTBOXES(3),
    SELECTORS(3),
    SUBSCRIPTION_OPTIONS(3),
    MANDATORY_PUBLISH(3),
    RECEIPT_NOTES(3),
    /** The backlog is sorted by a header, and the queue reports what is left to sort. */
    BACKLOG_SORTING(3),
    /** Messages whose key was not noted go one at a time under {@code orderByKey}. */
    UNKNOWN_KEY_ORDER(3),
    STEPWISE_SHRINKING(3),
    STEPWISE_TOPIC_LINES(3),
    SUBSCRIPTION_LEFT_COUNT(3),
    /** Queues and subscriptions share one copy of a relocated message. */
    SHARED_RELOCATION(3),
    /** AMQP 0-9-1, AMQP 1.0 and MQTT. */
    BROKER_PROTOCOLS(3),
    USAGE_RECORDS(3),
    BACKUP_RECORDS(3),
    LIMIT_RULES(3),
    OFFBOARDING(3),
    PLACEMENT(3),
    TENANT_TRANSFER(3),
    /** Messages of other protocols have {@link MessageBounds#WIDE}. */
    WIDE_MESSAGES(4),
    /** The options {@code maxPriority} and {@code priorityRule}. */
    PRIORITY_LEVELS(4),
    /** Longer selectors, more of them in a work queue, and one SCREEN for many. */
    LARGE_SELECTORS(4),
    START_AT_LAST(4),
    PARTITIONS(4),
    /** Zones, logged plans for replicas, and the rebalance of groups. */
    PLANNED_REPLICAS(4),
    /** An operator's rule outlives its group, queue or key. */
    DORMANT_LIMIT_RULES(4),
    POLICIES(4),
    /** A shard tells where a message would be routed. */
    ROUTE_PROBES(4),
    /** The exchange types x-delayed-message and x-consistent-hash. */
    PLUG_IN_EXCHANGES(4),
    /** A suspect message is alone for a limited time, and a lost consumer may fail all its messages. */
    SUSPECT_TRIALS(4),
    /** Consumers of one group can share a prefetch. */
    SHARED_PREFETCH(4),
    /** A consumer that cannot resume gets no grace when its gateway is lost. */
    UNRESUMABLE_CONSUMERS(4),
    /** A group keeps the poison messages of queues that name no place for dead letters. */
    DEFAULT_DEAD_LETTERS(4),
    /** Outages and suspensions do not count as time without use. */
    IDLE_CLOCK(4),
    /** Messages do not expire while their tenant is suspended, or while an operator holds their expiry. */
    EXPIRY_HOLDS(4),
    /** An export says how much heap its tenant held. */
    SIZED_EXPORTS(4),
    /** A full queue refuses only its own copy, and dead letters wait for each full queue apart. */
    SEPARATE_COPIES(4),
    /** Headers exchanges match the history of a dead letter. */
    DEATH_HEADERS(4),
    /** A routed message that lives for 1 ms is offered to consumers within its command. */
    PROMPT_DELIVERY(4),
    /** A queue that was found empty for its deletion takes no messages until then. */
    DELETION_HOLDS(4),
    /** Deleted queues and groups are kept for a grace period, and shards tell what a change would drop. */
    KEPT_QUEUES(4),
    /**
     * A definition takes over the local queue of its name, and a change to the form {@code state} passes on the
     * deletions of keys without a value. Leaders ask for both by a flag, since some logs of this version are older.
     */
    LOSSLESS_REDEFINITION(4),
    /**
     * A stream notes no keys, and the leader reads them when they are needed. It holds for streams whose definition has
     * the flag of {@link #LOSSLESS_REDEFINITION}.
     */
    OMITTED_KEYS(4),
    /** An MQTT session has one subscription for all its filters; see {@link SessionEntries}. */
    SESSION_LINES(4),
    /** Publishes can depend on a presence, and a will enters a topic of MQTT in the step in which it falls due. */
    TAKEOVER_BARRIER(4),
    /** Device keys, and more than 64 other keys of a tenant. */
    DEVICE_KEYS(4),
    /** The option {@code fifoRule}. */
    FIFO_RULE(4),
    /** The options {@code stickyKeys} and {@code outcomeRule}. */
    STICKY_KEYS(4),
    /** A redrive keeps the name of its destination. */
    REDRIVE_TARGET_NAME(4),
    /** Commands carry what their tenant has in other shards. */
    QUOTAS_ACROSS_SHARDS(4),
    /** What clients of Kafka need: offsets in confirms, stamps, reads by offset, and ranges that a stream drops. */
    KAFKA(4),
    /** A full audit log displaces the records of the tenant, and then of the key, that has most. */
    FAIR_AUDIT(5),
    /** The options {@code ackTimeoutMs} and {@code poison} go with partitions. */
    PARTITION_OPTIONS(5),
    /** A policy that is put from now on also holds for queues with partitions. */
    PARTITION_POLICIES(5),
    /** A topic can get more partitions. */
    TOPIC_GROWTH(5),
    /** Messages in outboxes count for what a change drops, and wait for a deleted queue while it is kept. */
    KEPT_RESULTS(5),
    /** The figures of a queue say whether it was made before version 4, which decides three of its defaults. */
    VALUES_IN_FORCE(5),
    /** Partitions know the tags of their consumers' clients, and leave the time for an ack to the gateway. */
    MERGED_CONSUMERS(5),
    /** Queues, subscriptions and presences wait for a client that its node has sent away. */
    AWAITED_CLIENTS(5),
    /** A message that fails behind another one of its consumer does not use up its attempts. */
    EXCUSED_FAILURES(5),
    /** A gateway tries suspects for all partitions, and tells each where its messages stood at the client's end. */
    MERGED_TRIALS(5),
    /** The leader grants unacked runs by the heap, and ticks return those of a consumer that had many. */
    UNACKED_GRANTS(5),
    /** A forwarded publish gets its outcome from its partition, and a state queue keeps its bounds. */
    OUTCOMES_ON_ARRIVAL(5),
    /** A redriven message goes to the partition that its key has now. */
    REDRIVE_BY_KEY(5),
    /** A search for the ends of a stream tells its size. */
    STREAM_SIZES(5),
    /** Control entries take the address {@code NAME~0} also where no queue of the group has partitions. */
    SOLE_PARTITION_ADDRESS(5),
    /** A change of limits can take {@code overRate} away. */
    OVER_RATE_RESET(5),
    /** A stream confirms a batch as a repeat only if its messages have the digest of the stored ones. */
    BATCH_DIGESTS(5),
    /** The leader gives a batch in a sealed entry a digest under its tenant's storage key. */
    KEYED_DIGESTS(6),
    /** A tenant can name its owner and its contact. */
    TENANT_OWNERS(5),
    /** Shards tell the last hour and the bindings of a queue, and the rates of exchanges. */
    QUEUE_INSIGHTS(5),
    /** A node relays requests to the coordinator of a consumer group, so nodes may share an address for Kafka. */
    GROUP_RELAY(5),
    /** Consumer groups with {@code group.protocol=consumer}; see {@link ConsumerGroupEntries#EPOCH_TYPE}. */
    MEMBER_EPOCHS(5),
    /** A deleted queue can be merged into the queue that has taken its name. */
    QUEUE_MERGES(5),
    /** An internal queue has its role as a field, and no policy or permission reaches it by its internal name. */
    QUEUE_ROLES(6),
    /** A redrive leaves room for the delayed messages of its target. */
    ROOM_FOR_DELAYED(6),
    /** A survey can count the messages that have their own time to live. */
    OWN_TTL_SURVEY(6),
    /** Gateways time the acks of all consumers, and clients can respond to a timeout before it takes effect. */
    GATEWAY_ACK_TIMEOUTS(6),
    /** A member of a consumer group can subscribe with any pattern in RE2's syntax, which is stored with it. */
    RE2_PATTERNS(6),
    /** A member of a consumer group is stored with the epoch in which it got each of its partitions. */
    GRANT_EPOCHS(6),
    /** A node that relays requests tells the coordinator which connections it holds back. */
    RELAYED_HOLDS(6),
    /** A consumer group with member epochs can have classic members too. */
    MIXED_GROUPS(6),
    /** With {@code cluster.tls}, the grid's port requires a node's certificate. */
    GRID_TLS(6),
    /** The control shard lists the revoked certificates of nodes. */
    REVOKED_CERTIFICATES(6),
    /** A caller can supply the secret of a key, and then repeat its request. */
    SUPPLIED_SECRETS(6),
    /** Nodes can list only the connections that use the old secret of a key. */
    OLD_SECRET_SEARCH(6),
    /** A pruned key is kept for a grace period, and can be undeleted. */
    KEPT_KEYS(5),
    /** Kafka's transactions, and the stable offsets of streams. */
    KAFKA_TRANSACTIONS(5),
    /** Waits that Sluice causes extend the timeout of such a transaction, and its producer can go on after one. */
    TRANSACTION_EXTENSIONS(6),
    /** A deleted subscription is kept for a grace period. */
    KEPT_SUBSCRIPTIONS(5),
    /** Shards note when queues, subscriptions, exchanges and bindings were last used, and nodes do so for keys. */
    LAST_USE(5),
    /** A gateway reads ahead for a reader by offset that is behind. */
    READS_AHEAD(5),
    /** Control entries and shards check again what a change was allowed to do. */
    GUARDED_CHANGES(5),
    /** A read of offsets reports a staged offset once, however many transactions have staged it. */
    DISTINCT_STAGED_OFFSETS(6),
    /** The leader flags the commands of a tenant that has used up its overdraft of heap. */
    HEAP_OVERDRAFT(6),
    /** A publish can ask partition 0 to confirm the messages that it forwards. */
    EARLY_CONFIRMS(6),
    /** A shard with a contended disk tells the gateways of other nodes how much credit a heavy producer may have. */
    CREDIT_LIMITS(6),
    /** A redriven message that stays in its partition keeps its timestamp. */
    REDRIVE_TIMESTAMPS(6),
    /** A merge moves all bindings, also if twice their number exceeds the tenant's limit. */
    MOVED_BINDINGS(6),
    /** The command that ends a consumer names the messages that its client was not sent. */
    UNSENT_AT_END(6),
    /** The leader consolidates messages that came one by one, and their runs leave the heap for the log. */
    INDEX_PAGES(6),
    /** Leases and the graces of lost consumers outlast an outage or a move, so that their clients can get through. */
    OUTAGE_GRACE(6),
    /** A lease is kept while a transaction that acks it waits, and starts again when its response is repeated. */
    KEPT_LEASES(6),
    /** A redriven message that a work queue drops, because its subscription is deleted, counts as having left. */
    COUNTED_REDRIVE_DROPS(6),
    /** A message list that a topic has removed gets no further tick. */
    UNSCHEDULED_LISTS(6),
    /** A definition changes the filter and the selector of a subscription that it declares. */
    CHANGED_MATCHES(6),
    /** The admin API of every node accepts {@code safeSettings} and {@code assume}. */
    SAFE_SETTINGS(6),
    /** A merge or redrive continues into a topic, and messages in redrive outboxes reach a stream. */
    REDRIVE_INTO_TOPICS(6),
    /** {@link #DELETION_HOLDS} also covers dead letters, redriven messages, and the messages of a refill. */
    COMPLETE_DELETION_HOLDS(6),
    /** A stream that has selectors from its time as a topic takes routed messages one by one, as a topic does. */
    ROUTED_STREAM_SELECTORS(6),
    /** A dead letter or delayed message whose selectors need too many steps does not block its outbox. */
    COSTLY_OUTBOX_MESSAGES(6),
    /** Deduplication drops neither a retry from a dead-letter exchange, nor a value that a refill publishes. */
    RETRIES_ARE_NOT_DUPLICATES(6),
    /** Tenants and plans have the setting {@code compression}, and log entries can be compressed. */
    COMPRESSION(6),
    /** A tenant can offer a stream, and a link copies it into a queue of another tenant. */
    SHARING(6),
    /** Scheduled and prepared messages; see {@link Deferral}. */
    DEFERRED_MESSAGES(6),
    /** A subscription can have a {@link SubscriptionMode}, and consumers learn whether they are active. */
    SUBSCRIPTION_MODES(6),
    /** Clients of RocketMQ. Any node coordinates their consumer groups for the others. */
    ROCKETMQ(6),
    /** Delayed messages that are due in the same millisecond become ready in the order of their arrival. */
    ORDERED_DUE_TIES(7),
    /** A command that gives an operator the token that it already has changes nothing. */
    REPEATED_OPERATOR_TOKENS(7),
    /** The leader pauses the waiting pull receives of a node that may be dead. */
    SILENT_GATEWAYS(7),
    /** A tenant's deletion records a chosen grace period, and what short-lived tenants leave is evicted first. */
    KEPT_GRACE(7),
    /** An outbox gets the room of a full queue before later publishes do. */
    OUTBOX_TURNS(7),
    /** A redrive or merge that waits for a full target causes no tick until its group changes. */
    SLEEPING_REDRIVES(7),
    /** The leader evicts idle producers when the heap is short, and an evicted producer leaves a record. */
    EVICTED_PRODUCERS(7),
    /** An operator sets when transactional ids, consumer groups, sessions, subscriptions and retry topics expire. */
    CLIENT_EXPIRY(7),
    /** The MQTT sessions that have been absent longest lose their messages first. */
    ABSENT_SESSIONS_FIRST(7),
    /** The backlogs of queues with priorities, and dead letters, are consolidated. */
    CONSOLIDATED_LANES(7),
    /** The leader pauses the work with which a queue grows its tenant's heap. Turning lanes off ends a sorting. */
    PAUSED_WORK(7);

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
