package io.sluice.protocols.eventbus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.transcripts.RecordedPeer;
import io.sluice.testsupport.transcripts.Recording;
import io.sluice.testsupport.transcripts.Transcript;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The clients of a seeded script get the same frames from Sluice as from Vert.x's own bridges. */
@Timeout(300)
@ExtendWith(SharedNodes.class)
class SameAsVertxIT {
    @Test
    void clientsGetTheSameFramesOnEachWire(Account account) throws Exception {
        List<Long> seeds = RecordedPeer.seeds(2);
        Recording vertx = VertxTranscripts.ofVertx(seeds);
        account.admin("PUT", "/groups/closed", "{\"queues\":[{\"name\":\"door\"}]}");
        account.admin("PUT", "/groups/eventbus", "{}");
        String login = BridgeSocket.login(
                account.name(), account.newKey("script", "publish:eventbus/*", "consume:eventbus/*"));
        for (long seed : seeds) {
            for (String address : BridgeScript.addresses(seed)) {
                account.admin("PUT", "/groups/eventbus/queues/" + address, "{\"form\":\"topic\"}");
            }
        }

        Transcript ours = VertxTranscripts.play(wire -> wire.port(account), login, seeds);

        vertx.assertMatches(ours);
        assertThat(String.join("\n", ours.lines()))
                .contains("NO_HANDLERS", "RECIPIENT_FAILURE", "TIMEOUT", "access_denied");
    }
}
