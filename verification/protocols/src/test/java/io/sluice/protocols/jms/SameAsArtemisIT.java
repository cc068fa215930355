package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.jms.JmsQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A seeded script gets the same messages, in the same order and with the same counts, from Sluice and from Artemis. */
@Timeout(600)
@ExtendWith(SharedNodes.class)
class SameAsArtemisIT {
    @Test
    void whatAConsumerHeldComesFirstAfterAKill(Account account) throws Exception {
        JmsQueue jobs = new JmsQueue("jobs");
        try (JmsApp app = new JmsApp(account)) {
            Session session = app.connect("jms.prefetchPolicy.all=0").createSession(Session.CLIENT_ACKNOWLEDGE);
            JmsApp.send(session, jobs, "held", "next");
            JmsApp.expect(session.createConsumer(jobs), "held");
            account.kill(0);
            account.restore();
            JmsApp.expect(app.connect("").createSession().createConsumer(jobs), "held", "next");
        }
    }

    @Test
    void theSameArrivesThroughCrashesAndARestart(Account account, @TempDir Path folder) throws Exception {
        assumeTrue(Files.isDirectory(HomeArtemis.JARS), "not tested: build/tools.sh has not installed Artemis");
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/amqp", "{}");
        long first = Long.getLong("sluice.test.seed", 1);
        List<JmsScript> scripts = new ArrayList<>();
        try (HomeArtemis artemis = new HomeArtemis(folder)) {
            for (long seed = first; seed < first + Integer.getInteger("sluice.test.seeds", 1); seed++) {
                account.admin("PUT", "/groups/amqp/queues/full." + seed, "{\"maxMessages\":3}");
                scripts.add(new JmsScript(account, artemis.port, seed));
                scripts.add(new JmsScript(account, account.port("amqp"), seed));
            }
            for (JmsScript script : scripts) {
                script.beforeRestart();
            }
            artemis.restart();
            account.kill(0);
            account.restore();
            for (JmsScript script : scripts) {
                script.afterRestart();
                script.close();
            }
        } finally {
            for (int i = 0; i < scripts.size(); i++) {
                Files.write(
                        Path.of("target", "jms-" + (first + i / 2) + (i % 2 == 0 ? "-artemis.log" : "-sluice.log")),
                        scripts.get(i).notes);
                scripts.get(i).close();
            }
        }

        for (int i = 0; i < scripts.size(); i += 2) {
            assertThat(scripts.get(i + 1).notes)
                    .as("seed %d", first + i / 2)
                    .containsExactlyElementsOf(scripts.get(i).notes)
                    .contains("refused: m3", "fails: next#1");
        }
    }
}
