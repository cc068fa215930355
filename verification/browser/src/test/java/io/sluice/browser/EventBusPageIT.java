package io.sluice.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The page in {@code examples/event-bus} uses Vert.x's own client, from another origin than the node's. */
@ExtendWith(SluiceExtension.class)
class EventBusPageIT {
    @RegisterExtension
    static final Browser browser = new Browser();

    private static final Path EXAMPLE = Path.of("../../examples/event-bus");
    private static final Path TOOLS = Path.of("../../target/tools/protocols");
    private static final String CLIENT = "node_modules/@vertx/eventbus-bridge-client.js/vertx-eventbus.js";
    private static final String SOCKJS = "node_modules/sockjs-client/dist/sockjs.min.js";
    private static final Map<String, Path> FILES = Map.of(
            "/",
            EXAMPLE.resolve("index.html"),
            "/orders.js",
            EXAMPLE.resolve("orders.js"),
            "/" + CLIENT,
            TOOLS.resolve(CLIENT),
            "/" + SOCKJS,
            TOOLS.resolve(SOCKJS));
    private static final String ORDER = "<b>Zoë's</b> order <img src=x>";

    private Vertx vertx;
    private int sitePort;
    private LocalNode node;
    private Tenant shop;

    @BeforeEach
    void serveThePage(LocalCluster cluster, Tenant tenant) throws IOException {
        assumeTrue(Files.exists(TOOLS.resolve(CLIENT)), "not tested: build/tools.sh has not installed Vert.x's client");
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        sitePort = vertx.createHttpServer()
                .requestHandler(EventBusPageIT::serve)
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        node = cluster.node(0);
        shop = tenant;
        shop.createQueue("orders/created");
    }

    @AfterEach
    void stop() {
        if (vertx != null) {
            vertx.close().await();
        }
    }

    private static void serve(HttpServerRequest request) {
        Path file = FILES.get(request.path());
        if (file == null) {
            request.response().setStatusCode(404).end();
        } else {
            request.response().sendFile(file.toAbsolutePath().toString());
        }
    }

    private void connect(String key) {
        browser.type("node", node.http() + "/");
        browser.type("tenant", shop.name());
        browser.type("key", key);
        browser.click("Connect");
    }

    private void openThePage() {
        browser.open("http://127.0.0.1:" + sitePort + "/");
    }

    @Test
    void anOrderComesAgainUntilItIsDoneAndTheConsoleListsThePage() throws Exception {
        openThePage();
        connect(shop.key());
        browser.sees("Connected.");
        browser.type("text", ORDER);
        browser.click("Send");
        browser.sees("The order is on disk.");
        browser.sees("received " + ORDER + " (delivery 1)");

        openThePage();
        connect(shop.key());
        browser.sees("received " + ORDER + " (delivery 2)");
        browser.fitsAPhone("event-bus-example");
        assertThat(browser.barriers()).isEmpty();

        String page = browser.openTab(node.http() + "/console/#token=" + node.adminToken());
        browser.sees("Sign out");
        browser.go("tenant/" + shop.name() + "/connections");
        browser.sees("event-bus bridge");
        browser.sees("orders/created 1 of");
        browser.fitsAPhone("event-bus-connections");
        browser.click("Close…");
        browser.agree();

        browser.toTab(page);
        browser.sees("received " + ORDER + " (delivery 3)");
        browser.click("Done");
        browser.type("text", "the next one");
        browser.click("Send");
        browser.sees("received the next one");
        openThePage();
        connect(shop.key());
        browser.sees("received the next one (delivery 2)");
        assertThat(browser.text()).doesNotContain(ORDER);
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aWrongKeyIsNamedAndTheRightOneThenWorks() {
        openThePage();
        connect("slk_wrong");
        browser.sees("Refused: ");
        connect(shop.key());
        browser.sees("Connected.");
        browser.click("Send");
        browser.sees("received order 4711");
    }
}
