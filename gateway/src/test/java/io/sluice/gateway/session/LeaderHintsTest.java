package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.ShardNumbers;
import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.LeaderHint;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderHintsTest {
    private static final LeaderHint HINT = new LeaderHint("b:7610");

    private Harness harness = new Harness();
    private Client client;
    private int producer;
    private long sentCount;

    private void connect(long features) {
        harness.tenants.version = FormatVersion.NEWEST;
        harness.leaderEndpoint = HINT.endpoint();
        client = harness.client().send(new Connect(1, 1, features, 0, "acme", "key-of-acme", "test", new byte[0]));
        producer = client.openProducer("");
    }

    private List<LeaderHint> hintsAfter(int seconds, int perSecond) {
        String[] bodies = Collections.nCopies(perSecond, "x").toArray(String[]::new);
        for (int second = 0; second < seconds; second++) {
            client.send(TestClient.publish(producer, sentCount + 1, "created", bodies));
            sentCount += perSecond;
            harness.time.pass(1_000);
        }
        return client.link.all(LeaderHint.class);
    }

    @Test
    void busyClientIsToldSoonAndAgainAfterHalfAMinute() {
        connect(Features.LEADER_HINTS);
        assertThat(hintsAfter(4, 200)).containsExactly(HINT);
        assertThat(hintsAfter(25, 200)).containsExactly(HINT);
        assertThat(hintsAfter(6, 200)).containsExactly(HINT, HINT);
    }

    @Test
    void consumerIsToldIfItCanResume() {
        connect(Features.LEADER_HINTS);
        client.subscribe(1);
        assertThat(hintsAfter(5, 200)).containsExactly(HINT);
    }

    @Test
    void consumerWithoutAGraceIsNotTold() {
        harness = new Harness(64 << 20, TestSettings.withoutGrace());
        connect(Features.LEADER_HINTS);
        client.subscribe(1);
        assertThat(hintsAfter(5, 200)).isEmpty();
    }

    @Test
    void quietClientIsNotTold() {
        connect(Features.LEADER_HINTS);
        assertThat(hintsAfter(5, 50)).isEmpty();
    }

    @Test
    void clientWithoutTheFeatureIsNotTold() {
        connect(Features.SETTLED);
        assertThat(hintsAfter(5, 200)).isEmpty();
    }

    @Test
    void clientAtTheLeaderIsToldOnlyWhenTheLeaderChanges() {
        connect(Features.LEADER_HINTS);
        harness.leaderEndpoint = "";
        assertThat(hintsAfter(5, 200)).isEmpty();
        harness.leaderEndpoint = HINT.endpoint();
        assertThat(hintsAfter(3, 200)).containsExactly(HINT);
    }

    @Test
    void clientOfAGroupInMemoryIsNotTold() {
        harness.tenants.move(Harness.ACME, ShardNumbers.COUNT - 1);
        connect(Features.LEADER_HINTS);
        assertThat(hintsAfter(5, 200)).isEmpty();
    }
}
