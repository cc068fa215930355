package io.sluice.gatewaykafka.topics;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configs of a topic. The stream's labels store the values that a client has set. The stream's options determine
 * retention and compaction, so they take precedence where the admin API has changed them since. Immutable.
 */
public final class TopicConfigs {
    /** A topic has no limit on its number of records, but a stream needs some limit. */
    private static final long ENDLESS_MESSAGES = 1_000_000_000_000L;

    /** The {@code maxMessages} of a stream that names none. */
    private static final long DEFAULT_MESSAGES = 5_000_000;

    /** The greatest value of an option. */
    private static final long MAX = 1_000_000_000_000_000L;

    /** A stream refuses a batch above its size limit, whereas Kafka always keeps its newest segment. */
    private static final long MAX_SEGMENT_BYTES = 16 << 20;

    private final QueueOptions options;
    private final Map<String, String> labels;

    public TopicConfigs(QueueView stream) {
        this(stream.options(), stream.labels());
    }

    private TopicConfigs(QueueOptions options, Map<String, String> labels) {
        this.options = options;
        this.labels = labels;
    }

    public boolean compacted() {
        return options.get(QueueOption.COMPACT);
    }

    /** Whether records get the server's time in place of their own. */
    public boolean appendsTime() {
        return value(KafkaConfig.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime");
    }

    /** Whether the topic promises that its consumers have zstd. With {@code producer}, some of them may lack it. */
    public boolean asksForZstd() {
        return value(KafkaConfig.COMPRESSION_TYPE).equals("zstd");
    }

    /** Returns the size limit of one batch as it is sent. */
    public int maxMessageBytes() {
        return (int) number(KafkaConfig.MAX_MESSAGE_BYTES);
    }

    public long number(KafkaConfig config) {
        return Long.parseLong(value(config));
    }

    /** Returns the effective value. */
    public String value(KafkaConfig config) {
        return switch (config) {
            case CLEANUP_POLICY -> policy();
            case RETENTION_MS -> inForce(config, QueueOption.MAX_AGE_MS, maxAgeMs(policy()), -1);
            case RETENTION_BYTES -> inForce(config, QueueOption.MAX_BYTES, maxBytes(policy()), -1);
            case DELETE_RETENTION_MS -> inForce(config, QueueOption.TOMBSTONE_MS, labelledNumber(config), 0);
            case MIN_COMPACTION_LAG_MS -> inForce(config, QueueOption.COMPACTION_LAG_MS, labelledNumber(config), 0);
            default -> labelled(config);
        };
    }

    /** The configs that were set or differ from their default, by key. */
    public Map<String, String> overrides() {
        Map<String, String> set = new TreeMap<>();
        for (KafkaConfig config : KafkaConfig.values()) {
            String value = value(config);
            if (labels.containsKey(config.label()) || !value.equals(config.standard())) {
                set.put(config.key(), value);
            }
        }
        return set;
    }

    /**
     * Returns the settings for the stream of a new topic.
     *
     * @param overrides valid values by key
     * @param mark differs for each request, so that only one of several equal requests creates the topic
     */
    public static QueueAdmin.Settings ofNew(String topic, int partitions, Map<String, String> overrides, String mark) {
        TopicConfigs wanted = labelledWith(overrides);
        Map<String, Object> set = wanted.derivedOptions();
        set.put(QueueOption.FORM.label(), GroupForm.STREAM.label());
        set.put(QueueOption.ALIAS.label(), MappedNames.alias(topic));
        set.put(QueueOption.PARTITIONS.label(), (long) partitions);
        set.put(QueueOption.MAX_MESSAGES.label(), ENDLESS_MESSAGES);
        Map<String, @Nullable String> marked = new TreeMap<>();
        marked.putAll(wanted.labels);
        marked.put(KafkaNames.MARK, mark);
        return new QueueAdmin.Settings(set, marked);
    }

    /** Returns the settings that give the stream exactly these overrides. */
    public QueueAdmin.Settings changeTo(Map<String, String> overrides) {
        TopicConfigs wanted = labelledWith(overrides);
        Map<String, Object> set = wanted.derivedOptions();
        // The admin API may have set a limit below a segment. It stays until a client changes the retention.
        long maxBytes = options.get(QueueOption.MAX_BYTES);
        if (wanted.labelledNumber(KafkaConfig.RETENTION_BYTES) == maxBytes
                && maxBytes != maxBytes(policy())
                && maxBytes > 0
                && wanted.labelled(KafkaConfig.CLEANUP_POLICY).contains("delete")) {
            set.remove(QueueOption.MAX_BYTES.label());
        }
        long maxMessages = options.get(QueueOption.MAX_MESSAGES);
        if (maxMessages == 0 || maxMessages == DEFAULT_MESSAGES) {
            set.put(QueueOption.MAX_MESSAGES.label(), ENDLESS_MESSAGES);
        }
        Map<String, @Nullable String> changed = new TreeMap<>();
        Stream.of(KafkaConfig.values())
                .map(KafkaConfig::label)
                .filter(labels::containsKey)
                .forEach(label -> changed.put(label, null));
        changed.putAll(wanted.labels);
        changed.put(KafkaNames.MARK, labels.getOrDefault(KafkaNames.MARK, "configured"));
        return new QueueAdmin.Settings(set, changed);
    }

    private static TopicConfigs labelledWith(Map<String, String> overrides) {
        Map<String, String> labels = new TreeMap<>();
        overrides.forEach((key, value) -> labels.put(KafkaNames.LABEL_PREFIX + key, value));
        return new TopicConfigs(QueueOptions.DEFAULT, labels);
    }

    private Map<String, Object> derivedOptions() {
        String policy = labelled(KafkaConfig.CLEANUP_POLICY);
        Map<String, Object> set = new HashMap<>();
        set.put(QueueOption.COMPACT.label(), policy.contains("compact"));
        set.put(QueueOption.MAX_AGE_MS.label(), maxAgeMs(policy));
        set.put(QueueOption.MAX_BYTES.label(), maxBytes(policy));
        set.put(QueueOption.TOMBSTONE_MS.label(), labelledNumber(KafkaConfig.DELETE_RETENTION_MS));
        set.put(QueueOption.COMPACTION_LAG_MS.label(), labelledNumber(KafkaConfig.MIN_COMPACTION_LAG_MS));
        return set;
    }

    private String policy() {
        String given = labelled(KafkaConfig.CLEANUP_POLICY);
        boolean deletes = options.get(QueueOption.MAX_AGE_MS) > 0 || options.get(QueueOption.MAX_BYTES) > 0;
        if (given.contains("compact") == compacted() && (given.contains("delete") || !deletes)) {
            return given;
        } else if (!compacted()) {
            return "delete";
        }
        return deletes ? "compact,delete" : "compact";
    }

    private long maxAgeMs(String policy) {
        return bound(policy, labelledNumber(KafkaConfig.RETENTION_MS), 1);
    }

    private long maxBytes(String policy) {
        return bound(
                policy,
                labelledNumber(KafkaConfig.RETENTION_BYTES),
                Math.min(labelledNumber(KafkaConfig.SEGMENT_BYTES), MAX_SEGMENT_BYTES));
    }

    /** Converts a retention to the value of an option, in which 0 means no limit. */
    private static long bound(String policy, long retention, long min) {
        return retention < 0 || retention == MAX || !policy.contains("delete") ? 0 : Math.max(min, retention);
    }

    /** @param derived the option's value if it follows the labels @param forZero what the option's 0 is called */
    private String inForce(KafkaConfig config, QueueOption<Long> option, long derived, long forZero) {
        long actual = options.get(option);
        return actual == derived ? labelled(config) : Long.toString(actual == 0 ? forZero : actual);
    }

    private long labelledNumber(KafkaConfig config) {
        return Math.min(MAX, Long.parseLong(labelled(config)));
    }

    /** The admin API takes any text as a label, so one that is not valid counts as missing. */
    private String labelled(KafkaConfig config) {
        return Objects.requireNonNullElse(config.kind().normalize(labels.get(config.label())), config.standard());
    }
}
