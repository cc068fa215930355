package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.service.inuse.HarmRule.Check;
import io.sluice.tenantmanager.service.inuse.HarmRule.Direction;
import io.sluice.tenantmanager.service.inuse.HarmRule.Harm;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has a {@link HarmRule} for every field of a definition file, which states how a change of that field can harm
 * clients. The checks of {@code --safe} look up the rules of the changed fields here. {@code HarmTableTest} fails for a
 * field without a rule, and compares the rules with the manual.
 */
final class HarmTable {
    /** These labels do not affect the queue, or an option of the queue overrides them. */
    private static final String PASSIVE_LABELS =
            "sqs.DelaySeconds sqs.MessageRetentionPeriod sqs.RedrivePolicy sqs.FifoQueue"
                    + " sqs.FifoThroughputLimit sqs.Policy sqs.KmsMasterKeyId"
                    + " sqs.KmsDataKeyReusePeriodSeconds sqs.SqsManagedSseEnabled sqs.CreatedTimestamp"
                    + " sqs.LastModifiedTimestamp kafka.retention.ms kafka.retention.bytes"
                    + " kafka.delete.retention.ms kafka.min.compaction.lag.ms"
                    + " kafka.max.compaction.lag.ms kafka.min.cleanable.dirty.ratio"
                    + " kafka.num.partitions kafka.compression.gzip.level"
                    + " kafka.compression.lz4.level kafka.compression.zstd.level"
                    + " kafka.message.downconversion.enable kafka.message.format.version"
                    + " kafka.segment.bytes kafka.segment.index.bytes kafka.segment.jitter.ms"
                    + " kafka.segment.ms kafka.index.interval.bytes kafka.file.delete.delay.ms"
                    + " kafka.flush.messages kafka.flush.ms kafka.preallocate"
                    + " kafka.min.insync.replicas kafka.unclean.leader.election.enable"
                    + " kafka.follower.replication.throttled.replicas"
                    + " kafka.leader.replication.throttled.replicas kafka.local.retention.bytes"
                    + " kafka.local.retention.ms kafka.remote.log.copy.disable"
                    + " kafka.remote.log.delete.on.disable kafka.remote.storage.enable";

    static final List<HarmRule> RULES = Stream.of(
                    rules(Scope.TENANT, "plan", Direction.ANY, Harm.THROTTLES, Check.EFFECT),
                    rules(Scope.TENANT, "limits", Direction.ANY, Harm.THROTTLES, Check.EFFECT),
                    rules(Scope.TENANT, "limitRules", Direction.ANY, Harm.THROTTLES, Check.EFFECT),
                    rules(Scope.TENANT, "weight", Direction.LOWER, Harm.THROTTLES, Check.WARNING),
                    rules(Scope.TENANT, "protected", Direction.OFF, Harm.UNGUARDS, Check.WARNING),
                    rules(Scope.TENANT, "placement", Direction.ANY, Harm.DELAYS, Check.WARNING),
                    rules(Scope.TENANT, "logins", Direction.REPLACED, Harm.REJECTS, Check.IN_USE),
                    rules(Scope.TENANT, "keys", Direction.REPLACED, Harm.REJECTS, Check.IN_USE),
                    rules(Scope.TENANT, "groups", Direction.REPLACED, Harm.DROPS, Check.IN_USE),
                    rules(Scope.TENANT, "compression", Direction.TO_ZSTD, Harm.DELAYS, Check.WARNING),
                    rules(Scope.TENANT, "displayName owner contact", Direction.NEVER, Harm.NONE, Check.NONE),
                    rules(
                            Scope.LIMIT,
                            "publish.messagesPerSecond publish.bytesPerSecond operations.perSecond",
                            Direction.TIGHTER,
                            Harm.THROTTLES,
                            Check.USAGE),
                    rules(
                            Scope.LIMIT,
                            "deliver.messagesPerSecond deliver.bytesPerSecond unackedMessages",
                            Direction.TIGHTER,
                            Harm.DELAYS,
                            Check.USAGE),
                    rules(
                            Scope.LIMIT,
                            "connections queues groups storageBytes messageBytes",
                            Direction.TIGHTER,
                            Harm.REJECTS,
                            Check.USAGE),
                    rules(Scope.LIMIT, "overRate", Direction.ON, Harm.REJECTS, Check.USAGE),
                    rules(Scope.LIMIT_RULE, "value", Direction.TIGHTER, Harm.THROTTLES, Check.USAGE),
                    rules(Scope.LIMIT_RULE, "scope limit until", Direction.ANY, Harm.THROTTLES, Check.EFFECT),
                    rules(Scope.LIMIT_RULE, "observe", Direction.OFF, Harm.THROTTLES, Check.EFFECT),
                    rules(Scope.LIMIT_RULE, "byTenant dormant", Direction.NEVER, Harm.NONE, Check.NONE),
                    rules(Scope.API_KEY, "name permissions", Direction.REPLACED, Harm.REJECTS, Check.IN_USE),
                    rules(Scope.API_KEY, "secret signing", Direction.ANY, Harm.REJECTS, Check.FIXED),
                    rules(Scope.GROUP, "name queues", Direction.REPLACED, Harm.DROPS, Check.IN_USE),
                    rules(Scope.GROUP, "storage", Direction.ANY, Harm.DURABILITY, Check.IN_USE),
                    rules(Scope.GROUP, "form policies", Direction.ANY, Harm.DROPS, Check.EFFECT),
                    rules(Scope.GROUP, "exchanges bindings", Direction.REPLACED, Harm.REROUTES, Check.ROUTE),
                    rules(Scope.QUEUE, "name", Direction.REPLACED, Harm.DROPS, Check.IN_USE),
                    rules(Scope.QUEUE, "labels", Direction.ANY, Harm.REJECTS, Check.EFFECT),
                    rules(Scope.QUEUE, "form", Direction.ANY, Harm.DROPS, Check.COUNTED),
                    rules(Scope.QUEUE, "subscriptions selectors", Direction.ANY, Harm.DROPS, Check.MATCH),
                    rules(Scope.QUEUE, "partitions", Direction.HIGHER, Harm.ORDER, Check.COUNTED),
                    rules(Scope.QUEUE, "ttlMs maxAgeMs", Direction.TIGHTER, Harm.DROPS_LATER, Check.AGE),
                    rules(Scope.QUEUE, "maxMessages maxBytes", Direction.TIGHTER, Harm.OVERFLOWS, Check.LENGTH),
                    rules(
                            Scope.QUEUE,
                            "overflow bounds maxBytesOf refusal",
                            Direction.ANY,
                            Harm.OVERFLOWS,
                            Check.LENGTH),
                    rules(Scope.QUEUE, "compact", Direction.ANY, Harm.DROPS_LATER, Check.IN_USE),
                    rules(Scope.QUEUE, "keepUnacked", Direction.OFF, Harm.DROPS_LATER, Check.IN_USE),
                    rules(Scope.QUEUE, "evictAcked", Direction.ON, Harm.DROPS_LATER, Check.WARNING),
                    rules(Scope.QUEUE, "tombstoneMs compactionLagMs", Direction.LOWER, Harm.DROPS_LATER, Check.WARNING),
                    rules(Scope.QUEUE, "ttlRule absentSessions", Direction.ANY, Harm.DROPS_LATER, Check.WARNING),
                    rules(Scope.QUEUE, "ackTimeoutMs", Direction.TIGHTER, Harm.FAILS, Check.ACK_TIME),
                    rules(Scope.QUEUE, "maxDeliveries", Direction.LOWER, Harm.FAILS, Check.RETRIES),
                    rules(Scope.QUEUE, "deadLetterQueue", Direction.REPLACED, Harm.REROUTES, Check.ROUTE),
                    rules(Scope.QUEUE, "deadLetterExchange deadLetterKey", Direction.ANY, Harm.REROUTES, Check.ROUTE),
                    rules(Scope.QUEUE, "poison", Direction.ANY, Harm.REROUTES, Check.WARNING),
                    rules(Scope.QUEUE, "defaultSubscription", Direction.REPLACED, Harm.REROUTES, Check.IN_USE),
                    rules(Scope.QUEUE, "paused", Direction.ON, Harm.DELAYS, Check.IN_USE),
                    rules(Scope.QUEUE, "delayMs", Direction.HIGHER, Harm.DELAYS, Check.DELAY),
                    rules(Scope.QUEUE, "redeliveryDelayMs", Direction.HIGHER, Harm.DELAYS, Check.RETRY_DELAY),
                    rules(Scope.QUEUE, "maxRedeliveryDelayMs", Direction.HIGHER, Harm.DELAYS, Check.WARNING),
                    rules(Scope.QUEUE, "suspectRule", Direction.ANY, Harm.DELAYS, Check.WARNING),
                    rules(Scope.QUEUE, "balanceKeys", Direction.ON, Harm.DELAYS, Check.WARNING),
                    rules(Scope.QUEUE, "consumerMode", Direction.ANY, Harm.ORDER, Check.CONSUMERS),
                    rules(Scope.QUEUE, "orderByKey stickyKeys priority", Direction.OFF, Harm.ORDER, Check.IN_USE),
                    rules(Scope.QUEUE, "modes", Direction.ANY, Harm.ORDER, Check.IN_USE),
                    rules(Scope.QUEUE, "maxPriority", Direction.LOWER, Harm.ORDER, Check.WARNING),
                    rules(
                            Scope.QUEUE,
                            "fairBy fifoRule priorityAgeMs priorityRule priorityFor",
                            Direction.ANY,
                            Harm.ORDER,
                            Check.WARNING),
                    rules(Scope.QUEUE, "orderBy keySyntax", Direction.ANY, Harm.ORDER, Check.FIXED),
                    rules(Scope.QUEUE, "dedupeHeader", Direction.REPLACED, Harm.DUPLICATES, Check.IN_USE),
                    rules(Scope.QUEUE, "dedupeWindowMs", Direction.LOWER, Harm.DUPLICATES, Check.IN_USE),
                    rules(Scope.QUEUE, "dedupeScope", Direction.ANY, Harm.DUPLICATES, Check.IN_USE),
                    rules(Scope.QUEUE, "alias", Direction.REPLACED, Harm.REJECTS, Check.IN_USE),
                    rules(Scope.QUEUE, "outcomeRule", Direction.ANY, Harm.FAILS, Check.IN_USE),
                    rules(
                            Scope.LABEL,
                            "amqp091 amqp.queue amqp.form kafka.topic",
                            Direction.REPLACED,
                            Harm.REJECTS,
                            Check.MARKERS),
                    rules(Scope.LABEL, "sluice.earlyConfirm", Direction.ON, Harm.ORDER, Check.WARNING),
                    rules(Scope.LABEL, "sluice.countAllRejects", Direction.ON, Harm.FAILS, Check.WARNING),
                    rules(Scope.LABEL, "sqs.VisibilityTimeout", Direction.LOWER, Harm.FAILS, Check.ACK_TIME),
                    rules(
                            Scope.LABEL,
                            "sqs.MaximumMessageSize kafka.max.message.bytes",
                            Direction.LOWER,
                            Harm.REJECTS,
                            Check.MESSAGE_SIZE),
                    rules(Scope.LABEL, "sqs.ContentBasedDeduplication", Direction.OFF, Harm.REJECTS, Check.IN_USE),
                    rules(Scope.LABEL, "sqs.DeduplicationScope", Direction.ANY, Harm.DUPLICATES, Check.IN_USE),
                    rules(
                            Scope.LABEL,
                            "sqs.ReceiveMessageWaitTimeSeconds",
                            Direction.LOWER,
                            Harm.THROTTLES,
                            Check.WARNING),
                    rules(
                            Scope.LABEL,
                            "sqs.RedriveAllowPolicy kafka.cleanup.policy",
                            Direction.ANY,
                            Harm.REJECTS,
                            Check.WARNING),
                    rules(
                            Scope.LABEL,
                            "kafka.message.timestamp.after.max.ms kafka.message.timestamp.before.max.ms"
                                    + " kafka.message.timestamp.difference.max.ms",
                            Direction.LOWER,
                            Harm.REJECTS,
                            Check.TIMESTAMPS),
                    rules(Scope.LABEL, "kafka.compression.type", Direction.TO_ZSTD, Harm.DELAYS, Check.WARNING),
                    rules(Scope.LABEL, "kafka.message.timestamp.type", Direction.ANY, Harm.TIMESTAMPS, Check.WARNING),
                    rules(
                            Scope.LABEL,
                            "kafka.auto.create.topics.enable kafka.sluice.group.not.found.enable"
                                    + " kafka.sluice.message.bytes.details.enable",
                            Direction.OFF,
                            Harm.REJECTS,
                            Check.BROKER),
                    rules(
                            Scope.LABEL,
                            "kafka.group.consumer.session.timeout.ms",
                            Direction.LOWER,
                            Harm.FAILS,
                            Check.BROKER),
                    rules(
                            Scope.LABEL,
                            "kafka.group.consumer.heartbeat.interval.ms",
                            Direction.HIGHER,
                            Harm.DELAYS,
                            Check.BROKER),
                    rules(Scope.LABEL, PASSIVE_LABELS, Direction.NEVER, Harm.NONE, Check.NONE),
                    rules(Scope.EXCHANGE, "name", Direction.REPLACED, Harm.REROUTES, Check.ROUTE),
                    rules(
                            Scope.EXCHANGE,
                            "type durable autoDelete internal alternate arguments",
                            Direction.ANY,
                            Harm.REROUTES,
                            Check.FIXED),
                    rules(
                            Scope.BINDING,
                            "source destination toExchange key arguments",
                            Direction.REPLACED,
                            Harm.REROUTES,
                            Check.ROUTE),
                    rules(
                            Scope.POLICY,
                            "name pattern applyTo priority definition",
                            Direction.ANY,
                            Harm.DROPS,
                            Check.EFFECT),
                    rules(Scope.POLICY_KEY, "message-ttl max-age", Direction.TIGHTER, Harm.DROPS_LATER, Check.EFFECT),
                    rules(
                            Scope.POLICY_KEY,
                            "max-length max-length-bytes",
                            Direction.TIGHTER,
                            Harm.OVERFLOWS,
                            Check.EFFECT),
                    rules(Scope.POLICY_KEY, "overflow", Direction.ANY, Harm.OVERFLOWS, Check.EFFECT),
                    rules(
                            Scope.POLICY_KEY,
                            "delivery-limit consumer-timeout",
                            Direction.TIGHTER,
                            Harm.FAILS,
                            Check.EFFECT),
                    rules(Scope.POLICY_KEY, "expires", Direction.TIGHTER, Harm.DROPS, Check.EXPIRY),
                    rules(Scope.POLICY_KEY, "alternate-exchange", Direction.REPLACED, Harm.REROUTES, Check.ROUTE),
                    rules(
                            Scope.POLICY_KEY,
                            "dead-letter-exchange dead-letter-routing-key",
                            Direction.ANY,
                            Harm.REROUTES,
                            Check.ROUTE),
                    rules(
                            Scope.POLICY_KEY,
                            "queue-mode queue-master-locator dead-letter-strategy ha-mode",
                            Direction.ANY,
                            Harm.DROPS,
                            Check.EFFECT),
                    rules(
                            Scope.POLICY_KEY,
                            "target-group-size max-in-memory-length max-in-memory-bytes",
                            Direction.ANY,
                            Harm.DROPS,
                            Check.EFFECT),
                    rules(
                            Scope.POLICY_KEY,
                            "initial-cluster-size stream-max-segment-size-bytes",
                            Direction.ANY,
                            Harm.DROPS,
                            Check.EFFECT),
                    rules(
                            Scope.POLICY_KEY,
                            "queue-version queue-leader-locator",
                            Direction.NEVER,
                            Harm.NONE,
                            Check.NONE))
            .flatMap(List::stream)
            .toList();

    private static final Map<Scope, Map<String, HarmRule>> BY_NAME = Map.copyOf(RULES.stream()
            .collect(Collectors.groupingBy(
                    HarmRule::scope, Collectors.toUnmodifiableMap(HarmRule::name, rule -> rule))));

    private HarmTable() {}

    /** @param names separated by spaces */
    private static List<HarmRule> rules(Scope scope, String names, Direction direction, Harm harm, Check check) {
        return Stream.of(names.split(" "))
                .map(name -> new HarmRule(scope, name, direction, harm, check))
                .toList();
    }

    static HarmRule of(Scope scope, String name) {
        return Objects.requireNonNull(BY_NAME.getOrDefault(scope, Map.of()).get(name), name);
    }
}
