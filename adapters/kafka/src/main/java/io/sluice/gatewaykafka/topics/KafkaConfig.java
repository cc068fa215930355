package io.sluice.gatewaykafka.topics;

import static io.sluice.gatewaykafka.topics.ConfigKind.flag;
import static io.sluice.gatewaykafka.topics.ConfigKind.ints;
import static io.sluice.gatewaykafka.topics.ConfigKind.listOf;
import static io.sluice.gatewaykafka.topics.ConfigKind.longs;
import static io.sluice.gatewaykafka.topics.ConfigKind.oneOf;
import static io.sluice.gatewaykafka.topics.ConfigKind.ratio;
import static io.sluice.gatewaykafka.topics.ConfigKind.text;

import io.sluice.protocol.KafkaNames;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configs of a topic, with their valid values and the defaults of Kafka 4.2. {@link io.sluice.metrics.SettingTable}
 * says which of them have an effect.
 */
@SuppressWarnings("ImmutableEnumChecker") // The function of a kind has no state.
public enum KafkaConfig {
    CLEANUP_POLICY("delete", listOf("compact|delete", "compact and delete"), "log.cleanup.policy"),
    COMPRESSION_GZIP_LEVEL(-1, ints(-1, 9), "compression.gzip.level"),
    COMPRESSION_LZ4_LEVEL(9, ints(1, 17), "compression.lz4.level"),
    COMPRESSION_TYPE(
            "producer", oneOf("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"), "compression.type"),
    COMPRESSION_ZSTD_LEVEL(3, ints(-131_072, 22), "compression.zstd.level"),
    DELETE_RETENTION_MS(86_400_000, longs(0), "log.cleaner.delete.retention.ms"),
    FILE_DELETE_DELAY_MS(60_000, longs(0), "log.segment.delete.delay.ms"),
    FLUSH_MESSAGES(Long.MAX_VALUE, longs(1), "log.flush.interval.messages"),
    FLUSH_MS(Long.MAX_VALUE, longs(0), "log.flush.interval.ms"),
    FOLLOWER_REPLICATION_THROTTLED_REPLICAS("", listOf("[*]|[0-9]+:[0-9]+", "PARTITION:BROKER"), ""),
    INDEX_INTERVAL_BYTES(4096, ints(0), "log.index.interval.bytes"),
    LEADER_REPLICATION_THROTTLED_REPLICAS("", listOf("[*]|[0-9]+:[0-9]+", "PARTITION:BROKER"), ""),
    LOCAL_RETENTION_BYTES(-2, longs(-2), "log.local.retention.bytes"),
    LOCAL_RETENTION_MS(-2, longs(-2), "log.local.retention.ms"),
    MAX_COMPACTION_LAG_MS(Long.MAX_VALUE, longs(1), "log.cleaner.max.compaction.lag.ms"),
    MAX_MESSAGE_BYTES(1_048_588, ints(0), "message.max.bytes"),
    MESSAGE_TIMESTAMP_AFTER_MAX_MS(3_600_000, longs(0), "log.message.timestamp.after.max.ms"),
    MESSAGE_TIMESTAMP_BEFORE_MAX_MS(Long.MAX_VALUE, longs(0), "log.message.timestamp.before.max.ms"),
    MESSAGE_TIMESTAMP_TYPE("CreateTime", oneOf("CreateTime", "LogAppendTime"), "log.message.timestamp.type"),
    MIN_CLEANABLE_DIRTY_RATIO(0.5, ratio(), "log.cleaner.min.cleanable.ratio"),
    MIN_COMPACTION_LAG_MS(0, longs(0), "log.cleaner.min.compaction.lag.ms"),
    MIN_INSYNC_REPLICAS(1, ints(1), "min.insync.replicas"),
    PREALLOCATE(false, flag(), "log.preallocate"),
    REMOTE_LOG_COPY_DISABLE(false, flag(), ""),
    REMOTE_LOG_DELETE_ON_DISABLE(false, flag(), ""),
    REMOTE_STORAGE_ENABLE(false, flag(), ""),
    RETENTION_BYTES(-1, longs(Long.MIN_VALUE), "log.retention.bytes"),
    RETENTION_MS(604_800_000, longs(-1), "log.retention.ms"),
    SEGMENT_BYTES(1 << 30, ints(14), "log.segment.bytes"),
    SEGMENT_INDEX_BYTES(10 << 20, ints(4), "log.index.size.max.bytes"),
    SEGMENT_JITTER_MS(0, longs(0), "log.roll.jitter.ms"),
    SEGMENT_MS(604_800_000, longs(1), "log.roll.ms"),
    UNCLEAN_LEADER_ELECTION_ENABLE(false, flag(), "unclean.leader.election.enable"),
    // Kafka 4 has dropped the following. Programs and mirrored topics of Kafka 3 still bring them.
    MESSAGE_DOWNCONVERSION_ENABLE(true, flag(), ""),
    MESSAGE_FORMAT_VERSION("3.0-IV1", text(), ""),
    MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS(Long.MAX_VALUE, longs(0), "");

    private static final Map<String, KafkaConfig> BY_KEY =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(KafkaConfig::key, config -> config));

    private final String key = name().toLowerCase(Locale.ROOT).replace('_', '.');
    private final String label = KafkaNames.LABEL_PREFIX + key;
    private final String standard;
    private final ConfigKind kind;
    private final String brokerKey;

    KafkaConfig(Object standard, ConfigKind kind, String brokerKey) {
        this.standard = standard.toString();
        this.kind = kind;
        this.brokerKey = brokerKey;
    }

    public static @Nullable KafkaConfig ofKey(String key) {
        return BY_KEY.get(key);
    }

    /** Such as {@code retention.ms}. */
    public String key() {
        return key;
    }

    /** The label of the stream that holds a value which was set. */
    String label() {
        return label;
    }

    public String standard() {
        return standard;
    }

    public ConfigKind kind() {
        return kind;
    }

    /** The broker's config that shows the default; empty if there is none. */
    public String brokerKey() {
        return brokerKey;
    }

    /** Such a config is described only where it is set, so that no tool copies it to a Kafka that refuses it. */
    public boolean isObsolete() {
        return compareTo(MESSAGE_DOWNCONVERSION_ENABLE) >= 0;
    }
}
