package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.CheckPrepared;
import io.sluice.protocol.frame.Decide;
import io.sluice.protocol.frame.Decided;
import io.sluice.protocol.frame.DeferredListed;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scheduled and prepared messages with a server that refuses, drops connections, or is too old. */
@VertxTest
@Timeout(90)
class DeferralsIT {
    private final AtomicInteger attempts = new AtomicInteger();
    private final Set<Long> tokens = ConcurrentHashMap.newKeySet();

    @Test
    void anOlderServerIsSentNothing(Vertx vertx) throws Exception {
        try (FakeServer server = new FakeServer(vertx);
                SluiceClient client = SluiceClient.connect(server.options().build())) {
            String text = "does not know scheduled and prepared messages";
            assertThatThrownBy(client.publisher("g").schedule("q", Message.of("a"), Duration.ZERO)::get)
                    .hasMessageContaining(text);
            assertThatThrownBy(client.cancel("g/q", "a")::get).hasMessageContaining(text);
            assertThatThrownBy(() -> client.checker("g", "shop", any -> PreparedChecker.Verdict.COMMIT))
                    .hasMessageContaining(text);
            assertThat(server.stored).isEmpty();
            assertThat(client.openCount()).as("only the publisher").isEqualTo(1);
        }
    }

    @Test
    void aDecisionIsRepeatedUntilItHasAnOutcomeAndCloseWaitsForIt(Vertx vertx) throws Exception {
        try (FakeServer server = new FakeServer(vertx)) {
            server.features = Features.SETTLED | Features.DEFERRED_MESSAGES;
            server.script = (peer, frame) -> {
                if (frame instanceof Decide decide) {
                    tokens.add(decide.token());
                    switch (attempts.incrementAndGet()) {
                        case 1 -> peer.drop();
                        case 2 -> peer.send(new Failure(decide.requestId(), ErrorCode.UNAVAILABLE, "no leader"));
                        default -> peer.send(new Decided(decide.requestId(), DeferralOutcome.COMMITTED));
                    }
                }
                return frame instanceof Decide;
            };
            SluiceClient client = SluiceClient.connect(server.options().build());
            CompletableFuture<DeferralOutcome> outcome = client.commit("g/q", "a");
            client.close();

            assertThat(outcome).isCompletedWithValue(DeferralOutcome.COMMITTED);
            assertThat(tokens).as("the token of all attempts").hasSize(1);
            assertThatThrownBy(client.commit("g/q", "a")::get).hasMessageContaining("closed");
        }
    }

    @Test
    void aCheckerOutlastsThrottling(Vertx vertx) throws Exception {
        try (FakeServer server = new FakeServer(vertx)) {
            server.features = Features.SETTLED | Features.DEFERRED_MESSAGES;
            server.script = (peer, frame) -> {
                if (frame instanceof CheckPrepared check) {
                    peer.send(
                            attempts.incrementAndGet() < 3
                                    ? new Failure(check.requestId(), ErrorCode.THROTTLED, "over the rate", 10)
                                    : new DeferredListed(check.requestId(), "", List.of()));
                }
                return frame instanceof CheckPrepared;
            };
            try (SluiceClient client = SluiceClient.connect(server.options().build())) {
                client.checker("g", "shop", any -> PreparedChecker.Verdict.UNKNOWN)
                        .close();
                assertThat(client.openCount()).isZero();
            }
        }
    }
}
