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
record BrokerConfig(String key, ConfigKind kind, String standard) {
    static final BrokerConfig AUTO_CREATE = new BrokerConfig("auto.create.topics.enable", ConfigKind.flag(), "true");
    static final BrokerConfig PARTITIONS =
            new BrokerConfig("num.partitions", ConfigKind.ints(1, Partitions.MAX_COUNT), "1");
    static final List<BrokerConfig> ALL = List.of(AUTO_CREATE, PARTITIONS);

    /** Null unless it is set to a valid value. */
    @Nullable
    String override(TopicLookup topics) {
        QueueView holder = topics.queue(TopicLookup.BROKER_CONFIGS);
        return holder == null ? null : kind.normalize(holder.labels().get(KafkaNames.LABEL_PREFIX + key));
    }

    String value(TopicLookup topics) {
        return Objects.requireNonNullElse(override(topics), standard);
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
                                + " for the brokers, only num.partitions and auto.create.topics.enable:"
                                + " set other configs for each topic")));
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
