package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientOptions;
import io.sluice.client.Confirmation;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.Partitions;
import io.sluice.systemtests.ClientScript.Language;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each shard has one replica, so it is away with its node. */
@Timeout(240)
class PartitionAwayIT {
    private static final int COUNT = 30;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(3, "--log-shards", "3", "--log-replicas", "1");

    private final LocalCluster cluster = sluice.cluster();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final List<ClientScript> scripts = new ArrayList<>();

    @AfterEach
    void endScripts() {
        scripts.forEach(ClientScript::close);
    }

    @Test
    void shardThatIsAwayDelaysOnlyItsKeys() throws Exception {
        String key = TestNode.onboard(cluster.node(0), "acme", new JsonObject(), "g/q");
        TestNode.admin(cluster.node(0), "PUT", TestNode.path("acme", "g/q"), "{\"partitions\":" + COUNT + "}");
        cluster.nodes().forEach(node -> TestNode.awaitInForce(node, "acme"));
        List<Integer> nodes = IntStream.range(0, COUNT).mapToObj(this::nodeOf).toList();
        int home = nodes.get(0);
        int other = (home + 1) % 3;
        try (SluiceClient client = SluiceClient.connect(ClientOptions.builder()
                .seeds(cluster.tcp().get((home + 2) % 3))
                .tenant("acme")
                .key(key)
                .connectTimeoutMs(60_000)
                .build())) {
            List<Integer> staying = IntStream.range(0, COUNT)
                    .filter(each -> nodes.get(each) != home && nodes.get(each) != other)
                    .boxed()
                    .toList();
            assertThat(staying).isNotEmpty();
            staying.forEach(each -> read(client, each));

            cluster.kill(other);
            List<CompletableFuture<Confirmation>> forwarded =
                    publish(client.publisher("g", PublisherOptions.DEFAULT.withProducerName("feed")), "forwarded ");
            staying.forEach(each -> forwarded.get(each).join());
            awaitReceived(staying.size());
            assertThat(forwarded.get(nodes.indexOf(other))).isNotDone();
            cluster.start(other);
            forwarded.forEach(CompletableFuture::join);
            Eventually.holds(
                    () -> !cluster.node(other).admin("GET", "/readyz", "").isEmpty(), () -> "the node is not ready");

            cluster.kill(home);
            List<CompletableFuture<Confirmation>> direct = publish(client.publisher("g"), "direct ");
            staying.forEach(each -> direct.get(each).join());
            assertThat(direct.get(0)).isNotDone();
            publishByScripts(cluster.node((home + 2) % 3), key, staying);
            cluster.start(home);
            for (ClientScript script : scripts) {
                assertThat(script.awaitEnd()).hasSize(COUNT + 1).endsWith("closed");
            }
            direct.forEach(CompletableFuture::join);
            IntStream.range(0, COUNT).filter(each -> !staying.contains(each)).forEach(each -> read(client, each));
            awaitReceived((2 + scripts.size()) * COUNT);
        }
    }

    /** Returns once each script has its confirms from these partitions. */
    private void publishByScripts(LocalNode node, String key, List<Integer> staying) throws IOException {
        int http = URI.create(node.http()).getPort();
        String url = "sluice://acme:" + key + "@" + node.tcp() + "?http=" + http;
        for (Language language : Language.values()) {
            if (language.isInstalled()) {
                List<String> keys = keys(language + " ");
                Map<String, String> settings = Map.of("SLUICE_URL", url, "KEYS", String.join(",", keys));
                ClientScript script = new ClientScript(language, "away", settings);
                scripts.add(script);
                staying.forEach(each -> script.await(keys.get(each)));
            }
        }
    }

    /** Siblings take the shards in turn. */
    private int nodeOf(int partition) {
        int first = TestNode.admin(cluster.node(0), "GET", "/v1/tenants/acme/groups/g", "")
                .getInteger("shard");
        String shard = "shard-" + (first + partition) % 3;
        Eventually.holds(() -> !leaderOf(shard).isEmpty(), () -> shard + " has no leader");
        return cluster.index(leaderOf(shard));
    }

    private String leaderOf(String shard) {
        return TestNode.admin(cluster.node(0), "GET", "/v1/cluster", "").getJsonArray("shards").stream()
                .map(JsonObject.class::cast)
                .filter(log -> log.getString("name").equals(shard))
                .findAny()
                .orElseThrow()
                .getString("leader");
    }

    private static List<CompletableFuture<Confirmation>> publish(Publisher publisher, String prefix) {
        return keys(prefix).stream()
                .map(key -> publisher.publish("q", Message.of("x").withKey(key)))
                .toList();
    }

    /** One for each partition. */
    private static List<String> keys(String prefix) {
        return IntStream.range(0, COUNT)
                .mapToObj(partition -> IntStream.range(0, 9_999)
                        .mapToObj(i -> prefix + i)
                        .filter(key -> Partitions.ofKey(key, COUNT) == partition)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    private void read(SluiceClient client, int partition) {
        client.consumer(
                Partitions.address("g", partition) + "/q",
                ConsumerOptions.DEFAULT.withAutoAck(true),
                delivery -> received.add(delivery.key()));
    }

    private void awaitReceived(int count) {
        Eventually.holds(() -> received.size() == count, () -> "only " + received + " arrived");
    }
}
