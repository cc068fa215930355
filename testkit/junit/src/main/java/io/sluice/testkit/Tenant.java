package io.sluice.testkit;

import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A tenant for tests, without limits, and a key that may publish to and consume from all its queues. */
@SuppressWarnings("deprecation") // JUnit 5 closes only CloseableResource, JUnit 6 wants AutoCloseable.
public final class Tenant implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    /** The test kit uses no JSON library, since it runs on the plain and on the shaded client. */
    private static final Pattern KEY = Pattern.compile("\"key\"\\s*:\\s*\"([^\"]+)\"");

    private final LocalCluster cluster;
    private final String name;
    private final String key;
    private final Queue<SluiceClient> clients = new ConcurrentLinkedQueue<>();
    private String managingKey = "";

    private Tenant(LocalCluster cluster, String name, String key) {
        this.cluster = cluster;
        this.name = name;
        this.key = key;
    }

    /** Makes one by a request to the operator's interface. The caller closes it. */
    public static Tenant make(LocalCluster cluster, String name) throws IOException {
        String tenant = """
                {"plan": "unlimited", "keys": [{"name": "test", "permissions": ["publish:*/*", "consume:*/*"]}]}""";
        return new Tenant(cluster, name, keyIn(cluster.node(0).admin("PUT", "/v1/tenants/" + name, tenant)));
    }

    private static String keyIn(String response) throws IOException {
        Matcher found = KEY.matcher(response);
        if (!found.find()) {
            throw new IOException("the node created no API key, because the tenant already has one of that name: choose"
                    + " another name");
        }
        return found.group(1);
    }

    public String name() {
        return name;
    }

    public String key() {
        return key;
    }

    /** {@code host:port} of each node, for clients of the application under test. */
    public List<String> nodes() {
        return cluster.tcp();
    }

    /** A second key, which may also make and delete queues, as clients of AMQP, MQTT and Kafka do. */
    public synchronized String managingKey() throws IOException {
        if (managingKey.isEmpty()) {
            String wanted = """
                    {"name": "managing", "permissions": ["publish:*/*", "consume:*/*", "manage:*/*"]}""";
            managingKey = keyIn(node().admin("POST", "/v1/tenants/" + name + "/keys", wanted));
        }
        return managingKey;
    }

    /** {@code amqp://TENANT:KEY@host:port} of a running node, with {@link #managingKey}. */
    public String amqpUrl() throws IOException {
        return url("amqp");
    }

    /** {@code mqtt://TENANT:KEY@host:port} of a running node, with {@link #managingKey}. */
    public String mqttUrl() throws IOException {
        return url("mqtt");
    }

    /** A new map with the addresses and the login for Kafka's Java clients, with {@link #managingKey}. */
    public Map<String, Object> kafkaProperties() throws IOException {
        Map<String, Object> all = new HashMap<>();
        all.put(
                "bootstrap.servers",
                cluster.nodes().stream().map(node -> node.address("kafka")).collect(Collectors.joining(",")));
        all.put("security.protocol", "SASL_PLAINTEXT");
        all.put("sasl.mechanism", "PLAIN");
        all.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(name, managingKey()));
        return all;
    }

    private String url(String scheme) throws IOException {
        return scheme + "://" + name + ":" + managingKey() + "@" + node().address(scheme);
    }

    /** Nodes, tenant and key as one URL, for any client. */
    public String url() {
        List<String> httpPorts = cluster.nodes().stream()
                .map(node -> node.http().replaceFirst(".*:", ""))
                .toList();
        return "sluice://" + name + ":" + key + "@" + String.join(",", nodes()) + "?http="
                + String.join(",", httpPorts);
    }

    /** Makes a queue, for example {@code orders/created}, and its group if there is none. */
    public void createQueue(String queue) throws IOException {
        createQueue(queue, "{}");
    }

    /** @param options JSON as in {@code PUT /v1/tenants/{tenant}/groups/{group}/queues/{queue}} */
    public void createQueue(String queue, String options) throws IOException {
        String[] path = queue.split("/", 2);
        if (path.length < 2) {
            throw new IllegalArgumentException("a queue is named group/queue, for example orders/" + queue);
        }
        String object = options.strip();
        if (!object.startsWith("{") || !object.endsWith("}")) {
            throw new IllegalArgumentException("options: must be a JSON object, are " + options);
        }
        String fields = object.substring(1, object.length() - 1);
        String group = "{\"queues\": [{%s\"name\": \"%s\"}]}"
                .formatted(fields.isBlank() ? "" : fields + ", ", path[1].replaceAll("[\"\\\\]", "\\\\$0"));
        node().admin("PUT", "/v1/tenants/" + name + "/groups/" + path[0], group);
    }

    /** A test may have killed the others. */
    private LocalNode node() {
        return cluster.nodes().stream()
                .filter(LocalNode::alive)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no node runs any more"));
    }

    /** A client with this tenant's key that is closed after the test. */
    public SluiceClient connect() {
        SluiceClient client = SluiceClient.connect(options().build());
        clients.add(client);
        return client;
    }

    /** Nodes, tenant and key, for a client with further options. */
    public ClientOptions.Builder options() {
        ClientOptions.Builder options = ClientOptions.builder()
                .seeds(nodes().toArray(String[]::new))
                .tenant(name)
                .key(key);
        // Build machines stall, and there is no other node to try.
        return nodes().size() == 1 ? options.connectTimeoutMs(30_000) : options;
    }

    /** Closes the clients; JUnit calls it. */
    @Override
    public void close() {
        clients.forEach(SluiceClient::close);
    }
}
