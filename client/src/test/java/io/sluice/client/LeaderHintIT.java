package io.sluice.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.LeaderHint;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.RepliesOpened;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@VertxTest
class LeaderHintIT {
    private FakeServer first;
    private FakeServer leader;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        first = new FakeServer(vertx);
        leader = new FakeServer(vertx);
    }

    @AfterEach
    void stop() {
        first.close();
        leader.close();
    }

    private ClientOptions.Builder both() {
        return first.options().seeds(first.address(), leader.address());
    }

    private void hint() {
        first.lastPeer().send(new LeaderHint(leader.address()));
    }

    private void assertStays(Publisher publisher) throws Exception {
        publisher.publish("q", Message.of("here")).get(60, SECONDS);
        assertThat(leader.received.poll(200, MILLISECONDS)).isNull();
        assertThat(first.stored).containsExactly("here");
    }

    @Test
    void movesToTheLeaderWithItsUnconfirmedMessages() throws Exception {
        try (SluiceClient client = SluiceClient.connect(both().build())) {
            assertThat(first.await(Connect.class).features() & Features.LEADER_HINTS)
                    .isNotZero();
            first.script = (peer, frame) -> frame instanceof Publish;
            CompletableFuture<Confirmation> open = client.publisher("g").publish("q", Message.of("open"));
            first.await(Publish.class);

            hint();

            assertThat(leader.await(Connect.class).resumeToken()).isNotEmpty();
            open.get(60, SECONDS);
            assertThat(leader.stored).containsExactly("open");
            assertThat(first.errors).isEmpty();
        }
    }

    @Test
    void staysIfTheLeaderRefusesIt() throws Exception {
        leader.script = (peer, frame) -> {
            peer.send(new Failure(0, ErrorCode.UNAUTHENTICATED, "another cluster"));
            return true;
        };
        try (SluiceClient client = SluiceClient.connect(both().build())) {
            Publisher publisher = client.publisher("g");
            hint();
            leader.await(Connect.class);

            assertStays(publisher);
            assertThat(first.errors).isEmpty();
        }
    }

    @Test
    void goesToNoAddressThatTheApplicationDidNotName() throws Exception {
        try (SluiceClient client = SluiceClient.connect(
                both().seeds(first.address(), "127.0.0.1:1").build())) {
            Publisher publisher = client.publisher("g");
            hint();

            assertStays(publisher);
        }
    }

    @Test
    void staysWhileAReceiveWaits() throws Exception {
        try (SluiceClient client = SluiceClient.connect(both().build())) {
            Publisher publisher = client.publisher("g");
            var unused = CompletableFuture.runAsync(() -> client.receiver("g/q").receive(1, 20_000));
            first.await(Receive.class);
            hint();

            assertStays(publisher);
        }
    }

    @Test
    void staysOnceItHasSentARequest() throws Exception {
        first.features = Features.REPLIES;
        first.script = (peer, frame) -> {
            if (frame instanceof OpenReplies open) {
                peer.send(new RepliesOpened(open.requestId(), "address"));
            }
            return false;
        };
        try (SluiceClient client = SluiceClient.connect(both().build())) {
            Publisher publisher = client.publisher("g");
            var unused = publisher.request("q", Message.of("question"), 60_000);
            first.await(Publish.class);
            first.stored.clear();
            hint();

            assertStays(publisher);
        }
    }

    @Test
    void asksForNoHintsIfItIsNotToFollow() throws Exception {
        try (SluiceClient client =
                SluiceClient.connect(both().followLeader(false).build())) {
            assertThat(first.await(Connect.class).features() & Features.LEADER_HINTS)
                    .isZero();
        }
    }
}
