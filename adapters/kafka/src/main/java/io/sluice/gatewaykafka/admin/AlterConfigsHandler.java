package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves AlterConfigs, which replaces all configs, or IncrementalAlterConfigs. <em>Confined to:</em> one event loop.
 */
final class AlterConfigsHandler implements KafkaHandler {
    private final ControlCalls calls;
    private final boolean incremental;

    private record Altered(ConfigOwner owner, List<ConfigEdit> edits) {}

    AlterConfigsHandler(ControlCalls calls, boolean incremental) {
        this.calls = calls;
        this.incremental = incremental;
    }

    @Override
    public Future<KafkaResponse> handle(KafkaRequest request) {
        RequestFields in = request.body();
        List<Altered> asked =
                in.list("resources", () -> new Altered(ConfigOwner.read(in), ConfigEdit.read(in, incremental)));
        boolean validateOnly = in.bool("validateOnly");
        return AdminOutcome.ofEach(
                        asked,
                        Altered::owner,
                        each -> each.owner.isTopic()
                                ? alterTopic(request.client(), each, validateOnly)
                                : alterBrokers(request.client(), each, validateOnly))
                .map(AlterConfigsHandler::answer);
    }

    private static KafkaResponse answer(Map<ConfigOwner, AdminOutcome> outcomes) {
        return out -> out.list(
                "responses",
                outcomes.entrySet(),
                each -> each.getKey().write(each.getValue().write(out)));
    }

    private Future<AdminOutcome> alterTopic(KafkaClient client, Altered asked, boolean validateOnly) {
        TopicChange change = new TopicChange(client, asked.owner.name(), validateOnly);
        return change.run(
                calls,
                () -> change.withTopic(topic -> {
                    Map<String, String> overrides =
                            incremental ? topic.configs().overrides() : new HashMap<>();
                    AdminOutcome outcome = ConfigEdit.applyToTopic(asked.edits, overrides);
                    return outcome.isDone()
                            ? change.whenStored(
                                    change.change(
                                            topic.stream(0), topic.configs().changeTo(overrides)),
                                    ignored -> ignored.reportConfigs(asked.edits, overrides))
                            : outcome.now();
                }));
    }

    private Future<AdminOutcome> alterBrokers(KafkaClient client, Altered asked, boolean validateOnly) {
        AdminOutcome checked = asked.owner.check();
        if (!checked.isDone()) {
            return checked.now();
        } else if (!client.principal().permissions().mayManage(client.group(), "*")) {
            return new AdminOutcome(
                            KafkaError.CLUSTER_AUTHORIZATION_FAILED,
                            "the API key needs the permission manage:" + client.group() + "/*")
                    .now();
        }
        TopicChange change = new TopicChange(client, TopicLookup.BROKER_CONFIGS, validateOnly);
        return calls.run(
                client,
                TopicLookup.BROKER_CONFIGS,
                ControlCalls.WAIT_MS,
                () -> BrokerConfig.alter(client.topics(), change, asked.edits, incremental));
    }
}
