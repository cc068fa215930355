package io.sluice.protocols;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.benchmark.drivers.SqsSdk;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.sqs.SqsClient;

/** A tenant without limits, a key that may publish, consume and manage everywhere, and their nodes. */
public final class Account implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    private final LocalCluster cluster;
    private final String name;
    private final String key;
    private final List<SluiceClient> clients = new CopyOnWriteArrayList<>();

    public Account(LocalCluster cluster, String name) throws IOException {
        this.cluster = cluster;
        this.name = name;
        restore();
        Eventually.gets(() -> admin("PUT", "", "{\"plan\":\"unlimited\"}"));
        this.key = Eventually.gets(this::firstKey);
    }

    /** An election may have lost the answer to an earlier attempt, and with it the secret. */
    private String firstKey() throws IOException {
        if (admin("GET", "/keys", "").encode().contains("\"test\"")) {
            admin("DELETE", "/keys/test", "");
        }
        return newKey("test", "publish:*/*", "consume:*/*", "manage:*/*");
    }

    public String name() {
        return name;
    }

    public String key() {
        return key;
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /** The first one that runs. */
    public LocalNode node() {
        return cluster.nodes().stream().filter(LocalNode::alive).findFirst().orElseThrow();
    }

    /** Of {@link #node}. @param scheme such as {@code amqp} or {@code kafka}; on the one node also with an {@code s} */
    public int port(String scheme) {
        return URI.create(url(scheme)).getPort();
    }

    public int port(String scheme, int node) {
        return URI.create(url(scheme, cluster.node(node))).getPort();
    }

    /** For WebSockets. */
    public int httpPort() {
        return URI.create(node().http()).getPort();
    }

    /** {@code SCHEME://TENANT:KEY@host:port} of {@link #node}. */
    public String url(String scheme) {
        return url(scheme, node());
    }

    private String url(String scheme, LocalNode node) {
        return scheme + "://" + name + ":" + key + "@" + node.address(scheme);
    }

    /** A request of the operator. @param path below the tenant's, for example {@code /groups/amqp} */
    public JsonObject admin(String method, String path, String body) throws IOException {
        return new JsonObject(node().admin(method, "/v1/tenants/" + name + path, body));
    }

    /** Returns the tenant's events about settings without effect. */
    public List<Object> ignoredSettings() throws IOException {
        return admin("GET", "/events?kind=setting-ignored", "").getJsonArray("events").stream()
                .toList();
    }

    /** Returns its secret when all running nodes know it. */
    public String newKey(String keyName, String... permissions) throws IOException {
        String body = JsonObject.of("name", keyName, "permissions", List.of(permissions))
                .encode();
        String secret = admin("POST", "/keys", body).getString("key");
        for (LocalNode node : cluster.nodes()) {
            Eventually.gets(() -> !node.alive()
                    || node.admin("GET", "/v1/tenants/" + name + "/keys", "").contains('"' + keyName + '"'));
        }
        return secret;
    }

    /** A client of Sluice's own protocol, which is closed after the test. */
    public SluiceClient connect() {
        SluiceClient client = SluiceClient.connect(ClientOptions.builder()
                .seeds(cluster.tcp().toArray(String[]::new))
                .tenant(name)
                .key(key)
                .connectTimeoutMs(60_000)
                .build());
        clients.add(client);
        return client;
    }

    /** A client of SQS with a new key for the queues of a group. The caller closes it. */
    public SqsClient sqs(String group, int port) throws IOException {
        return sqs(newSigningKey("sdk", group, "publish:*/*", "consume:*/*"), port);
    }

    static SqsClient sqs(AwsBasicCredentials credentials, int port) {
        URI endpoint = URI.create("http://" + HOST + ":" + port);
        return SqsSdk.builder(new SqsCredentials(endpoint, credentials.accessKeyId(), credentials.secretAccessKey()))
                .build();
    }

    AwsBasicCredentials newSigningKey(String keyName, String group, String... permissions) throws IOException {
        JsonObject wanted =
                JsonObject.of("name", keyName, "permissions", List.of(permissions), "signing", Map.of("group", group));
        JsonObject made = admin("POST", "/keys", wanted.encode());
        return AwsBasicCredentials.create(
                made.getJsonObject("signing").getString("accessKeyId"), made.getString("key"));
    }

    /** The index of the running node that leads a group's shard; waits for an election. */
    public int leaderOf(String group) {
        return Eventually.gets(() -> {
            String shard = "shard-" + admin("GET", "/groups/" + group, "").getInteger("shard");
            return new JsonObject(node().admin("GET", "/v1/cluster", ""))
                    .getJsonArray("shards").stream()
                            .map(JsonObject.class::cast)
                            .filter(log -> log.getString("name").equals(shard)
                                    && !log.getString("leader").isEmpty())
                            .map(log -> cluster.index(log.getString("leader")))
                            .filter(index -> cluster.node(index).alive())
                            .findFirst()
                            .orElse(null);
        });
    }

    /** Returns the index of the killed node. */
    public int killLeaderOf(String group) {
        int leader = leaderOf(group);
        kill(leader);
        return leader;
    }

    public void kill(int node) {
        cluster.kill(node);
    }

    /** Starts the killed nodes again, on their ports, and waits until all are ready. */
    public void restore() throws IOException {
        for (int i = 0; i < cluster.size(); i++) {
            if (!cluster.node(i).alive()) {
                cluster.start(i);
            }
        }
        cluster.nodes().forEach(node -> Eventually.gets(() -> node.admin("GET", "/readyz", "")));
    }

    @Override
    public void close() {
        clients.forEach(SluiceClient::close);
    }
}
