package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.ClientState;
import io.sluice.client.Confirmation;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@InCluster
@ExtendWith(SharedNodes.class)
@Timeout(180)
class FollowLeaderIT {
    private final ConcurrentLinkedQueue<String> received = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<ClientState> states = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Confirmation>> outcomes = new ArrayList<>();

    @Test
    void busyClientsMoveToTheLeaderAndNothingIsRepeated(Account tenant) throws Exception {
        Eventually.gets(() -> tenant.admin("PUT", "/groups/g", "{\"queues\":[{\"name\":\"q\"}]}"));
        int first = tenant.cluster().index(leader(tenant));
        try (SluiceClient producing = connect(tenant, "producing", first + 1);
                SluiceClient consuming = connect(tenant, "consuming", first + 2)) {
            Eventually.gets(() -> consuming.consumer("g/q", ConsumerOptions.DEFAULT, delivery -> {
                received.add(new String(delivery.body(), StandardCharsets.UTF_8));
                delivery.ack();
            }));
            Publisher publisher = Eventually.gets(() -> producing.publisher("g"));

            Eventually.gets(() -> {
                publish(publisher);
                String leader = leader(tenant);
                return nodes(tenant).equals(Map.of("producing", leader, "consuming", leader));
            });
            publish(publisher);

            outcomes.forEach(CompletableFuture::join);
            Eventually.gets(() -> received.size() >= outcomes.size());
            assertThat(received)
                    .containsExactlyElementsOf(IntStream.range(0, outcomes.size())
                            .mapToObj(String::valueOf)
                            .toList());
            assertThat(states).containsExactly(ClientState.CONNECTED, ClientState.CONNECTED);
        }
    }

    private void publish(Publisher publisher) {
        for (int i = 0; i < 200; i++) {
            outcomes.add(publisher.publish("q", Message.of(String.valueOf(outcomes.size()))));
        }
    }

    private SluiceClient connect(Account tenant, String name, int firstNode) {
        List<String> seeds = new ArrayList<>(tenant.cluster().tcp());
        Collections.rotate(seeds, -firstNode);
        ClientListener listener = new ClientListener() {
            @Override
            public void onStateChange(ClientState state) {
                states.add(state);
            }
        };
        return SluiceClient.connect(ClientOptions.builder()
                .seeds(seeds.toArray(String[]::new))
                .tenant(tenant.name())
                .key(tenant.key())
                .name(name)
                .connectTimeoutMs(60_000)
                .listener(listener)
                .build());
    }

    private static String leader(Account tenant) {
        return Eventually.gets(() -> {
            String shard = "shard-" + tenant.admin("GET", "/groups/g", "").getInteger("shard");
            return new JsonObject(tenant.node().admin("GET", "/v1/cluster", ""))
                    .getJsonArray("shards").stream()
                            .map(JsonObject.class::cast)
                            .filter(log -> log.getString("name").equals(shard))
                            .map(log -> log.getString("leader"))
                            .filter(node -> !node.isEmpty())
                            .findAny()
                            .orElse(null);
        });
    }

    /** A client that is moving may be listed twice. */
    private static Map<String, String> nodes(Account tenant) throws Exception {
        return tenant.admin("GET", "/connections", "").getJsonArray("connections").stream()
                .map(JsonObject.class::cast)
                .collect(Collectors.toMap(
                        each -> each.getString("client"), each -> each.getString("node"), (one, other) -> ""));
    }
}
