package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The admin API and the command line find what a client of RabbitMQ has made. */
class ClientNamesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--amqp-port", "0");

    @TempDir
    static Path dir;

    private static Connection connect(Tenant shop) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(shop.amqpUrl());
        return factory.newConnection();
    }

    private static JsonObject admin(Tenant shop, String method, String path, String body) throws Exception {
        return new JsonObject(sluice.cluster().node(0).admin(method, "/v1/tenants/" + shop.name() + path, body));
    }

    private static String run(Tenant shop, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, sluice.cluster().node(0), shop.name(), shop.key())
                .call(words.replace("TENANT", shop.name()));
        return ended.out() + ended.err();
    }

    private static JsonObject messages(Tenant shop, String queue, String query) throws Exception {
        URI address = URI.create(sluice.cluster().node(0).http() + "/v1/tenants/" + shop.name() + "/groups/amqp/queues/"
                + MappedNames.queue(queue) + "/messages?" + query);
        String login =
                Base64.getEncoder().encodeToString((shop.name() + ":" + shop.key()).getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(address)
                .header("Authorization", "Basic " + login)
                .build();
        return new JsonObject(HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body());
    }

    @Test
    void commandsTakeAndShowTheNamesThatClientsGave(Tenant shop) throws Exception {
        try (Connection connection = connect(shop)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("celery@host", true, false, false, null);
            channel.queueDeclare("a/b@host", true, false, true, null);
            assertThat(run(shop, "queue list TENANT --find @HOST"))
                    .contains("amqp/celery@host", "amqp/a/b@host", "work,local");
            assertThat(run(shop, "queue list TENANT --defined"))
                    .contains("celery@")
                    .doesNotContain("local");
            assertThat(run(shop, "queue put TENANT amqp/celery@host --set maxMessages=7"))
                    .contains("maxMessages: 7");
            assertThat(run(shop, "queue put TENANT amqp/celery@typo")).contains("no queue");
            assertThat(run(shop, "queue get TENANT amqp/a/b@host")).contains("local: true");
            assertThat(sluice.cluster().node(0).admin("GET", "/v1/queues?find=" + shop.name() + "/amqp/a/b@", ""))
                    .contains("a/b@host");
            run(shop, "publish amqp/a/b@host hello");
            assertThat(run(shop, "queue peek amqp/a/b@host")).contains("hello");
            run(shop, "local-queue delete TENANT amqp/a/b@host");
            assertThat(run(shop, "queue get TENANT amqp/a/b@host")).contains("no queue");
        }
    }

    @Test
    void pagesHaveEachDefinedAndLocalQueueOnce(Tenant shop) throws Exception {
        try (Connection connection = connect(shop)) {
            Channel channel = connection.createChannel();
            List<String> made = new ArrayList<>();
            for (int i = 100; i < 210; i++) {
                made.add("amqp/"
                        + channel.queueDeclare("q" + i, true, false, i % 40 != 0, null)
                                .getQueue());
            }
            List<String> listed = new ArrayList<>();
            String after = "a/a";
            while (after != null) {
                JsonObject page = admin(shop, "GET", "/queues?local=true&limit=21&after=" + after, "");
                page.getJsonArray("queues").forEach(row -> listed.add(((JsonObject) row).getString("queue")));
                after = page.getString("next");
            }
            assertThat(listed).isEqualTo(made);
            assertThat(admin(shop, "GET", "/queues?find=q209", "").getJsonArray("queues"))
                    .hasSize(1);
            assertThat(admin(shop, "GET", "/queues", "").getJsonArray("queues")).hasSize(3);
        }
    }

    @Test
    void aSearchReadsWholeBodiesOfALocalQueueAtTheTenantsCost(Tenant shop) throws Exception {
        admin(shop, "PATCH", "", "{\"limits\":{\"deliver.bytesPerSecond\":100}}");
        try (Connection connection = connect(shop)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("a@b", true, false, true, null);
            channel.confirmSelect();
            channel.basicPublish("", "a@b", null, ("x".repeat(100_000) + "needle").getBytes(StandardCharsets.UTF_8));
            channel.basicPublish("", "a@b", null, new byte[1]);
            channel.waitForConfirmsOrDie(60_000);
            String exclusive = channel.queueDeclare().getQueue();
            assertThat(messages(shop, exclusive, "text=a").getInteger("status")).isEqualTo(403);
            assertThatThrownBy(() -> admin(shop, "GET", "/groups/amqp/queues/" + exclusive + "/messages?text=a", ""))
                    .hasMessageContaining("operators cannot search");
            JsonObject step = messages(shop, "a@b", "text=Needle");
            assertThat(step.getJsonArray("messages")).hasSize(1);
            assertThat(step.getInteger("examined")).isEqualTo(2);
            assertThat(step.getLong("waitMs")).isPositive();
            assertThat(messages(shop, "a@b", "text=Needle").getInteger("status"))
                    .isEqualTo(429);
        }
    }

    @Test
    void namesAndSearchedTextsMayLookLikeJsonOrEscapes(Tenant shop) throws Exception {
        List<String> texts = List.of("19.99", "-1", "\"id\":7", "50%", "a\\b", "{}");
        shop.createQueue("amqp/1.10");
        try (var client = shop.connect()) {
            client.publisher("amqp")
                    .publish("1.10", Message.of(String.join(" ", texts)))
                    .join();
        }

        for (String text : texts) {
            JsonObject step = messages(shop, "1.10", "text=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
            assertThat(step.getJsonArray("messages")).as(step.encode()).hasSize(1);
        }
    }

    @Test
    void aProbeFollowsAlternatesAndDelays(Tenant shop) throws Exception {
        try (Connection connection = connect(shop)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("first", "topic", true, false, Map.of("alternate-exchange", "later"));
            channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            channel.queueBind(
                    channel.queueDeclare("a@b", true, false, false, null).getQueue(), "first", "a.*");
            channel.queueBind(
                    channel.queueDeclare("c@d", true, false, true, null).getQueue(), "later", "");
            assertThat(route(shop, "'first','key':'a.1'")).contains("'queues':['a@b']");
            assertThat(route(shop, "'first','key':'b'")).contains("'queues':['c@d']");
            assertThat(route(shop, "'','key':'c@d'")).contains("'queues':['c@d']");
            assertThat(route(shop, "'first','headers':{'x-delay':'5'}")).contains("'queues':[],'delayedBy':['later']");
            assertThat(route(shop, "'none'")).contains("no exchange");
            assertThat(channel.messageCount("a@b")).isZero();
        }
    }

    private static String route(Tenant shop, String rest) throws Exception {
        return admin(shop, "POST", "/groups/amqp/route", ("{'exchange':" + rest + "}").replace('\'', '"'))
                .encode()
                .replace('"', '\'');
    }
}
