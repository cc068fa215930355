package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A web application calls the routes of messages with {@code fetch}, from another origin than the node's. */
class CrossOriginIT {
    private static final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private static final String ALLOWED = site(-1);
    private static final String OTHER = site(-2);
    private static final String ORDER = "{\"queue\":\"orders/created\",\"body\":\"an order\"}";
    private static final String BLOCKED = "TypeError";

    @RegisterExtension
    static final Browser browser = new Browser();

    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1, "--gateway-allowed-origins", ALLOWED);

    private LocalNode node;
    private Tenant shop;
    private String login;

    /** @param randomPort Vert.x opens one free port for each negative number */
    private static String site(int randomPort) {
        return "http://127.0.0.1:"
                + vertx.createHttpServer()
                        .requestHandler(request -> request.response()
                                .putHeader("Content-Type", "text/html")
                                .end("<!doctype html><title>Shop</title>"))
                        .listen(randomPort, "127.0.0.1")
                        .await()
                        .actualPort();
    }

    @BeforeEach
    void openTheShop(LocalCluster cluster, Tenant tenant) throws IOException {
        node = cluster.node(0);
        shop = tenant;
        shop.createQueue("orders/created");
        login = basic(shop.key());
        browser.open(ALLOWED + "/");
    }

    @AfterAll
    static void stop() {
        vertx.close().await();
    }

    private String basic(String key) {
        return "Basic "
                + Base64.getEncoder().encodeToString((shop.name() + ":" + key).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the status, Retry-After and the body as the page sees them, or the name of the browser's error. */
    private String post(String path, String authorization, String body) {
        return browser.evaluate("""
                const [url, Authorization, body] = arguments;
                const headers = {Authorization, "Content-Type": "application/json", baggage: "a=b"};
                return fetch(url, {method: "POST", headers, body}).then(
                    async (got) => `${got.status} ${got.headers.get("Retry-After")} ${await got.text()}`,
                    (error) => error.name);
                """, node.http() + path, authorization, body);
    }

    @Test
    void anAllowedPagePublishesReceivesAndReadsErrors() throws IOException {
        assertThat(post("/messages/publish", login, ORDER)).isEqualTo("200 null {\"confirmed\":true}");
        assertThat(post("/messages/receive", login, "{\"queue\":\"orders/created\",\"waitMs\":10000}"))
                .startsWith("200")
                .contains("an order");
        assertThat(post("/messages/publish", basic("wrong"), ORDER)).startsWith("401");
        assertThat(post("/messages/publish", login, "{")).startsWith("400").contains("one JSON object");
        assertThat(post("/messages/pubish", login, ORDER)).startsWith("404").contains("use POST");
        assertThat(post("/messages/publish", login, " ".repeat((2 << 20) + 1))).startsWith("413");

        node.admin(
                "PATCH",
                "/v1/tenants/" + shop.name(),
                "{\"limits\":{\"publish.messagesPerSecond\":1,\"overRate\":\"reject\"}}");
        String response = "200";
        for (int i = 0; i < 200 && response.startsWith("200"); i++) {
            response = post("/messages/publish", login, ORDER);
        }
        assertThat(response).matches("429 \\d+ .*THROTTLED.*");
    }

    @Test
    void otherPagesAndTheAdminRoutesStayClosed() throws IOException {
        assertThat(post("/v1/tenants", "Bearer " + node.adminToken(), "{}")).isEqualTo(BLOCKED);
        browser.open(OTHER + "/");
        assertThat(post("/messages/publish", login, ORDER)).isEqualTo(BLOCKED);

        browser.open(ALLOWED + "/");
        assertThat(post("/messages/receive", login, "{\"queue\":\"orders/created\",\"waitMs\":0}"))
                .contains("\"messages\":[]");
    }

    @Test
    void responsesVaryByOriginAndAllowNoCredentialsOfTheBrowser() throws Exception {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (String origin : new String[] {ALLOWED, OTHER}) {
                HttpRequest preflight = HttpRequest.newBuilder(URI.create(node.http() + "/messages/publish"))
                        .headers("Origin", origin, "Access-Control-Request-Method", "POST")
                        .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                        .build();
                var headers = http.send(preflight, HttpResponse.BodyHandlers.discarding())
                        .headers();
                assertThat(headers.allValues("Vary")).containsExactly("Origin");
                assertThat(headers.map()).doesNotContainKeys("access-control-allow-credentials", "connection");
            }
        }
    }
}
