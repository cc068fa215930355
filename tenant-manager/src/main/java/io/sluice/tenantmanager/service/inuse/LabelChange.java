package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.RabbitArguments;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.HarmRule.Check;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A change of a queue's label that can harm clients. Protocol adapters store the settings of other brokers in labels,
 * such as {@code sqs.VisibilityTimeout}. {@link #between} finds such changes for {@link QueueHarms}, and {@link #judge}
 * compares one with the queue's recent use. It has no side effects.
 *
 * @param before the value that the adapter uses, which is the default for a missing or invalid label
 */
record LabelChange(HarmRule rule, Object before, Object after) {
    private static final String COMPRESSION_TYPE = "kafka.compression.type";

    /** The default {@code batch.size} of Kafka's Java producer. Kafka's size limit applies to whole batches. */
    private static final long KAFKA_BATCH_BYTES = 16_384;

    /** Retries and the clocks of producers can shift timestamps by up to this time, so a narrower range is harmful. */
    private static final long MIN_TIMESTAMP_RANGE_MS = 60_000;

    /**
     * Turns the text of a label into the value that its adapter uses. Other labels are compared as text. Tests compare
     * the defaults with the manual, and the manual with the adapters.
     */
    static final Map<String, Function<String, Object>> READERS = Map.ofEntries(
            Map.entry("sqs.MaximumMessageSize", number(1_024, 1 << 20, 1 << 20)),
            Map.entry("sqs.VisibilityTimeout", number(/* min= */ 0, /* max= */ 43_200, /* standard= */ 30)),
            Map.entry("sqs.ReceiveMessageWaitTimeSeconds", number(/* min= */ 0, /* max= */ 20, /* standard= */ 0)),
            Map.entry("sqs.ContentBasedDeduplication", text -> text.equals("true")),
            Map.entry("sqs.DeduplicationScope", text -> text.equals("messageGroup") ? text : "queue"),
            Map.entry("kafka.max.message.bytes", number(/* min= */ 0, Integer.MAX_VALUE, /* standard= */ 1_048_588)),
            Map.entry(
                    "kafka.message.timestamp.after.max.ms",
                    number(/* min= */ 0, Long.MAX_VALUE, /* standard= */ 3_600_000)),
            Map.entry("kafka.message.timestamp.before.max.ms", number(0, Long.MAX_VALUE, Long.MAX_VALUE)),
            Map.entry("kafka.message.timestamp.difference.max.ms", number(0, Long.MAX_VALUE, Long.MAX_VALUE)),
            Map.entry("kafka.message.timestamp.type", text -> text.equals("LogAppendTime") ? text : "CreateTime"),
            Map.entry("kafka.cleanup.policy", text -> text.isEmpty() ? "delete" : text),
            Map.entry(COMPRESSION_TYPE, text -> text.equals("zstd") ? text : "producer"),
            Map.entry("kafka.auto.create.topics.enable", LabelChange::isNotFalse),
            Map.entry(
                    "kafka.group.consumer.session.timeout.ms",
                    number(/* min= */ 6_000, /* max= */ 1_800_000, /* standard= */ 45_000)),
            Map.entry(
                    "kafka.group.consumer.heartbeat.interval.ms",
                    number(/* min= */ 100, /* max= */ 15_000, /* standard= */ 5_000)),
            Map.entry("kafka.sluice.group.not.found.enable", LabelChange::isNotFalse),
            Map.entry("kafka.sluice.message.bytes.details.enable", LabelChange::isNotFalse),
            Map.entry("sluice.earlyConfirm", Boolean::parseBoolean),
            Map.entry("sluice.countAllRejects", Boolean::parseBoolean));

    private static Function<String, Object> number(long min, long max, long standard) {
        return text -> {
            boolean isLong = text.matches("\\d{1,19}") && new BigInteger(text).bitLength() < Long.SIZE;
            long value = isLong ? Long.parseLong(text) : standard;
            return value >= min && value <= max ? value : standard;
        };
    }

    private static boolean isNotFalse(String text) {
        return !text.equalsIgnoreCase("false");
    }

    /** Returns whether the topic's fetches are compressed if its tenant has compression. */
    static boolean asksForZstd(Map<String, String> labels) {
        return labels.getOrDefault(COMPRESSION_TYPE, "").strip().equals("zstd");
    }

    static List<LabelChange> between(Map<String, String> before, Map<String, String> after) {
        return before.equals(after)
                ? List.of()
                : HarmTable.RULES.stream()
                        .filter(rule -> rule.scope() == Scope.LABEL)
                        .map(rule -> new LabelChange(rule, value(rule, before), value(rule, after)))
                        .filter(change -> change.rule.direction().covers(change.before, change.after))
                        .toList();
    }

    private static Object value(HarmRule rule, Map<String, String> labels) {
        String text = labels.getOrDefault(rule.name(), "");
        if (rule.check() == Check.MARKERS) {
            // An empty marker still marks its queue.
            return labels.containsKey(rule.name()) ? "=" + text : "";
        }
        return READERS.getOrDefault(rule.name(), same -> same).apply(isOfKafka(rule) ? text.strip() : text);
    }

    private static boolean isOfKafka(HarmRule rule) {
        return rule.name().startsWith(KafkaNames.LABEL_PREFIX);
    }

    /** Describes the change for people. It omits values that are free text, since they may be long. */
    String describe() {
        return READERS.containsKey(rule.name())
                ? "the label " + rule.name() + " from " + before + " to " + after
                : (after.equals("") ? "removing" : "changing") + " the label " + rule.name();
    }

    HarmVerdict judge(OptionChange.Use use) {
        UseFinding finding = use.finding();
        if (rule.check() == Check.BROKER) {
            return HarmVerdict.warning("it applies to all Kafka clients of the queue group");
        } else if (finding == null) {
            return HarmVerdict.HARMLESS;
        }
        HarmVerdict warning = HarmVerdict.warning(finding.what());
        return switch (rule.check()) {
            case ACK_TIME -> OptionChange.ackTime((Long) after * 1_000, use.load());
            case MESSAGE_SIZE -> size((Long) after, use);
            case TIMESTAMPS -> (Long) after < MIN_TIMESTAMP_RANGE_MS ? HarmVerdict.inUse(finding) : warning;
            case MARKERS ->
                after.equals("") || rule.name().equals(RabbitArguments.LABEL) ? HarmVerdict.inUse(finding) : warning;
            case IN_USE -> HarmVerdict.inUse(finding);
            default -> warning;
        };
    }

    private HarmVerdict size(long maxBytes, OptionChange.Use use) {
        long average = use.load().averageBytes(use.averageBytes());
        return HarmVerdict.of(maxBytes, average, "messages had an average of " + average + " bytes")
                .or(
                        isOfKafka(rule) && maxBytes < KAFKA_BATCH_BYTES
                                ? HarmVerdict.harmful("the topic is in use, and a producer's batch has up to "
                                        + KAFKA_BATCH_BYTES + " bytes by default")
                                : HarmVerdict.warning("the size of the queue's largest message is not recorded"));
    }
}
