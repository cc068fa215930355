import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.local.LocalCluster;
import io.sluice.client.local.LocalNode;
import io.sluice.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs with the client of format 0, for MigrateIT: starts nodes of that release, fills them, and writes what they show
 * into a file. It then prints "filled", and ends the nodes when its input ends.
 *
 * <p>Arguments: data folder, file, number of nodes, number of large messages, and "stop", "kill", or "move" to kill
 * them during a move. The property {@code node.jvmFlags} holds the options of their JVMs.
 */
public final class FillOldNodes {
    private static final long DAY_MS = 86_400_000;
    private static final String TENANT = """
            {"displayName": "Acme", "plan": "gold", "weight": 3, "limits": {"queues": 17},
             "keys": [{"name": "app", "permissions": ["publish:*/*", "consume:*/*"]}],
             "groups": [
               {"name": "orders", "form": "work", "queues": [
                 {"name": "dead"}, {"name": "later", "ttlMs": 864000000},
                 {"name": "small", "maxMessages": 2, "overflow": "drop-oldest"},
                 {"name": "keyed", "orderByKey": true},
                 {"name": "new", "deadLetterQueue": "dead", "maxDeliveries": 5}]},
               {"name": "files", "form": "work", "queues": [{"name": "large"}]}]}""";

    public static void main(String[] args) throws Exception {
        int count = Integer.parseInt(args[2]);
        LocalCluster.Spec spec = LocalCluster.Spec.of(Path.of(args[0]), "256m", count)
                .withJvmFlags(List.of(System.getProperty("node.jvmFlags").split(" ")))
                .withFlags(List.of("--log-tail-cache-bytes", "8MB", "--groups-move-bytes-per-second", "64KB"))
                .withFlags(List.of("--log-segment-bytes", "16MB", "--log-snapshot-log-bytes", "40MB"));
        try (LocalCluster nodes = LocalCluster.start(spec, Duration.ofSeconds(120))) {
            JsonObject seen = fill(nodes, Integer.parseInt(args[3]));
            Files.writeString(Path.of(args[1]), seen.encode());
            if (args[4].equals("move")) {
                beginMove(nodes.node(0));
            }
            System.out.println("filled");
            System.in.read();
            for (int node = 0; node < count; node++) {
                if (args[4].equals("stop")) {
                    nodes.stop(node);
                } else {
                    nodes.kill(node);
                }
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private static JsonObject fill(LocalCluster nodes, int largeCount) throws Exception {
        LocalNode node = nodes.node(nodes.size() - 1);
        node.admin("PUT", "/v1/plans/gold", "{\"limits\": {\"connections\": 50}}");
        node.admin("PUT", "/v1/tenants/idle", "{\"plan\": \"free\"}");
        node.admin("POST", "/v1/tenants/idle/suspend", "");
        String key = new JsonObject(node.admin("PUT", "/v1/tenants/acme", TENANT))
                .getJsonArray("keys")
                .getJsonObject(0)
                .getString("key");
        JsonObject seen = new JsonObject().put("key", key);
        for (String path : List.of("plans", "tenants/acme", "tenants/idle", "tenants/acme/keys", "audit")) {
            seen.put("/v1/" + path, new JsonObject(node.admin("GET", "/v1/" + path, "")));
        }
        SluiceClient client = SluiceClient.connect(ClientOptions.builder()
                .seeds(node.tcp())
                .tenant("acme")
                .key(key)
                .connectTimeoutMs(30_000)
                .build());
        Publisher orders = client.publisher(
                "orders", PublisherOptions.DEFAULT.withProducerName("billing").withCompressAboveBytes(100));
        for (int i = 0; i < 10; i++) {
            publish(orders, "new", Message.of("order " + i).withHeader("n", "" + i));
            publish(orders, "keyed", Message.of("keyed " + i).withKey("k" + i % 2));
            publish(orders, "small", Message.of("small " + i));
        }
        publish(orders, "later", Message.of("tomorrow").withDelayMs(DAY_MS));
        Publisher files = client.publisher("files");
        for (int i = 0; i < largeCount; i++) {
            byte[] body = new byte[200_000];
            new Random(i).nextBytes(body);
            publish(files, "large", Message.of(body));
        }
        if (nodes.size() > 1) {
            // The first replica of each log lacks what follows.
            nodes.kill(0);
        }
        seen.put("lastSequence", publish(orders, "new", Message.of("compressed ".repeat(500))));
        return seen.put("timestamps", consume(client));
    }

    /** Kills the node once the move is pending. At its slow pace, the move would take nine seconds. */
    private static void beginMove(LocalNode node) throws Exception {
        String group = "/v1/tenants/acme/groups/files";
        int other = 1 - new JsonObject(node.admin("GET", group, "")).getInteger("shard");
        String move = new JsonObject().put("shard", other).encode();
        Future<String> answer =
                Executors.newSingleThreadExecutor().submit(() -> node.admin("POST", group + "/move", move));
        while (!node.admin("GET", "/v1/pending", "").contains("files")) {
            if (answer.isDone()) {
                throw new IllegalStateException("the move is not pending: " + answer.get());
            }
            Thread.sleep(20);
        }
        node.kill();
    }

    private static long publish(Publisher publisher, String queue, Message message) throws Exception {
        return publisher.publish(queue, message).get(60, TimeUnit.SECONDS).sequence();
    }

    /** Acks order 0, discards 1, returns 2 for a day, and keeps 3 and 4. Returns the times of these five. */
    private static JsonObject consume(SluiceClient client) throws Exception {
        BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
        client.consumer("orders/new", ConsumerOptions.DEFAULT.withPrefetch(2, 1 << 20), got::add);
        JsonObject timestamps = new JsonObject();
        for (int i = 0; i < 5; i++) {
            Delivery delivery = got.poll(60, TimeUnit.SECONDS);
            timestamps.put(new String(delivery.body()), delivery.timestampMs());
            switch (i) {
                case 0 -> delivery.ack();
                case 1 -> delivery.nack(false, 0);
                case 2 -> delivery.nack(true, DAY_MS);
                default -> {}
            }
        }
        client.consumer("orders/keyed", ConsumerOptions.DEFAULT.withPrefetch(3, 1 << 20), got::add);
        for (int i = 0; i < 3; i++) {
            got.poll(60, TimeUnit.SECONDS).body();
        }
        return timestamps;
    }
}
