package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testkit.Tenant;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.net.URI;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The clients in {@code clients/} against a real node, where their languages are installed. */
@Timeout(180)
@VertxTest
class ClientsIT {
    private static final int COUNT = 1_500;
    private static final int PUBLISH_RATE = 400;
    /** Less than a client publishes at once, so that each exceeds it, also where the node is slower than the rate. */
    private static final int BURST = 20;

    private static final String QUEUE = "orders/keyed";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final Map<Language, ClientScript> TRAFFIC = new EnumMap<>(Language.class);
    private static Relay relay;

    /** All clients publish and consume at once, while their connections break and the node is killed. */
    @BeforeAll
    static void start(Vertx vertx) throws Exception {
        relay = new Relay(vertx, URI.create(node.local().http()).getPort());
        for (Language language : Language.values()) {
            if (language.isInstalled()) {
                TRAFFIC.put(language, script(language, "traffic", PUBLISH_RATE));
            }
        }
        TRAFFIC.values().forEach(script -> script.await("confirmed " + COUNT / 6));
        relay.cutAll();
        TRAFFIC.values().forEach(script -> script.await("confirmed " + COUNT / 3));
        if (!TRAFFIC.isEmpty()) {
            node.killAndRestart();
        }
        TRAFFIC.values().forEach(script -> script.await("confirmed " + COUNT / 2));
        relay.cutAll();
    }

    @ParameterizedTest
    @EnumSource
    void oneUrlIsEnough(Language language, Tenant tenant) throws Exception {
        language.assumeInstalled();
        tenant.createQueue("g/work");
        try (ClientScript script = new ClientScript(language, "url", Map.of("SLUICE_URL", tenant.url()))) {
            assertThat(script.awaitEnd())
                    .hasSize(3)
                    .allMatch(line -> line.startsWith("url: ") && !line.contains("secret"));
        }
        node.awaitHeld(tenant.name(), "g/work", 1);
    }

    @ParameterizedTest
    @CsvSource({"NODE, loops", "PYTHON, loops", "PYTHON, blocking"})
    void loopsAndReceivesSettleEachMessage(Language language, String name, Tenant tenant) throws Exception {
        language.assumeInstalled();
        tenant.createQueue("g/dead");
        tenant.createQueue("g/work", "{\"maxDeliveries\": 1, \"deadLetterQueue\": \"dead\"}");
        tenant.createQueue("g/log", "{\"form\": \"stream\"}");
        tenant.createQueue("g/doomed");
        try (ClientScript script = new ClientScript(language, name, Map.of("SLUICE_URL", tenant.url()))) {
            script.await("subscribed");
            node.local().admin("DELETE", "/v1/tenants/" + tenant.name() + "/groups/g/queues/doomed", "");
            assertThat(script.awaitEnd()).containsExactly("subscribed", "closed");
            assertThat(script.exitCode()).isZero();
        }
        node.awaitEmpty(tenant.name(), "g/work");
        node.awaitEmpty(tenant.name(), "g/dead");
    }

    @ParameterizedTest
    @EnumSource
    void messagesGoStraightToTheirPartitions(Language language, Tenant tenant) throws Exception {
        language.assumeInstalled();
        tenant.createQueue("g/grows");
        tenant.createQueue("g/keys", "{\"partitions\": 7}");
        tenant.createQueue("g/news", "{\"partitions\": 7, \"form\": \"topic\"}");
        tenant.createQueue("g/ids", "{\"partitions\": 7, \"dedupeHeader\": \"id\", \"dedupeScope\": \"key\"}");
        tenant.createQueue(
                "g/customers", "{\"partitions\": 7, \"orderByKey\": true, \"orderBy\": \"header:customer\"}");
        try (ClientScript script = new ClientScript(language, "partitions", Map.of("SLUICE_URL", tenant.url()))) {
            for (int count : List.of(2, 5)) {
                script.await("grow to " + count);
                node.define(tenant.name(), "g/grows", JsonObject.of("partitions", count));
            }
            assertThat(script.awaitEnd()).containsExactly("grow to 2", "grow to 5", "closed");
            assertThat(script.exitCode()).isZero();
        }
    }

    private static ClientScript script(Language language, String name, int publishRate) throws Exception {
        return new ClientScript(language, name, onboard(language, name, publishRate));
    }

    private static Map<String, String> onboard(Language language, String name, int publishRate) throws Exception {
        return onboard(language, name, publishRate, "pace");
    }

    /** Returns what tells a script its tenant. */
    private static Map<String, String> onboard(Language language, String name, int publishRate, String overRate)
            throws Exception {
        String tenant = name + "-" + language.name().toLowerCase(Locale.ROOT);
        JsonObject rate = new JsonObject().put("rate", publishRate).put("burst", BURST);
        JsonObject limits =
                new JsonObject().put("publish.messagesPerSecond", rate).put("overRate", overRate);
        String key = node.onboard(tenant, limits, QUEUE, "orders/created");
        node.define(tenant, QUEUE, new JsonObject().put("orderByKey", true));
        node.define(tenant, "orders/news", new JsonObject().put("form", "topic"));
        return Map.of(
                "SLUICE_URL",
                "http://127.0.0.1:" + relay.port(),
                "SLUICE_TENANT",
                tenant,
                "SLUICE_KEY",
                key,
                "COUNT",
                String.valueOf(COUNT),
                "PYTHONUNBUFFERED",
                "1");
    }

    @AfterAll
    static void stop() {
        TRAFFIC.values().forEach(ClientScript::close);
        relay.close();
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsLostReorderedOrDoubledWithoutItsMark(Language language) throws Exception {
        language.assumeInstalled();
        ClientScript script = TRAFFIC.get(language);
        List<String> lines = script.awaitEnd();
        List<String> events =
                lines.stream().filter(line -> !line.startsWith("got ")).toList();
        assertThat(events).endsWith("closed").contains("throttled publish.messagesPerSecond");
        assertThat(script.exitCode()).isZero();

        Set<Integer> done = new HashSet<>();
        Map<Integer, Integer> lastOfKey = new HashMap<>();
        for (String line : lines) {
            String[] words = line.split(" ");
            if (words[0].equals("got")) {
                int number = Integer.parseInt(words[1]);
                int deliveryCount = Integer.parseInt(words[2]);
                if (done.contains(number)) {
                    assertThat(deliveryCount).as(line).isGreaterThan(1);
                } else {
                    assertThat(number).as(line).isGreaterThan(lastOfKey.getOrDefault(number % 7, -1));
                }
                if (words[3].equals("done") && done.add(number)) {
                    lastOfKey.put(number % 7, number);
                }
            }
        }
        assertThat(done).hasSize(COUNT);
        node.awaitEmpty("traffic-" + language.name().toLowerCase(Locale.ROOT), QUEUE);
    }

    @ParameterizedTest
    @EnumSource
    void refusalsNameTheMistakeAndWhenToComeBack(Language language) throws Exception {
        language.assumeInstalled();
        try (ClientScript script = script(language, "refusals", 20)) {
            assertThat(script.awaitEnd()).containsExactly("closed");
            assertThat(script.exitCode()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPauseEndsAlthoughItsTimerFiresEarly(Language language) throws Exception {
        language.assumeInstalled();
        try (ClientScript script = new ClientScript(language, "timers", onboard(language, "timers", 20, "reject"))) {
            assertThat(script.awaitEnd()).containsExactly("THROTTLED");
            assertThat(script.exitCode()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theExampleOfAWorkerEndsWhenItIsStoppedAndWhenItsKeyIsRevoked(Language language) throws Exception {
        language.assumeInstalled();
        Map<String, String> settings = onboard(language, "worker", PUBLISH_RATE);
        String waiting = "waiting for messages of orders/created";
        try (ClientScript stopped = new ClientScript(language, "../examples/worker", settings);
                ClientScript revoked = new ClientScript(language, "../examples/worker", settings)) {
            stopped.await(waiting);
            revoked.await(waiting);

            stopped.terminate();
            assertThat(stopped.awaitEnd()).containsExactly(waiting);
            assertThat(stopped.exitCode()).isZero();

            node.local().admin("DELETE", "/v1/tenants/" + settings.get("SLUICE_TENANT") + "/keys/app", "");
            assertThat(revoked.awaitEnd()).anyMatch(line -> line.contains("UNAUTHENTICATED"));
            assertThat(revoked.exitCode()).isEqualTo(1);
        }
    }
}
