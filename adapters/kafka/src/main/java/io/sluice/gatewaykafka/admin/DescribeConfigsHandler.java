package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.ConfigKind;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves DescribeConfigs from this node's directory. */
final class DescribeConfigsHandler implements KafkaHandler {
    /** The first version with that field. */
    private static final int WITH_DOCUMENTATION = 3;

    // Where a value comes from.
    private static final int SET_FOR_TOPIC = 1;
    private static final int SET_FOR_ALL_BROKERS = 3;
    private static final int DEFAULT = 5;

    /** @param keys null or empty for all */
    private record Described(ConfigOwner owner, @Nullable List<String> keys) {}

    private record Synonym(String key, String value, int source) {}

    /** @param override null if it is not set @param standardKey names the default; empty if nothing does */
    private record ShownConfig(
            String key,
            ConfigKind kind,
            @Nullable String override,
            String standardKey,
            String standard,
            boolean readOnly) {
        static ShownConfig fixed(String key, ConfigKind kind, String value) {
            return new ShownConfig(key, kind, null, key, value, true);
        }

        List<Synonym> synonyms(int source) {
            List<Synonym> all = new ArrayList<>();
            if (override != null) {
                all.add(new Synonym(key, override, source));
            }
            if (!standardKey.isEmpty()) {
                all.add(new Synonym(standardKey, standard, DEFAULT));
            }
            return all;
        }
    }

    @Override
    public Future<KafkaAnswer> handle(KafkaRequest request) {
        KafkaReader in = request.body();
        List<Described> asked = in.array(() -> new Described(ConfigOwner.read(in), in.nullableArray(in::string)));
        boolean synonyms = in.bool();
        int version = request.version();
        if (version >= WITH_DOCUMENTATION) {
            in.bool(); // whether to include documentation
        }
        TopicLookup topics = request.client().topics();
        return Future.succeededFuture(out -> out.int32(0).array(asked, each -> {
            List<ShownConfig> configs = new ArrayList<>();
            AdminOutcome outcome = each.owner.isTopic()
                    ? ofTopic(topics, each.owner.name(), configs)
                    : ofBroker(topics, each.owner, configs);
            List<String> keys = each.keys;
            if (keys != null && !keys.isEmpty()) {
                configs.removeIf(config -> !keys.contains(config.key));
            }
            int source = each.owner.isTopic() ? SET_FOR_TOPIC : SET_FOR_ALL_BROKERS;
            each.owner
                    .write(outcome.write(out))
                    .array(configs, config -> write(out, version, config, source, synonyms));
        }));
    }

    private static void write(KafkaWriter out, int version, ShownConfig config, int source, boolean synonyms) {
        out.string(config.key).string(Objects.requireNonNullElse(config.override, config.standard));
        out.bool(config.readOnly).int8(config.override == null ? DEFAULT : source);
        out.bool(false); // sensitive
        out.array(
                synonyms ? config.synonyms(source) : List.<Synonym>of(),
                each -> out.string(each.key).string(each.value).int8(each.source));
        if (version >= WITH_DOCUMENTATION) {
            out.int8(config.kind.type()).string(null);
        }
    }

    private static AdminOutcome ofTopic(TopicLookup topics, String name, List<ShownConfig> configs) {
        TopicLookup.Found found = topics.find(name, TopicAccess.DESCRIBE);
        KafkaTopic topic = found.topic();
        if (topic == null) {
            return AdminOutcome.of(found);
        }
        Map<String, String> overrides = topic.configs().overrides();
        for (KafkaConfig config : KafkaConfig.values()) {
            String override = overrides.get(config.key());
            if (override != null || !config.isObsolete()) {
                configs.add(new ShownConfig(
                        config.key(), config.kind(), override, config.brokerKey(), config.standard(), false));
            }
        }
        return AdminOutcome.DONE;
    }

    private static AdminOutcome ofBroker(TopicLookup topics, ConfigOwner broker, List<ShownConfig> configs) {
        AdminOutcome checked = broker.check();
        if (!checked.isDone()) {
            return checked;
        }
        for (BrokerConfig config : BrokerConfig.ALL) {
            configs.add(new ShownConfig(
                    config.key(), config.kind(), config.override(topics), config.key(), config.standard(), false));
        }
        if (broker.name().isEmpty()) {
            configs.removeIf(config -> config.override == null);
            return AdminOutcome.DONE;
        }
        for (KafkaConfig config : KafkaConfig.values()) {
            if (!config.brokerKey().isEmpty()) {
                configs.add(ShownConfig.fixed(config.brokerKey(), config.kind(), config.standard()));
            }
        }
        ConfigKind number = ConfigKind.ints(0, Integer.MAX_VALUE);
        configs.add(ShownConfig.fixed("broker.id", number, broker.name()));
        configs.add(ShownConfig.fixed("node.id", number, broker.name()));
        configs.add(ShownConfig.fixed("default.replication.factor", number, "1"));
        configs.add(ShownConfig.fixed("delete.topic.enable", ConfigKind.flag(), "true"));
        configs.add(ShownConfig.fixed("log.cleaner.enable", ConfigKind.flag(), "true"));
        configs.add(ShownConfig.fixed("log.retention.hours", number, "168"));
        configs.add(ShownConfig.fixed("offsets.retention.minutes", number, "10080"));
        return AdminOutcome.DONE;
    }
}
