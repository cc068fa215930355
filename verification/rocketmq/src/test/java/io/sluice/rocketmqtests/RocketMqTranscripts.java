package io.sluice.rocketmqtests;

import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.junit.jupiter.api.function.Executable;

/** Plays the scripts on a broker, and supplies the transcript of RocketMQ. */
final class RocketMqTranscripts {
    private RocketMqTranscripts() {}

    static Recording ofRocketMq(List<Long> seeds, Path directory) throws Exception {
        return RecordedPeer.of("rocketmq", DefaultMQProducer.class, RocketMqTranscripts.class)
                .recording("rocketmq", seeds, () -> {
                    try (HomeRocketMq peer = new HomeRocketMq(directory)) {
                        RocketAccess access = new RocketAccess(peer.awaitAddress(), "any", "unchecked");
                        return play(
                                new ScriptedBroker("rocketmq", access.address(), access.hook(), peer::createTopic),
                                seeds);
                    }
                });
    }

    static Transcript play(ScriptedBroker broker, List<Long> seeds) throws InterruptedException {
        Transcript transcript = new Transcript();
        Map<String, Executable> runs = new LinkedHashMap<>();
        scripts(seeds).forEach((name, script) -> {
            List<String> notes = transcript.add(name, new ArrayList<>());
            runs.put(name, () -> {
                try (ScriptClients clients = new ScriptClients(broker, name, notes)) {
                    script.apply(clients).play();
                }
            });
        });
        transcript.playSideBySide(runs, Executable::execute);
        return transcript;
    }

    private static Map<String, Function<ScriptClients, BrokerScript>> scripts(List<Long> seeds) {
        Map<String, Function<ScriptClients, BrokerScript>> scripts = new LinkedHashMap<>();
        scripts.put("mistakes", MistakesScript::new);
        scripts.put("topics", TopicScript::new);
        scripts.put("starts", StartScript::new);
        for (long seed : seeds) {
            scripts.put("log-" + seed, clients -> new LogScript(clients, new Random(seed)));
            scripts.put("sql-" + seed, clients -> new SqlScript(clients, new Random(seed)));
            scripts.put("retries-" + seed, clients -> new RetryScript(clients, new Random(seed), false));
            scripts.put("ordered-" + seed, clients -> new RetryScript(clients, new Random(seed), true));
            scripts.put("timers-" + seed, clients -> new TimerScript(clients, new Random(seed)));
            scripts.put("transactions-" + seed, clients -> new TransactionScript(clients, new Random(seed)));
        }
        return scripts;
    }
}
