package io.sluice.connect;

import static io.sluice.connect.Rig.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** A tenant with the default plan at one site, with the queue group {@code shop}. */
record MirrorSite(LocalCluster cluster, String tenant, Path directory) {
    static final String SECRET = "Zq3v8Kd1mWx5Rb7Tn2Yc9Lf4Hs6Gp0Ja";

    /** It has the state queue {@code positions}, and the API key {@code all}, whose secret differs between sites. */
    static MirrorSite create(LocalCluster cluster, String tenant, Path directory) throws IOException {
        MirrorSite site = new MirrorSite(cluster, tenant, directory);
        String definition = """
                {"keys": [{"name": "all", "secret": "%s", "permissions": ["publish:*/*", "consume:*/*", "manage:*/*"]}],
                 "groups": [{"name": "shop", "queues": [{"name": "positions", "form": "state"}]}]}""";
        site.admin("PUT", "", definition.formatted(site.key()));
        return site;
    }

    String key() {
        return SECRET + tcpPort();
    }

    int tcpPort() {
        return Integer.parseInt(cluster.node(0).tcp().replaceFirst(".*:", ""));
    }

    String url() {
        return url(tcpPort());
    }

    String url(int tcpPort) {
        return "sluice://" + tenant + ":" + key() + "@127.0.0.1:" + tcpPort + "?http="
                + cluster.node(0).http().replaceFirst(".*:", "");
    }

    JsonNode admin(String method, String path, String body) throws IOException {
        return new ObjectMapper().readTree(cluster.node(0).admin(method, "/v1/tenants/" + tenant + path, body));
    }

    JsonNode queue(String name) throws IOException {
        return admin("GET", "/groups/shop/queues/" + name, "");
    }

    /** @param options each as {@code , "name": value} */
    void stream(String name, String options) throws IOException {
        admin("PUT", "/groups/shop/queues/" + name + "?force=true", "{\"form\": \"stream\"" + options + "}");
    }

    /** Runs {@code ./sluice} as this site's operator, for this tenant. Returns what it printed. */
    String sluice(String... words) throws IOException {
        Map<String, String> environment = Map.of(
                "SLUICE_SERVER", cluster.node(0).http(),
                "SLUICE_ADMIN_TOKEN", cluster.node(0).adminToken(),
                "SLUICE_CONTEXTS", directory.resolve("contexts.json").toString());
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] own = Stream.of(words)
                .map(word -> word.equals("acme") ? tenant : word)
                .toArray(String[]::new);
        assertThat(io.sluice.cli.Main.execute(environment, out, out, own))
                .as("%s: %s", List.of(own), text)
                .isZero();
        return text.toString();
    }

    void backUp() throws IOException {
        sluice("tenant", "export", tenant, "--file", directory.resolve(tenant).toString());
    }

    void restore() throws IOException {
        sluice("tenant", "delete", tenant, "--yes", "--purge");
        sluice("tenant", "import", "--file", directory.resolve(tenant).toString());
    }

    /** Publishes singly. The key of each message is the first letter of its body. */
    void publish(String queue, String... bodies) {
        publish(
                queue,
                Stream.of(bodies)
                        .map(body -> Message.of(body).withKey(body.substring(0, 1)))
                        .toList());
    }

    void publish(String queue, List<Message> messages) {
        try (SluiceClient client = SluiceClient.connect(url());
                Publisher publisher = client.publisher("shop")) {
            messages.forEach(message -> publisher.publish(queue, message).join());
        }
    }

    /** Waits until the stream has so many messages, and returns them. It must have no more. */
    List<Delivery> read(String queue, int count) throws Exception {
        eventually(() -> assertThat(admin("GET", "/queues", "").path("queues"))
                .anyMatch(each -> each.path("queue").asText().equals("shop/" + queue)
                        && each.path("depth").asInt() == count));
        Queue<Delivery> seen = new ConcurrentLinkedQueue<>();
        try (SluiceClient client = SluiceClient.connect(url())) {
            client.consumer(
                    "shop/" + queue,
                    ConsumerOptions.DEFAULT.withAutoAck(true).withStart(StartPosition.EARLIEST),
                    seen::add);
            eventually(() -> assertThat(seen.size()).isEqualTo(count));
        }
        return List.copyOf(seen);
    }

    /** For a stream that is still being written, whose depth is not known. */
    void awaitBodyWith(String queue, String text) throws Exception {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        try (SluiceClient client = SluiceClient.connect(url())) {
            client.consumer(
                    "shop/" + queue,
                    ConsumerOptions.DEFAULT.withAutoAck(true).withStart(StartPosition.EARLIEST),
                    each -> seen.add(Rig.body(each)));
            eventually(() -> assertThat(seen).anyMatch(body -> body.contains(text)));
        }
    }

    void awaitBodies(String queue, String... bodies) throws Exception {
        assertThat(read(queue, bodies.length)).map(Rig::body).containsExactly(bodies);
    }

    Map<String, Object> kafka(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(more);
        all.put("bootstrap.servers", cluster.node(0).address("kafka"));
        all.put("security.protocol", "SASL_PLAINTEXT");
        all.put("sasl.mechanism", "PLAIN");
        all.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " username=\"%s/shop\" password=\"%s\";".formatted(tenant, key()));
        return all;
    }

    /** Returns the file of a mirror from another site to this one. */
    String mirrorFile(String sourceUrl, String settings) {
        return "url: '%s'\nconnectors:\n  m: {type: mirror, source: {url: '%s'}, group: shop, pollMs: 100, %s}\n"
                .formatted(url(), sourceUrl, settings);
    }

    ConnectorSet mirror(MirrorSite source, String settings) {
        return ConnectorSet.parse(mirrorFile(source.url(), settings), Map.of()).start();
    }
}
