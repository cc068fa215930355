package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.topics.ConfigKind;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One config in a response.
 *
 * @param override null if it is not set
 * @param standardKey names the default; empty if nothing does
 */
record ShownConfig(
        String key, ConfigKind kind, @Nullable String override, String standardKey, String standard, boolean readOnly) {
    // Where a value comes from.
    static final int SET_FOR_TOPIC = 1;
    static final int SET_FOR_ALL_BROKERS = 3;
    private static final int DEFAULT = 5;

    private record Synonym(String key, String value, int source) {}

    static ShownConfig fixed(String key, ConfigKind kind, String value) {
        return new ShownConfig(key, kind, null, key, value, /* readOnly= */ true);
    }

    /** Tools size their records by {@code max.message.bytes}, so its default shows no more than a record may have. */
    static String standardOf(KafkaConfig config, TopicLookup topics) {
        return config == KafkaConfig.MAX_MESSAGE_BYTES && BrokerConfig.SIZE_DETAILS.isEnabled(topics)
                ? Long.toString(Math.min(Long.parseLong(config.standard()), topics.maxRecordBytes()))
                : config.standard();
    }

    static List<ShownConfig> ofTopic(Map<String, String> overrides, TopicLookup topics) {
        List<ShownConfig> configs = new ArrayList<>();
        for (KafkaConfig config : KafkaConfig.values()) {
            String override = overrides.get(config.key());
            if (override != null || !config.isObsolete()) {
                configs.add(new ShownConfig(
                        config.key(),
                        config.kind(),
                        override,
                        config.brokerKey(),
                        standardOf(config, topics),
                        /* readOnly= */ false));
            }
        }
        return configs;
    }

    /** The fields that CreateTopics and DescribeConfigs share. @param source of the override */
    void write(ResponseWriter out, int source) {
        out.put("name", key)
                .put("value", Objects.requireNonNullElse(override, standard))
                .put("readOnly", readOnly)
                .put("configSource", override == null ? DEFAULT : source);
    }

    void writeSynonyms(ResponseWriter out, int source) {
        List<Synonym> all = new ArrayList<>();
        if (override != null) {
            all.add(new Synonym(key, override, source));
        }
        if (!standardKey.isEmpty()) {
            all.add(new Synonym(standardKey, standard, DEFAULT));
        }
        out.list(
                "synonyms",
                all,
                each -> out.put("name", each.key).put("value", each.value).put("source", each.source));
    }
}
