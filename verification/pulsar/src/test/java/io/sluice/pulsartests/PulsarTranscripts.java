package io.sluice.pulsartests;

import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionType;
import org.junit.jupiter.api.function.Executable;

/** Plays the scripts on a broker, and supplies the transcript of Pulsar. */
final class PulsarTranscripts {
    private PulsarTranscripts() {}

    static Recording ofPulsar(List<Long> seeds, Path directory) throws Exception {
        return RecordedPeer.of("pulsar", PulsarClient.class, PulsarTranscripts.class)
                .recording("pulsar", seeds, () -> {
                    try (HomePulsar pulsar = new HomePulsar(directory);
                            ScriptedBroker broker = pulsar.await()) {
                        return play(broker, seeds);
                    }
                });
    }

    static Transcript play(ScriptedBroker broker, List<Long> seeds) throws InterruptedException {
        Transcript transcript = new Transcript();
        Map<String, Executable> runs = new LinkedHashMap<>();
        for (long seed : seeds) {
            scripts().forEach((name, steps) -> {
                Script script = new Script(broker, name + "-" + seed, seed);
                transcript.add(script.topic, script.notes);
                runs.put(script.topic, () -> steps.play(script));
            });
        }
        transcript.playSideBySide(runs, Executable::execute);
        return transcript;
    }

    private static Map<String, Script.Steps> scripts() {
        Map<String, Script.Steps> scripts = new LinkedHashMap<>();
        for (SubscriptionType type : SubscriptionType.values()) {
            scripts.put("delays-" + type, script -> SubscriptionScripts.delays(script, type));
            scripts.put("acks-" + type, script -> SubscriptionScripts.acks(script, type));
            scripts.put("acks-by-id-" + type, script -> AckScripts.byId(script, type));
            scripts.put("nacks-" + type, script -> SubscriptionScripts.negativeAcks(script, type));
            scripts.put("timeouts-" + type, script -> SubscriptionScripts.ackTimeouts(script, type));
            scripts.put("seeks-" + type, script -> PositionScripts.seeks(script, type));
            if (type == SubscriptionType.Exclusive || type == SubscriptionType.Failover) {
                scripts.put("cumulative-" + type, script -> SubscriptionScripts.cumulativeAcks(script, type));
            } else {
                scripts.put("sharing-" + type, script -> SubscriptionScripts.sharing(script, type));
            }
        }
        scripts.put("acks-delayed", AckScripts::delayed);
        scripts.put("acks-in-a-batch", AckScripts::inABatch);
        scripts.put("acks-beyond-the-end", AckScripts::beyondTheEnd);
        scripts.put("failover", SubscriptionScripts::failover);
        scripts.put("dead-letters", script -> SubscriptionScripts.deadLetters(script, false));
        scripts.put("retries", script -> SubscriptionScripts.deadLetters(script, true));
        scripts.put("fields-batched", script -> MessageScripts.fields(script, true));
        scripts.put("fields-single", script -> MessageScripts.fields(script, false));
        scripts.put("partitions", MessageScripts::partitions);
        scripts.put("patterns", MessageScripts::patterns);
        scripts.put("tables", MessageScripts::tableViews);
        scripts.put("schemas-json", script -> MessageScripts.schemas(script, true));
        scripts.put("schemas-avro", script -> MessageScripts.schemas(script, false));
        scripts.put("schemas-plain", MessageScripts::plainSchemas);
        SchemaScripts.addTo(scripts);
        scripts.put("readers-batched", script -> PositionScripts.readers(script, true));
        scripts.put("readers-single", script -> PositionScripts.readers(script, false));
        scripts.put("readers-seeking", PositionScripts::readerSeeks);
        scripts.put("receipts", PositionScripts::receiptsInABatch);
        scripts.put("watchers", PolicyScripts::watchers);
        scripts.put("policies", PolicyScripts::policies);
        scripts.put("deduplication", PolicyScripts::deduplication);
        scripts.put("ttl", PolicyScripts::ttl);
        scripts.put("compaction", PolicyScripts::compaction);
        scripts.put("subscriptions-plain", script -> PolicyScripts.subscriptions(script, 0));
        scripts.put("subscriptions-wide", script -> PolicyScripts.subscriptions(script, 2));
        scripts.put("reset", PolicyScripts::resetBesideAConsumer);
        scripts.put("mistakes-consumers", MistakeScripts::consumers);
        scripts.put("mistakes-producers", MistakeScripts::producers);
        scripts.put("mistakes-topics", MistakeScripts::topics);
        return scripts;
    }
}
