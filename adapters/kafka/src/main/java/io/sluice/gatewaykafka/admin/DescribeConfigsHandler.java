package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.ConfigKind;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.gatewaykafka.topics.KafkaTopic;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves DescribeConfigs from this node's directory. */
final class DescribeConfigsHandler implements KafkaHandler {
    /** @param keys empty for all */
    private record Described(ConfigOwner owner, List<String> keys) {}

    @Override
    public Future<KafkaResponse> handle(KafkaRequest request) {
        RequestFields in = request.body();
        List<Described> asked =
                in.list("resources", () -> new Described(ConfigOwner.read(in), in.strings("configurationKeys")));
        boolean synonyms = in.bool("includeSynonyms");
        boolean documented = in.bool("includeDocumentation");
        TopicLookup topics = request.client().topics();
        return Future.succeededFuture(out -> out.list("results", asked, each -> {
            List<ShownConfig> configs = new ArrayList<>();
            AdminOutcome outcome = each.owner.isTopic()
                    ? ofTopic(topics, each.owner.name(), configs)
                    : ofBroker(topics, each.owner, configs);
            configs.removeIf(config -> !each.keys.isEmpty() && !each.keys.contains(config.key()));
            int source = each.owner.isTopic() ? ShownConfig.SET_FOR_TOPIC : ShownConfig.SET_FOR_ALL_BROKERS;
            each.owner.write(outcome.write(out)).list("configs", configs, config -> {
                config.write(out, source);
                if (synonyms) {
                    config.writeSynonyms(out, source);
                }
                out.put("configType", config.kind().type())
                        .put("documentation", documented ? documentation(request.client(), each.owner, config) : null);
            });
        }));
    }

    private static @Nullable String documentation(KafkaClient client, ConfigOwner owner, ShownConfig config) {
        return owner.isTopic()
                ? new IgnoredConfigs(client, owner.name()).documentation(config)
                : IgnoredConfigs.brokerDocumentation(config);
    }

    private static AdminOutcome ofTopic(TopicLookup topics, String name, List<ShownConfig> configs) {
        TopicLookup.Found found = topics.find(name, TopicAccess.DESCRIBE);
        KafkaTopic topic = found.topic();
        if (topic == null) {
            return AdminOutcome.of(found);
        }
        configs.addAll(ShownConfig.ofTopic(topic.configs().overrides(), topics));
        return AdminOutcome.DONE;
    }

    private static AdminOutcome ofBroker(TopicLookup topics, ConfigOwner broker, List<ShownConfig> configs) {
        AdminOutcome checked = broker.check();
        if (!checked.isDone()) {
            return checked;
        }
        for (BrokerConfig config : BrokerConfig.ALL) {
            configs.add(new ShownConfig(
                    config.key(),
                    config.kind(),
                    config.override(topics),
                    config.key(),
                    config.standard(),
                    /* readOnly= */ false));
        }
        if (broker.name().isEmpty()) {
            configs.removeIf(config -> config.override() == null);
            return AdminOutcome.DONE;
        }
        for (KafkaConfig config : KafkaConfig.values()) {
            if (!config.brokerKey().isEmpty()) {
                configs.add(
                        ShownConfig.fixed(config.brokerKey(), config.kind(), ShownConfig.standardOf(config, topics)));
            }
        }
        ConfigKind number = ConfigKind.ints(0, Integer.MAX_VALUE);
        long recordBytes = Math.min(Integer.MAX_VALUE, topics.maxRecordBytes());
        if (recordBytes < Integer.MAX_VALUE) {
            configs.add(ShownConfig.fixed("sluice.message.bytes", number, Long.toString(recordBytes)));
        }
        configs.add(ShownConfig.fixed("broker.id", number, broker.name()));
        configs.add(ShownConfig.fixed("node.id", number, broker.name()));
        configs.add(ShownConfig.fixed("default.replication.factor", number, "1"));
        configs.add(ShownConfig.fixed("delete.topic.enable", ConfigKind.flag(), "true"));
        configs.add(ShownConfig.fixed("log.cleaner.enable", ConfigKind.flag(), "true"));
        configs.add(ShownConfig.fixed("log.retention.hours", number, "168"));
        configs.add(ShownConfig.fixed("offsets.retention.minutes", number, "10080"));
        configs.add(ShownConfig.fixed(
                "transaction.max.timeout.ms", number, Integer.toString(TransactionStep.MAX_TIMEOUT_MS)));
        configs.add(ShownConfig.fixed(
                "transactional.id.expiration.ms", number, Integer.toString(TransactionStep.ID_EXPIRY_MS)));
        return AdminOutcome.DONE;
    }
}
