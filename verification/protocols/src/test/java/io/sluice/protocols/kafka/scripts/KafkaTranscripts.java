package io.sluice.protocols.kafka.scripts;

import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Restart;
import io.sluice.testsupport.transcripts.Transcript;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;

/** Plays the scripts on a broker, and supplies the transcript of Kafka. */
final class KafkaTranscripts {
    private final ScriptedBroker broker;
    private final Transcript transcript = new Transcript();
    private final Map<String, BrokerScript> scripts = new LinkedHashMap<>();

    private interface ScriptFactory {
        BrokerScript create(String name, List<String> notes);
    }

    private KafkaTranscripts(ScriptedBroker broker, List<Long> seeds) {
        this.broker = broker;
        add("mistakes", (name, notes) -> new MistakesScript(broker, name, notes));
        add("remade", (name, notes) -> new RemadeTopicScript(broker, name, notes));
        seeds.forEach(this::addSeed);
    }

    static Recording ofKafka(List<Long> seeds, Path directory) throws Exception {
        return RecordedPeer.of("kafka", Admin.class, KafkaTranscripts.class).recording("kafka", seeds, () -> {
            try (HomeKafka kafka = new HomeKafka(directory);
                    ScriptedBroker broker = ScriptedBroker.of(kafka)) {
                // Kafka needs over a minute to start while the system tests fill the cores.
                return play(broker, seeds, Duration.ofMinutes(4), kafka::restart);
            }
        });
    }

    /** @param startTimeout for the broker's group coordinator, at first and after the restart */
    static Transcript play(ScriptedBroker broker, List<Long> seeds, Duration startTimeout, Restart restart)
            throws Exception {
        KafkaTranscripts run = new KafkaTranscripts(broker, seeds);
        broker.awaitCoordinator(startTimeout);
        run.transcript.playSideBySide(run.scripts, BrokerScript::beforeRestart);
        restart.run();
        broker.awaitCoordinator(startTimeout);
        run.transcript.playSideBySide(run.scripts, BrokerScript::afterRestart);
        for (BrokerScript script : run.scripts.values()) {
            script.close();
        }
        return run.transcript;
    }

    private void addSeed(long seed) {
        add("partitions-" + seed, (name, notes) -> new PartitionScript(broker, name, new Random(seed), notes));
        add("transactions-" + seed, (name, notes) -> new TransactionScript(broker, name, new Random(seed), notes));
        for (MembersScript.Style style : MembersScript.Style.values()) {
            for (MembersScript.Mishap mishap : MembersScript.Mishap.values()) {
                add(
                        style + "-" + mishap + "-" + seed,
                        (name, notes) ->
                                new MembersScript(broker, name, new Random(name.hashCode()), notes, style, mishap));
            }
        }
    }

    private void add(String name, ScriptFactory factory) {
        scripts.put(name, factory.create(name, transcript.add(name, new ArrayList<>())));
    }
}
