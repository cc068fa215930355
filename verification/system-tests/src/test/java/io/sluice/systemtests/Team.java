package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A tenant that shares streams through the admin API, with an API key of its own. */
record Team(LocalCluster cluster, String name, String key) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** A response of the admin API. */
    record Response(int status, JsonObject body) {
        JsonObject ok() {
            assertThat(status).as(body.encode()).isBetween(200, 202);
            return body;
        }

        void refused(int expected, String... texts) {
            assertThat(status).as(body.encode()).isEqualTo(expected);
            assertThat(body.getString("detail")).contains(texts);
        }
    }

    /** Creates a tenant on the plan {@code standard}, whose name begins with the prefix. */
    static Team create(LocalCluster cluster, String prefix) {
        return named(cluster, prefix + COUNT.incrementAndGet());
    }

    static Team named(LocalCluster cluster, String name) {
        Team keyless = new Team(cluster, name, "");
        keyless.asOperator("PUT", "", "{'plan':'standard'}");
        return keyless.withKey("all", "publish:*/*", "consume:*/*", "manage:*/*", "manage:keys");
    }

    Team withKey(String keyName, String... permissions) {
        JsonObject wanted = JsonObject.of("name", keyName, "permissions", JsonArray.of((Object[]) permissions));
        return new Team(
                cluster, name, asOperator("POST", "/keys", wanted.encode()).getString("key"));
    }

    LocalNode node() {
        return cluster.nodes().stream().filter(LocalNode::alive).findFirst().orElseThrow();
    }

    /** In a body, single quotes stand for double quotes. */
    JsonObject asOperator(String method, String path, String body) {
        return TestNode.admin(node(), method, "/v1/tenants/" + name + path, body.replace('\'', '"'));
    }

    /** Sends a request for a path below the tenant's, and repeats it while the status is 503. */
    Response call(String method, String path, String body) {
        String login = Base64.getEncoder().encodeToString((name + ":" + key).getBytes(StandardCharsets.UTF_8));
        return Eventually.answered(() -> {
            HttpRequest request = HttpRequest.newBuilder(URI.create(node().http() + "/v1/tenants/" + name + path))
                    .header("Authorization", "Basic " + login)
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                    .build();
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 503) {
                throw new IOException(path + ": 503 " + response.body());
            }
            return new Response(response.statusCode(), new JsonObject(response.body()));
        });
    }

    static String path(String queue) {
        return "/groups/" + queue.replace("/", "/queues/");
    }

    /** Creates or changes a queue, and its group. */
    Team define(String queue, String options) {
        asOperator("PUT", "/groups/" + queue.split("/", 2)[0], "{}");
        asOperator("PUT", path(queue) + "?force=true", "{" + options + "}");
        TestNode.awaitInForce(node(), name);
        return this;
    }

    Response offer(String stream, Team reader, String terms) {
        return call("PUT", "/offers/" + stream + "/" + reader.name, "{" + terms + "}");
    }

    Response accept(Team owner, String stream, String into) {
        return call("PUT", "/links/" + owner.name + "/" + stream, "{'into':'" + into + "'}");
    }

    /** Returns the tenant's oldest link. */
    JsonObject link() {
        return call("GET", "/links", "").ok().getJsonArray("links").getJsonObject(0);
    }

    /** Waits until the oldest link has these fields, and returns it. */
    JsonObject awaitLink(String fields) {
        JsonObject wanted = new JsonObject(("{" + fields + "}").replace('\'', '"'));
        return Eventually.succeeds(() -> {
            JsonObject link = link();
            assertThat(link.getMap()).containsAllEntriesOf(wanted.getMap());
            return link;
        });
    }

    SluiceClient connect() {
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(cluster.tcp().toArray(String[]::new))
                .tenant(name)
                .key(key)
                .connectTimeoutMs(30_000)
                .build());
    }

    /** Publishes messages whose key and body are these texts. */
    void publish(String queue, String... texts) {
        publish(
                queue,
                Stream.of(texts).map(text -> Message.of(text).withKey(text)).toList());
    }

    void publish(String queue, List<Message> messages) {
        String[] address = queue.split("/", 2);
        try (SluiceClient client = connect();
                Publisher publisher = client.publisher(address[0])) {
            messages.stream()
                    .map(each -> publisher.publish(address[1], each))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Waits until the link has no lag, and then consumes the work queue, which must have exactly so many messages. */
    List<String> drain(String queue, int count) throws InterruptedException {
        try (SluiceClient client = connect();
                Inbox inbox = Inbox.of(client, queue)) {
            List<String> bodies = inbox.take(count);
            awaitLink("'state':'running','lag':0");
            Eventually.holds(
                    () -> TestNode.held(call("GET", path(queue), "").ok()) == 0, () -> "more than " + bodies + " came");
            return bodies;
        }
    }
}
