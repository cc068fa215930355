package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.ConsumerMode;
import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ValuesInForce;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.ExpiryPause;
import io.sluice.queuegroups.machine.store.LaneSource;
import io.sluice.queuegroups.machine.store.PriorityLevels;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.SessionMarks;
import io.sluice.queuegroups.machine.store.Ttl;

/**
 * The definition of a queue: its ids, name and options, and the rules that follow from the options. Immutable; each
 * {@link QueueTotals} has the present one.
 *
 * <p>Most components come from the latest definition of the control shard, or from the declaration of a temporary
 * queue. The options include those of the queue's policy. The flags record facts from the queue's history.
 * {@link QueueDefinitionCodec} stores all of them in snapshots.
 *
 * @param controlIndex the index of the control entry that defined the queue; 0 for a temporary or imported queue
 * @param deadLetterQueueId 0 for none
 * @param ttl the option {@code ttlMs}, or {@code maxAgeMs} of a stream
 * @param orderedLate whether {@code orderByKey} was switched on for the existing queue, under format version 3 or
 *     later, and is still on
 * @param createdSinceFormat4 whether the queue was created under format version 4 or later, which decides the defaults
 *     of {@code refusal}, {@code maxBytesOf} and {@code suspectRule}
 * @param mayOmitKeys whether the queue is or was a stream under {@link FormatFeature#OMITTED_KEYS}
 * @param role what the queue is for, if it is an internal one (ADR 0234)
 */
public record QueueDefinition(
        long controlIndex,
        long queueId,
        long deadLetterQueueId,
        String name,
        QueueOptions options,
        Ttl ttl,
        boolean orderedLate,
        boolean createdSinceFormat4,
        boolean mayOmitKeys,
        QueueRole role) {

    public QueueDefinition(long controlIndex, long queueId, long deadLetterQueueId, String name, QueueOptions options) {
        this(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                new Ttl(QueueSurvey.lifeMs(options), Ttl.UNCHANGED),
                /* orderedLate= */ false,
                /* createdSinceFormat4= */ false,
                /* mayOmitKeys= */ false,
                QueueRole.initial(name));
    }

    /**
     * Returns this definition with the history of the one that it replaces: the former TTL, the expiry pause,
     * {@code mayOmitKeys} and {@code orderedLate}. Does not copy {@code createdSinceFormat4} or the role. Used from
     * format version 2 on.
     */
    public QueueDefinition succeeding(QueueDefinition before, ShardContext shard) {
        Ttl old = before.ttl;
        return withFormerTtl(old.formerMs() == Ttl.UNCHANGED && old.ms() != ttl.ms() ? old.ms() : old.formerMs())
                .withPause(old.pause())
                .withMayOmitKeys(mayOmitKeys || before.mayOmitKeys)
                .withOrderedLate(shard.has(FormatFeature.UNKNOWN_KEY_ORDER)
                        && orderByKey()
                        && (before.orderedLate || !before.orderByKey()));
    }

    /**
     * Returns a copy with the TTL that the queue had before its first change; see {@link Ttl#formerMs}. The copy has no
     * expiry pause, so call {@link #withPause} afterwards.
     */
    QueueDefinition withFormerTtl(long formerMs) {
        return new QueueDefinition(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                new Ttl(ttl.ms(), formerMs),
                orderedLate,
                createdSinceFormat4,
                mayOmitKeys,
                role);
    }

    public QueueDefinition withPause(ExpiryPause pause) {
        return new QueueDefinition(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                ttl.with(pause),
                orderedLate,
                createdSinceFormat4,
                mayOmitKeys,
                role);
    }

    QueueDefinition withOrderedLate(boolean late) {
        return new QueueDefinition(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                ttl,
                late,
                createdSinceFormat4,
                mayOmitKeys,
                role);
    }

    public QueueDefinition withId(long id) {
        return new QueueDefinition(
                controlIndex,
                id,
                deadLetterQueueId,
                name,
                options,
                ttl,
                orderedLate,
                createdSinceFormat4,
                mayOmitKeys,
                role);
    }

    public QueueDefinition withCreatedSinceFormat4(boolean sinceFormat4) {
        return new QueueDefinition(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                ttl,
                orderedLate,
                sinceFormat4,
                mayOmitKeys,
                role);
    }

    public QueueDefinition withMayOmitKeys(boolean may) {
        return new QueueDefinition(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                ttl,
                orderedLate,
                createdSinceFormat4,
                may,
                role);
    }

    public QueueDefinition withRole(QueueRole other) {
        return new QueueDefinition(
                controlIndex,
                queueId,
                deadLetterQueueId,
                name,
                options,
                ttl,
                orderedLate,
                createdSinceFormat4,
                mayOmitKeys,
                other);
    }

    /** Returns the name by which clients address the queue: its alias if it has one. */
    public String clientName() {
        String alias = options.get(QueueOption.ALIAS);
        return alias.isEmpty() ? name : alias;
    }

    /** Returns whether the queue stores the waiting messages of a delayed exchange. */
    public boolean isDelayQueue() {
        return DelayHeader.isDelayQueue(name);
    }

    /** Returns whether the keys of new messages are not recorded, so that they can share a run (ADR 0161). */
    public boolean omitsKeys() {
        return mayOmitKeys && isStream() && !orderByKey() && !ordersByHeader();
    }

    /**
     * Returns the definition in a command. Throws {@link MalformedCommandException} if a selector cannot be parsed, or
     * a number is below its minimum.
     */
    public static QueueDefinition of(DefineQueueCommand define) {
        QueueDefinition definition = new QueueDefinition(
                define.controlIndex(), define.queueId(), define.deadLetterQueueId(), define.name(), define.options());
        definition.validate();
        return definition;
    }

    private void validate() {
        boolean negative = maxMessages() < 0
                || maxBytes() < 0
                || ttl.ms() < 0
                || delayMs() < 0
                || dedupeWindowMs() < 0
                || ackTimeoutMs() < 0
                || options.get(QueueOption.REDELIVERY_DELAY_MS) < 0
                || options.get(QueueOption.MAX_REDELIVERY_DELAY_MS) < 0
                || maxDeliveries() < 1;
        if (options.get(QueueOption.SELECTORS).entries().values().stream()
                .anyMatch(where -> Selector.problem(where) != null)) {
            throw new MalformedCommandException("a selector of queue " + queueId + " cannot be parsed");
        }
        if (!options.get(QueueOption.MODES).entries().values().stream().allMatch(SubscriptionMode::isText)) {
            throw new MalformedCommandException("a mode of queue " + queueId + " is unknown");
        }
        if (negative) {
            throw new MalformedCommandException("a limit of queue " + queueId + " is negative");
        }
    }

    public GroupForm form() {
        return options.get(QueueOption.FORM);
    }

    public int partitions() {
        return Partitions.count(options);
    }

    public KeySyntax keySyntax() {
        return options.get(QueueOption.KEY_SYNTAX);
    }

    /** Returns whether disconnected MQTT sessions get no messages at QoS 0, and have limits beyond the topic's. */
    public boolean limitsAbsentSessions() {
        return options.get(QueueOption.ABSENT_SESSIONS).equals("bound");
    }

    /** Returns whether absent MQTT sessions lose their oldest messages at their limits. */
    public boolean dropsForAbsentSessions() {
        return limitsAbsentSessions() && overflow() == OverflowPolicy.DROP_OLDEST;
    }

    /** Returns whether this is an MQTT topic. Only such topics have retained messages and lists for sessions. */
    public boolean isMqttTopic() {
        return keySyntax() == KeySyntax.MQTT;
    }

    /**
     * Returns the offset that consumers receive for the run's first message: its position in a stream, and its position
     * with the {@link SessionMarks#offsetBits} in an MQTT topic. Returns 0 for any other queue.
     */
    public long offsetOf(Run run) {
        if (isMqttTopic()) {
            return run.position() | SessionMarks.offsetBits(run);
        }
        return isStream() ? run.position() : 0;
    }

    public boolean isStream() {
        return form() == GroupForm.STREAM;
    }

    public boolean compacts() {
        return isStream() && options.get(QueueOption.COMPACT);
    }

    public boolean keepsUnacked() {
        return options.get(QueueOption.KEEP_UNACKED) && isStream();
    }

    /** Returns the name of the subscription for consumers that name none, or an empty string. */
    public String defaultSubscription() {
        return options.get(QueueOption.DEFAULT_SUBSCRIPTION);
    }

    /**
     * Adapts a client's request to the present queue type, since the client may have been written for an earlier one. A
     * work queue reduces a request that names the default subscription, and does not seek, to its selector, mode
     * and {@code exclusive}. The other types add that name to a request that sets nothing but the last two. Returns the
     * request unchanged if the queue has no default subscription, or if the request filters by key.
     */
    public SubscriptionSpec resolve(SubscriptionSpec spec) {
        String defaultName = defaultSubscription();
        if (defaultName.isEmpty() || !spec.filter().isEmpty() && !spec.filter().equals(KeyFilter.ALL)) {
            return spec;
        }
        SubscriptionSpec plain =
                SubscriptionSpec.NONE.withExclusive(spec.exclusive()).withMode(spec.mode());
        if (form() == GroupForm.WORK) {
            return spec.name().equals(defaultName) && !spec.seek() ? plain.withWhere(spec.where()) : spec;
        }
        return spec.equals(plain) ? spec.withName(defaultName) : spec;
    }

    /** Returns the maximum number of messages, or 0 for no limit. */
    public long maxMessages() {
        return options.get(QueueOption.MAX_MESSAGES);
    }

    /** Returns the maximum bytes of the messages, or 0 for no limit. See {@link #limitsBodiesOnly}. */
    public long maxBytes() {
        return options.get(QueueOption.MAX_BYTES);
    }

    public QueueBounds limits() {
        return new QueueBounds(maxMessages(), maxBytes(), ttl.ms());
    }

    public ConsumerMode consumerMode() {
        return options.get(QueueOption.CONSUMER_MODE);
    }

    public OverflowPolicy overflow() {
        return options.get(QueueOption.OVERFLOW);
    }

    public int maxDeliveries() {
        return (int) Math.min(Integer.MAX_VALUE, options.get(QueueOption.MAX_DELIVERIES));
    }

    /** Returns whether messages with the same key are delivered in order. Always true for a state queue. */
    public boolean orderByKey() {
        return options.get(QueueOption.ORDER_BY_KEY) || isState();
    }

    /** Returns whether keys act as the message groups of an SQS FIFO queue, for receives with a visibility timeout. */
    public boolean isSqsFifo() {
        return options.get(QueueOption.FIFO_RULE).equals("sqs") && orderByKey() && form() == GroupForm.WORK;
    }

    public boolean hasStickyKeys() {
        return options.get(QueueOption.STICKY_KEYS) && !isState();
    }

    public boolean isState() {
        return form() == GroupForm.STATE;
    }

    /** Returns whether the value of a header replaces the message key for ordering. */
    public boolean ordersByHeader() {
        return !options.get(QueueOption.ORDER_BY).isEmpty();
    }

    /** Returns the delay of messages that have no delay of their own. */
    public long delayMs() {
        return options.get(QueueOption.DELAY_MS);
    }

    /**
     * Returns the queue's delay for messages that are redriven into a subscription of a topic; 0 in format version 1.
     */
    public long redriveDelayMs(ShardContext shard) {
        return !shard.has(FormatFeature.LIVE_OPTIONS) ? 0 : Math.min(delayMs(), DelayedRuns.MAX_DELAY_MS);
    }

    /** Returns whether the queue detects duplicate messages by a header. */
    public boolean dedupes() {
        return !options.get(QueueOption.DEDUPE_HEADER).isEmpty();
    }

    public long dedupeWindowMs() {
        return options.get(QueueOption.DEDUPE_WINDOW_MS);
    }

    /** Returns whether the options call for lanes. Without them, a queue keeps its lanes until they are empty. */
    public boolean needsLanes() {
        return options.get(QueueOption.PRIORITY)
                || !options.get(QueueOption.FAIR_BY).isEmpty();
    }

    /** Returns by how much time each priority level moves a message ahead, or 0 if the queue has no priorities. */
    public long laneAgeMs() {
        return options.get(QueueOption.PRIORITY) ? Math.max(1, options.get(QueueOption.PRIORITY_AGE_MS)) : 0;
    }

    /** Returns how long a message may be a consumer's oldest unacked one, or 0 for no limit. Not for pull receives. */
    public long ackTimeoutMs() {
        return options.get(QueueOption.ACK_TIMEOUT_MS);
    }

    /** Returns whether deliveries are paused. */
    public boolean paused() {
        return options.get(QueueOption.PAUSED);
    }

    /**
     * Returns whether only ready messages count towards the limits of a work queue, and not unacked or delayed ones.
     */
    public boolean limitsReadyOnly() {
        return options.get(QueueOption.BOUNDS).equals("ready");
    }

    /** Returns whether a full work queue accepts every message, and drops the oldest only after a dispatch. */
    public boolean dropsAfterDelivery() {
        return overflow() == OverflowPolicy.DROP_OLDEST && limitsReadyOnly();
    }

    /** Returns whether this queue, when full, refuses only its own copy of a message from an exchange (ADR 0127). */
    public boolean refusesOwnCopy() {
        return !effectiveValues().refusal().equals("message");
    }

    /** Returns whether a copy that this queue refuses goes to its dead-letter exchange. */
    public boolean deadLettersRefusedCopy() {
        return options.get(QueueOption.REFUSAL).equals("dead-letter") && hasDeadLetterExchange();
    }

    /** Returns whether only the bodies of messages count towards {@link #maxBytes}. */
    public boolean limitsBodiesOnly() {
        return maxBytes() != 0 && effectiveValues().maxBytesOf().equals("bodies");
    }

    private ValuesInForce effectiveValues() {
        return new ValuesInForce(options, createdSinceFormat4);
    }

    /** Returns whether the queue names a dead-letter exchange. Always false unless it is a work queue. */
    public boolean hasDeadLetterExchange() {
        return !options.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty() && form() == GroupForm.WORK;
    }

    /** Returns whether a suspect timeout limits how long a suspect keeps other messages from its consumer. */
    public boolean hasSuspectTimeout() {
        return effectiveValues().suspectRule().equals("timed");
    }

    /**
     * Returns whether it can count as a failure when an AMQP or MQTT client requeues a message; {@code Settlements} may
     * still excuse it. Returns false only if the queue has no suspect timeout, {@linkplain #keepsPoison keeps exhausted
     * messages}, and has a delivery limit. Such a requeue is then a release.
     */
    public boolean countsRequeuesAsFailures() {
        return hasSuspectTimeout() || !keepsPoison() || maxDeliveries() >= RabbitArguments.NO_DELIVERY_LIMIT;
    }

    /**
     * Returns whether the option {@code poison} is {@code stay}: without a destination for dead letters, an exhausted
     * message stays instead of going to the group's default dead-letter queue. {@code ReturnedMessages} overrides that
     * for some messages whose consumer was lost.
     */
    public boolean keepsPoison() {
        return options.get(QueueOption.POISON).equals("stay");
    }

    public boolean hasDeadLetterDestination() {
        return hasDeadLetterQueue() || hasDeadLetterExchange();
    }

    /** Returns whether the queue names a dead-letter queue other than itself. */
    public boolean hasDeadLetterQueue() {
        return deadLetterQueueId != 0 && deadLetterQueueId != queueId;
    }

    /**
     * Returns the delay before the next delivery. It doubles with each failure, up to the maximum.
     *
     * @param failures how often the message has failed, at least 1
     */
    public long backOffMs(int failures) {
        long firstMs = options.get(QueueOption.REDELIVERY_DELAY_MS);
        return doubled(firstMs, failures - 1, Math.max(firstMs, options.get(QueueOption.MAX_REDELIVERY_DELAY_MS)));
    }

    /** Returns the minimum redelivery delay of an exhausted message that stays: 1 s, doubling up to a maximum. */
    public long exhaustedBackOffMs(int failures) {
        long maxMs = Math.max(60_000, options.get(QueueOption.MAX_REDELIVERY_DELAY_MS));
        return doubled(1_000, Math.max(0, failures - maxDeliveries()), maxMs);
    }

    private static long doubled(long firstMs, int times, long maxMs) {
        int doublings = Math.min(times, 62);
        return firstMs > maxMs >> doublings ? maxMs : firstMs << doublings;
    }

    /**
     * Returns the run with its key hash in the field that the queue's present options use, and with its lane if the
     * queue has priorities (ADR 0077). If ordering was switched on late and the run's keys may be unrecorded, the run
     * gets {@link Run#UNKNOWN_KEY} instead, and keeps its lane. Changes nothing in format version 1.
     */
    public Run applyOrdering(Run run, ShardContext shard) {
        if (!shard.has(FormatFeature.LIVE_OPTIONS)) {
            return run;
        }
        if (orderedLate && run.mayHaveUnrecordedKey()) {
            return run.withUnknownKey();
        }
        return (options.get(QueueOption.PRIORITY) ? assignLane(run) : run).withKeyOrdering(orderByKey());
    }

    /**
     * Returns whether messages that were sorted under the earlier definition now belong in other lanes that the machine
     * can compute: by priority or by message key. Returns false for a change to fairness by a header.
     */
    public boolean needsResorting(QueueDefinition before) {
        return options.get(QueueOption.PRIORITY)
                ? !before.options.get(QueueOption.PRIORITY)
                        || prioritizesKeylessOnly() != before.prioritizesKeylessOnly()
                        || !priorityLevels().equals(before.priorityLevels())
                : fairByKey() && !before.fairByKey();
    }

    public boolean hasPriority() {
        return options.get(QueueOption.PRIORITY);
    }

    /** Returns the priority settings, or {@link PriorityLevels#STANDARD} if the queue has no priorities. */
    public PriorityLevels priorityLevels() {
        if (!hasPriority()) {
            return PriorityLevels.STANDARD;
        }
        PriorityLevels.Rule rule = switch (options.get(QueueOption.PRIORITY_RULE)) {
            case "strict" -> PriorityLevels.Rule.STRICT;
            case "share" -> PriorityLevels.Rule.SHARE;
            default -> PriorityLevels.Rule.AGE;
        };
        return new PriorityLevels(
                rule, (int) Math.min(MessageBounds.WIDE.maxPriority(), options.get(QueueOption.MAX_PRIORITY)));
    }

    /** Returns whether only messages without a key have a priority. */
    private boolean prioritizesKeylessOnly() {
        return hasPriority() && options.get(QueueOption.PRIORITY_FOR).equals("keyless");
    }

    private boolean fairByKey() {
        return options.get(QueueOption.FAIR_BY).equals("key");
    }

    /**
     * Returns the run with its lane in this queue. The run keeps its present lane if only the stored messages could
     * reveal the right one, since the machine cannot read them.
     */
    public Run assignLane(Run run) {
        if (((run.key() | run.inactiveKey()) != 0 || run.mayHaveUnrecordedKey()) && prioritizesKeylessOnly()) {
            // All messages with a key share one lane, which preserves the order of each key.
            return run.inLane(priorityLevels().lane(LaneSource.MEDIUM_LANE));
        }
        if (run.priorityLane() == 0) {
            return run;
        }
        int byKey = fairByKey() && !run.hasOmittedKeys() ? run.key() | run.inactiveKey() : run.lane();
        return run.inLane(
                options.get(QueueOption.PRIORITY) ? priorityLevels().lane(Math.abs(run.priorityLane())) : byKey);
    }

    /** As {@link #prepareEntering}, for dead letters and redriven messages, whose keys may not have been recorded. */
    public Run prepareMovedIn(Run run, ShardContext shard) {
        boolean unknown = shard.has(FormatFeature.UNKNOWN_KEY_ORDER) && orderByKey() && run.mayHaveUnrecordedKey();
        return prepareEntering(unknown ? run.withUnknownKey() : run, 0, shard);
    }

    /**
     * Returns the run with the ready time, expiry and key ordering that it gets when it enters this queue now. From
     * format version 2 on, the expiry is {@link Run#NEVER} unless the messages have their own TTL, since {@link Ttl}
     * applies the queue's TTL later. With {@code ttlRule=least}, the queue's present TTL shortens a longer TTL of the
     * messages. In format version 1, the queue's TTL becomes a fixed expiry of messages without their own TTL.
     *
     * @param ownTtlMs the TTL of the messages themselves, or 0 if they have none
     */
    public Run prepareEntering(Run run, long ownTtlMs, ShardContext shard) {
        long nowMs = shard.nowMs();
        long ownMs = new Ttl(ownTtlMs, Ttl.UNCHANGED).queueExpiryMs(nowMs);
        if (!shard.has(FormatFeature.LIVE_OPTIONS)) {
            return run.withTimes(Run.VERSION_1, ownTtlMs > 0 ? ownMs : ttl.queueExpiryMs(nowMs));
        }
        boolean capped = ttl.ms() > 0
                && ownTtlMs > ttl.ms()
                && options.get(QueueOption.TTL_RULE).equals("least");
        // NEVER means that a message has no TTL of its own, so an endless TTL ends just before NEVER.
        return run.withKeyOrdering(orderByKey())
                .withTimes(
                        nowMs,
                        ownTtlMs > 0
                                ? Math.min(capped ? ttl.unpaused().queueExpiryMs(nowMs) : ownMs, Run.NEVER - 1)
                                : Run.NEVER);
    }
}
