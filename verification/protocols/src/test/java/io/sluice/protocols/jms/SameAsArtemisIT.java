package io.sluice.protocols.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import jakarta.jms.Session;
import java.nio.file.Path;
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
        List<Long> seeds = RecordedPeer.seeds(1);
        Recording artemis = ArtemisTranscripts.ofArtemis(account, seeds, folder);
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/amqp", "{}");
        for (long seed : seeds) {
            account.admin("PUT", "/groups/amqp/queues/full." + seed, "{\"maxMessages\":3}");
        }

        Transcript ours = ArtemisTranscripts.play(account, account.port("amqp"), seeds, () -> {
            account.kill(0);
            account.restore();
        });

        artemis.assertMatches(ours);
        assertThat(ours.scripts())
                .allSatisfy(script -> assertThat(ours.lines(script)).contains("refused: m3", "fails: next#1"));
    }
}
