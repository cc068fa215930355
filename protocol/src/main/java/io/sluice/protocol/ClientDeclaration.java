package io.sluice.protocol;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The part of a queue's definition that a client of another protocol has declared, and relies on. A file that leaves
 * this part out does not reset it. Each protocol is recognized by a mark that it leaves on the queue.
 *
 * @param options their labels
 * @param labels names of the queue's labels
 */
public record ClientDeclaration(Set<String> options, Set<String> labels) {
    /** The label of a queue that a client of Pulsar has created. */
    public static final String PULSAR_MARK = "pulsar.topic";

    /** The label with the versions of a Pulsar topic's schemas. It is the topic's state, so exported definitions omit it. */
    public static final String PULSAR_SCHEMAS = "pulsar.schemaVersions";

    /** The label with the strategy for the compatibility of schemas, of a topic or of a queue group's schemas. */
    public static final String PULSAR_SCHEMA_STRATEGY = "pulsar.schemaStrategy";

    /** The label of a stream with one partition that clients of Pulsar see as a partitioned topic. */
    public static final String PULSAR_PARTITIONED = "pulsar.partitioned";

    /** Begins the names of all labels that Pulsar's clients set. */
    public static final String PULSAR_PREFIX = "pulsar.";

    /** The label of a stream that a client of RocketMQ has created. */
    public static final String ROCKETMQ_MARK = "rocketmq.topic";

    /**
     * The label of a stream whose number of queues a client of RocketMQ has chosen. The value {@code 2/4} means that
     * its producers write to two partitions for as long as the stream has four.
     */
    public static final String ROCKETMQ_QUEUES = "rocketmq.queues";

    /**
     * The label of a retry or dead-letter topic that a client of RocketMQ or Pulsar has created by using it. Only such
     * a topic can expire. A file that leaves the label out removes it.
     */
    public static final String RETRY_TOPIC = "retry.topic";

    private static final List<String> SQS_MARKS = List.of("sqs.CreatedTimestamp", "sqs.LastModifiedTimestamp");
    private static final List<String> AMQP_MARKS = List.of("amqp.queue", "amqp.form");
    private static final List<String> OF_SQS = labelsOf(
            QueueOption.FORM,
            QueueOption.TTL_MS,
            QueueOption.DELAY_MS,
            QueueOption.MAX_DELIVERIES,
            QueueOption.DEAD_LETTER_QUEUE,
            QueueOption.ORDER_BY_KEY,
            QueueOption.DEDUPE_HEADER,
            QueueOption.FAIR_BY,
            QueueOption.FIFO_RULE);
    private static final List<String> OF_AMQP = labelsOf(
            QueueOption.FORM,
            QueueOption.MAX_DELIVERIES,
            QueueOption.DEAD_LETTER_QUEUE,
            QueueOption.POISON,
            QueueOption.OUTCOME_RULE,
            QueueOption.ORDER_BY_KEY,
            QueueOption.ORDER_BY,
            QueueOption.STICKY_KEYS,
            QueueOption.DEDUPE_HEADER,
            QueueOption.PRIORITY,
            QueueOption.PRIORITY_RULE,
            QueueOption.PRIORITY_FOR,
            QueueOption.PRIORITY_AGE_MS);
    private static final List<String> OF_KAFKA = labelsOf(
            QueueOption.FORM,
            QueueOption.MAX_MESSAGES,
            QueueOption.MAX_BYTES,
            QueueOption.MAX_AGE_MS,
            QueueOption.COMPACT,
            QueueOption.TOMBSTONE_MS,
            QueueOption.COMPACTION_LAG_MS);
    private static final List<String> OF_PULSAR = labelsOf(
            QueueOption.FORM,
            QueueOption.MAX_MESSAGES,
            QueueOption.MAX_BYTES,
            QueueOption.MAX_AGE_MS,
            QueueOption.TTL_MS,
            QueueOption.COMPACT,
            QueueOption.COMPACTION_LAG_MS,
            QueueOption.KEEP_UNACKED,
            QueueOption.MAX_DELIVERIES);
    private static final List<String> OF_ROCKETMQ =
            labelsOf(QueueOption.FORM, QueueOption.MAX_MESSAGES, QueueOption.MAX_AGE_MS);

    /**
     * Finds what stays of a queue. A file that repeats the mark, as an export does, or that names another form, has
     * taken the queue over.
     *
     * @param address {@code GROUP/QUEUE}
     * @param fileOptions what the file says, as JSON has it
     */
    public static ClientDeclaration kept(
            String address,
            QueueOptions options,
            Map<String, String> labels,
            Map<String, ?> fileOptions,
            Set<String> fileLabels) {
        ClientDeclaration kept = new ClientDeclaration(new HashSet<>(labelsOf(QueueOption.ALIAS)), new HashSet<>());
        Object form = fileOptions.get(QueueOption.FORM.label());
        if (form != null && !form.equals(options.json(QueueOption.FORM))) {
            return kept;
        }
        String note = labels.get(RabbitArguments.LABEL);
        if (note != null && !fileLabels.contains(RabbitArguments.LABEL)) {
            kept.options.add(QueueOption.FORM.label());
            kept.options.addAll(ofNote(note, options));
            kept.labels.add(RabbitArguments.LABEL);
        }
        if (hasAny(labels.keySet(), SQS_MARKS) && !hasAny(fileLabels, SQS_MARKS)) {
            kept.options.addAll(OF_SQS);
            // Every other label is an attribute or a tag.
            kept.labels.addAll(labels.keySet());
        }
        if ((options.get(QueueOption.OUTCOME_RULE).equals("jms") || hasAny(labels.keySet(), AMQP_MARKS))
                && !fileOptions.containsKey(QueueOption.OUTCOME_RULE.label())
                && !hasAny(fileLabels, AMQP_MARKS)) {
            kept.options.addAll(OF_AMQP);
            kept.labels.addAll(AMQP_MARKS);
            if (options.get(QueueOption.TTL_MS) == 0) {
                kept.options.add(QueueOption.TTL_MS.label());
            }
        }
        if (labels.containsKey(KafkaNames.MARK) && !fileLabels.contains(KafkaNames.MARK)) {
            kept.options.addAll(OF_KAFKA);
            labels.keySet().stream()
                    .filter(name -> name.startsWith(KafkaNames.LABEL_PREFIX))
                    .forEach(kept.labels::add);
        }
        Stream.of(PULSAR_SCHEMAS, PULSAR_SCHEMA_STRATEGY)
                .filter(labels::containsKey)
                .forEach(kept.labels::add);
        if (labels.containsKey(PULSAR_MARK) && !fileLabels.contains(PULSAR_MARK)) {
            kept.options.addAll(ofPulsar(fileOptions));
            kept.labels.addAll(List.of(PULSAR_MARK, PULSAR_PARTITIONED));
            labels.keySet().stream()
                    .filter(name -> name.startsWith(PULSAR_PREFIX))
                    .forEach(kept.labels::add);
        }
        kept.addOfRocketMq(address, labels.keySet(), fileLabels);
        if (address.equals("mqtt/topics") && options.get(QueueOption.KEY_SYNTAX) == KeySyntax.MQTT) {
            kept.options.addAll(labelsOf(QueueOption.FORM, QueueOption.KEY_SYNTAX));
        }
        return kept;
    }

    private void addOfRocketMq(String address, Set<String> queueLabels, Set<String> fileLabels) {
        if (queueLabels.contains(ROCKETMQ_MARK) && !fileLabels.contains(ROCKETMQ_MARK)) {
            options.addAll(OF_ROCKETMQ);
            labels.add(ROCKETMQ_MARK);
            // A retry topic inherits it from its topic.
            if (address.contains("/retry.")) {
                options.add(QueueOption.KEEP_UNACKED.label());
            }
        }
        if (queueLabels.contains(ROCKETMQ_QUEUES) && !fileLabels.contains(ROCKETMQ_QUEUES)) {
            labels.add(ROCKETMQ_QUEUES);
        }
    }

    private static Set<String> ofPulsar(Map<String, ?> fileOptions) {
        Set<String> options = new HashSet<>(OF_PULSAR);
        if (!OptionRules.endsEviction(fileOptions)) {
            options.add(QueueOption.EVICT_ACKED.label());
        }
        return options;
    }

    private static Set<String> ofNote(String note, QueueOptions current) {
        Map<String, Object> arguments = new HashMap<>();
        try {
            TextMap.parse(note).entries().forEach((name, text) -> arguments.put(name, argument(name, text)));
            return RabbitArguments.of(arguments).options().toMap().keySet();
        } catch (IllegalArgumentException editedByHand) {
            return current.toMap().keySet();
        }
    }

    private static Object argument(String name, String text) {
        if (name.startsWith("x-dead-letter-")) {
            return text;
        } else if (text.matches("true|false")) {
            return Boolean.valueOf(text);
        }
        return text.matches("-?\\d+") ? Long.valueOf(text) : text;
    }

    private static boolean hasAny(Set<String> names, List<String> marks) {
        return marks.stream().anyMatch(names::contains);
    }

    private static List<String> labelsOf(QueueOption<?>... options) {
        return Stream.of(options).map(QueueOption::label).toList();
    }
}
