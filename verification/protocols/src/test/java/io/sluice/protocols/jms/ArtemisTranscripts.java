package io.sluice.protocols.jms;

import io.sluice.protocols.Account;
import io.sluice.protocols.CuttingProxy;
import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Restart;
import io.sluice.testsupport.transcripts.Transcript;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Plays {@link JmsScript} on a broker, and supplies the transcript of Artemis. */
final class ArtemisTranscripts {
    private ArtemisTranscripts() {}

    /** @param account only lends its login, which Artemis does not check */
    static Recording ofArtemis(Account account, List<Long> seeds, Path directory) throws Exception {
        return RecordedPeer.of("artemis", JmsConnectionFactory.class, ArtemisTranscripts.class, CuttingProxy.class)
                .recording("artemis", seeds, () -> {
                    try (HomeArtemis artemis = new HomeArtemis(directory)) {
                        return play(account, artemis.port, seeds, artemis::restart);
                    }
                });
    }

    static Transcript play(Account account, int port, List<Long> seeds, Restart restart) throws Exception {
        Transcript transcript = new Transcript();
        Map<String, JmsScript> scripts = new LinkedHashMap<>();
        seeds.forEach(seed -> scripts.put("jms-" + seed, new JmsScript(account, port, seed)));
        scripts.forEach((name, script) -> transcript.add(name, script.notes));
        try {
            scripts.forEach((name, script) -> transcript.play(name, script::beforeRestart));
            restart.run();
            scripts.forEach((name, script) -> transcript.play(name, () -> {
                script.afterRestart();
                script.close();
            }));
        } finally {
            for (JmsScript script : scripts.values()) {
                script.close();
            }
        }
        return transcript;
    }
}
