package io.sluice.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.gateway.testkit.GatewayVertx;
import io.sluice.gateway.testkit.TestGateway;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.metrics.Event;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** HTTP callers of a tenant that gets no publish credit. */
@VertxTest
@Timeout(60)
final class HeldRequestIT {
    private static final String LIMIT = "publish.messagesPerSecond";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private TestGateway node;

    @BeforeEach
    void start(@ProvidedBy(GatewayVertx.class) Vertx vertx) throws Exception {
        node = new TestGateway(vertx, TestSettings.plain(), 1);
        node.tenants.version = 3;
        node.tenants.gate(1).publishWaitNs = 100_000_000;
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private String request(String moreFields, int patienceSeconds) throws Exception {
        String login = Base64.getEncoder().encodeToString("acme:key-of-acme".getBytes(StandardCharsets.UTF_8));
        String body = "{'queue':'orders/created','body':'x'" + moreFields + "}";
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.gateway.httpPort() + "/messages/request"))
                .header("Authorization", "Basic " + login)
                .timeout(Duration.ofSeconds(patienceSeconds))
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private List<Event> timeouts() {
        return node.meters.events().find("acme", event -> event.kind() == Event.Kind.CLIENT_TIMED_OUT, 10);
    }

    @Test
    void aTimeoutThatTheCallerHasGivenNamesTheLimit() throws Exception {
        assertThat(request(",'timeoutMs':1000", 30)).contains("UNAVAILABLE", LIMIT);
        assertThat(timeouts()).singleElement().asString().contains("timeoutMs", LIMIT);
    }

    @Test
    void theUsualTimeoutOutlastsTheRateAndACallerThatHangsUpLeavesAnEvent() throws Exception {
        assertThatThrownBy(() -> request("", 7)).isInstanceOf(HttpTimeoutException.class);
        Eventually.holds("the event", () -> !timeouts().isEmpty());
        assertThat(timeouts()).singleElement().asString().contains("a caller hung up", LIMIT);
    }
}
