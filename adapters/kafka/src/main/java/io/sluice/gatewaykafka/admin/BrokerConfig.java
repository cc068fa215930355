package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.topics.ConfigKind;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A config of the brokers that each queue group sets for itself, as a label of {@link TopicLookup#BROKER_CONFIGS}. */
public record BrokerConfig(String key, ConfigKind kind, String standard) {
    static final BrokerConfig AUTO_CREATE = new BrokerConfig("auto.create.topics.enable", ConfigKind.flag(), "true");
    static final BrokerConfig PARTITIONS =
            new BrokerConfig("num.partitions", ConfigKind.ints(1, Partitions.MAX_COUNT), "1");
    public static final BrokerConfig SESSION_TIMEOUT =
            new BrokerConfig("group.consumer.session.timeout.ms", ConfigKind.ints(6_000, 1_800_000), "45000");
    public static final BrokerConfig HEARTBEAT_INTERVAL =
            new BrokerConfig("group.consumer.heartbeat.interval.ms", ConfigKind.ints(100, 15_000), "5000");

    /** Whether a missing consumer group is {@code GROUP_ID_NOT_FOUND} in DescribeGroups and OffsetCommit. */
    public static final BrokerConfig GROUP_NOT_FOUND =
            new BrokerConfig("sluice.group.not.found.enable", ConfigKind.flag(), "true");

    /** Whether the tenant's {@code messageBytes} shows in Kafka's size configs and in errors of single records. */
    public static final BrokerConfig SIZE_DETAILS =
            new BrokerConfig("sluice.message.bytes.details.enable", ConfigKind.flag(), "true");

    static final List<BrokerConfig> ALL =
            List.of(AUTO_CREATE, PARTITIONS, SESSION_TIMEOUT, HEARTBEAT_INTERVAL, GROUP_NOT_FOUND, SIZE_DETAILS);

    /** Null unless it is set to a valid value. */
    @Nullable
    String override(TopicLookup topics) {
        return overrideIn(topics.queue(TopicLookup.BROKER_CONFIGS));
    }

    private @Nullable String overrideIn(@Nullable QueueView holder) {
        return holder == null ? null : kind.normalize(holder.labels().get(KafkaNames.LABEL_PREFIX + key));
    }

    String value(TopicLookup topics) {
        return Objects.requireNonNullElse(override(topics), standard);
    }

    public boolean isEnabled(TopicLookup topics) {
        return Boolean.parseBoolean(value(topics));
    }

    /** @param holder the queue {@link TopicLookup#BROKER_CONFIGS}, if it exists */
    public int number(@Nullable QueueView holder) {
        return Integer.parseInt(Objects.requireNonNullElse(overrideIn(holder), standard));
    }

    static int partitions(TopicLookup topics) {
        return Integer.parseInt(PARTITIONS.value(topics));
    }

    /** One attempt. @param incremental whether the configs that no edit names stay */
    static Future<AdminOutcome> alter(
            TopicLookup topics, TopicChange change, List<ConfigEdit> edits, boolean incremental) {
        Map<String, String> set = new HashMap<>();
        AdminOutcome outcome = ConfigEdit.applyAll(
                edits,
                edit -> ALL.stream()
                        .filter(config -> config.key.equals(edit.key()))
                        .findAny()
                        .map(config -> edit.apply(config.kind, config.standard, set))
                        .orElseGet(() -> ConfigEdit.invalid("a tenant cannot set " + AdminOutcome.quote(edit.key())
                                + " for the brokers, only "
                                + String.join(
                                        ", ",
                                        ALL.stream().map(BrokerConfig::key).toList())
                                + ": set other configs for each topic")));
        if (!outcome.isDone()) {
            return outcome.now();
        }
        Map<String, @Nullable String> labels = new HashMap<>();
        labels.put(KafkaNames.MARK, "configured");
        Stream<String> keys =
                incremental ? edits.stream().map(ConfigEdit::key) : ALL.stream().map(BrokerConfig::key);
        keys.forEach(key -> labels.put(KafkaNames.LABEL_PREFIX + key, set.get(key)));
        return change.change(topics.queue(TopicLookup.BROKER_CONFIGS), new QueueAdmin.Settings(Map.of(), labels));
    }
}
