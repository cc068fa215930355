package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.MappedNames;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the settings of one topic that have no effect, and reports them after a request has stored them.
 * <em>Confined to:</em> the client's event loop.
 */
record IgnoredConfigs(KafkaClient client, String topic) {
    private static final SettingScope TOPIC_CONFIGS = SettingTable.KAFKA.scope("topic config");
    private static final SettingScope BROKER_CONFIGS = SettingTable.KAFKA.scope("broker config");
    private static final SettingScope ADMIN_SETTINGS = SettingTable.KAFKA.scope("admin setting");

    /** @param overrides the topic's configs after the edits */
    void reportConfigs(List<ConfigEdit> edits, Map<String, String> overrides) {
        for (ConfigEdit edit : edits) {
            KafkaConfig config = KafkaConfig.ofKey(edit.key());
            if (config != null) {
                report(ignored(config, overrides.get(edit.key())));
            }
        }
    }

    void reportReplicationFactor(int factor) {
        if (factor > replicaCount()) {
            report(ADMIN_SETTINGS.ignored("replication factor above the shard's replicas"));
        }
    }

    void reportAssignment() {
        report(ADMIN_SETTINGS.ignored("replica assignment"));
    }

    private void report(@Nullable IgnoredSetting setting) {
        client.gateway().core.reportIgnored(setting, client.group() + "/" + MappedNames.queue(topic));
    }

    /** Tools set configs to their defaults, which asks for nothing. */
    private @Nullable IgnoredSetting ignored(KafkaConfig config, @Nullable String value) {
        if (value == null || value.equals(config.standard())) {
            return null;
        } else if (config == KafkaConfig.MIN_INSYNC_REPLICAS && Integer.parseInt(value) > replicaCount() / 2 + 1) {
            return TOPIC_CONFIGS.ignored("min.insync.replicas above the majority");
        } else if (config == KafkaConfig.MAX_MESSAGE_BYTES
                && Integer.parseInt(value) > client.topics().maxRecordBytes()) {
            return TOPIC_CONFIGS.ignored("max.message.bytes above the tenant's messageBytes");
        } else if (config == KafkaConfig.COMPRESSION_TYPE
                && value.equals("zstd")
                && !client.tenant().compresses()) {
            return TOPIC_CONFIGS.ignored("compression.type=zstd for a tenant without compression");
        }
        return TOPIC_CONFIGS.ignored(config.key(), value);
    }

    /** Returns the number of replicas of the topic's first partition, or of the first shard if the topic is missing. */
    int replicaCount() {
        KafkaTopic found = client.topics().find(topic, TopicAccess.DESCRIBE).topic();
        return client.node()
                .cluster()
                .brokers(client.peer().hasTls())
                .replicaIds(found == null ? 0 : found.group(0).shard())
                .size();
    }

    /** Returns what Sluice does with a config of this topic, or null if it works as in Kafka. */
    @Nullable
    String documentation(ShownConfig shown) {
        KafkaConfig config = KafkaConfig.ofKey(shown.key());
        IgnoredSetting ignored = config == null ? null : ignored(config, shown.override());
        return ignored == null ? textOf(TOPIC_CONFIGS, shown.key()) : ignored.warning();
    }

    /** A broker's default for a topic config has the documentation of that topic config. */
    static @Nullable String brokerDocumentation(ShownConfig shown) {
        for (KafkaConfig config : KafkaConfig.values()) {
            if (config.brokerKey().equals(shown.key())) {
                return textOf(TOPIC_CONFIGS, config.key());
            }
        }
        return textOf(BROKER_CONFIGS, shown.key());
    }

    private static @Nullable String textOf(SettingScope scope, String key) {
        for (SettingTable.Row row : scope.rows()) {
            if (row.names().contains(key) && !row.text().isEmpty()) {
                boolean isIgnored = row.treatment() != SettingTable.Treatment.EFFECTIVE;
                return (isIgnored ? "This config has no effect in Sluice. " : "") + row.text();
            }
        }
        return null;
    }
}
