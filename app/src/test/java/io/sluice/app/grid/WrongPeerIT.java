package io.sluice.app.grid;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.FreePorts;
import io.sluice.metrics.MicrometerMeters;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.net.NetServer;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The event bus and the grid without TLS, when the address of a node belongs to another one. */
final class WrongPeerIT {
    private static final String HOST = SecuredMember.HOST;

    private final MicrometerMeters meters = new MicrometerMeters(0, 0);
    private final List<Vertx> nodes = new ArrayList<>();
    private final List<Object> strayed = new CopyOnWriteArrayList<>();
    private List<Integer> ports;

    @BeforeEach
    void choosePorts() throws Exception {
        ports = FreePorts.choose(8);
    }

    @AfterEach
    void leave() throws Exception {
        for (Vertx node : nodes) {
            end(node);
        }
        meters.close();
    }

    private static void end(Vertx node) throws Exception {
        Grid.of(node).getLifecycleService().terminate();
        node.close().otherwiseEmpty().await(60, SECONDS);
    }

    /** @param known how many nodes its configuration names */
    private Vertx join(int index, int known, String cluster, String secret) throws Exception {
        var config = SecuredMember.config(index, ports.subList(0, 2 * known), "--cluster-name=" + cluster);
        Vertx node = Grids.join(config, null, secret, meters).await(60, SECONDS);
        nodes.add(node);
        return node;
    }

    private static Object ask(Vertx from, String node) throws Exception {
        DeliveryOptions briefly = new DeliveryOptions().setSendTimeout(3_000);
        return from.eventBus()
                .request("asked@" + node, "who", briefly)
                .await(60, SECONDS)
                .body();
    }

    private static void assertIsNotReached(Vertx from, String node) {
        Eventually.passes(() -> assertThatThrownBy(() ->
                        from.eventBus().sender("asked@" + node).write("who").await(60, SECONDS))
                .hasMessageContaining("node " + node + " is not at its address"));
    }

    private boolean hasRefused(String port) {
        return meters.scrape().lines().anyMatch(line -> line.matches(".*_refused.*\"" + port + "\".* [1-9].*"));
    }

    @Test
    void busLeavesAnotherNodeAndItselfAndFindsTheCalledOne() throws Exception {
        Vertx first = join(0, 3, "sluice", "ours");
        Vertx second = join(1, 3, "sluice", "ours");
        for (int wrong : List.of(0, 1)) {
            nodes.get(wrong).eventBus().consumer("asked@n4", message -> strayed.add(message.body()));
            Grid.directory(first).learn("n4", HOST, SecuredMember.busPort(ports, wrong));
            assertIsNotReached(first, "n4");
        }

        join(3, 4, "sluice", "ours").eventBus().consumer("asked@n4", message -> message.reply("n4"));

        Eventually.passes(() -> assertThat(ask(first, "n4")).isEqualTo("n4"));
        assertThat(ask(second, "n4")).isEqualTo("n4");
        assertThat(strayed).isEmpty();
        assertThat(hasRefused("bus")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"sluice, theirs", "other, ours"})
    void nodeOfAnotherClusterGetsNothingAndItsAddressCanPassToOurs(String cluster, String secret) throws Exception {
        Vertx stranger = join(1, 3, cluster, secret);
        stranger.eventBus().consumer("asked@n2", message -> strayed.add(message.body()));
        Vertx first = join(0, 3, "sluice", "ours");

        assertIsNotReached(first, "n2");
        assertThat(GridBuckets.members(Grid.of(first))).isOne();
        assertThat(hasRefused("grid")).isTrue();
        assertThat(strayed).isEmpty();

        nodes.remove(stranger);
        end(stranger);
        join(1, 3, "sluice", "ours").eventBus().consumer("asked@n2", message -> message.reply("n2"));

        Eventually.passes(() -> assertThat(ask(first, "n2")).isEqualTo("n2"));
        Eventually.holds(() -> GridBuckets.members(Grid.of(first)) == 2);
    }

    @Test
    void earlierReleaseIsServedUntilItsPingNamesAnotherNode() throws Exception {
        join(0, 3, "sluice", "ours");
        try (Socket caller = new Socket(HOST, SecuredMember.busPort(ports, 0))) {
            caller.setSoTimeout(4_000);
            caller.getOutputStream().write(ping("n1"));
            assertThat(caller.getInputStream().read()).isOne();

            caller.getOutputStream().write(ping("n2"));
            assertThat(caller.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static byte[] ping(String calledNode) {
        Buffer ping = Buffer.buffer().appendInt(0).appendBytes(new byte[] {2, 1, 0});
        List.of("__vertx_ping", "", calledNode)
                .forEach(text -> ping.appendInt(text.length()).appendString(text));
        return ping.appendInt(4).setInt(0, ping.length() - 4).getBytes();
    }

    @Test
    void earlierReleaseGetsMessagesAfterItsPong() throws Exception {
        Vertx first = join(0, 3, "sluice", "ours");
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        NetServer earlier = first.createNetServer()
                .connectHandler(socket -> socket.handler(bytes -> {
                    if (bytes.toString().contains("sluice.greeting")) {
                        socket.write(Buffer.buffer(new byte[] {1}));
                    } else if (bytes.toString().contains("for the earlier release")) {
                        arrived.complete(null);
                    }
                }));
        earlier.listen(SecuredMember.busPort(ports, 1), HOST).await(60, SECONDS);

        first.eventBus().send("asked@n2", "for the earlier release");

        arrived.get(60, SECONDS);
    }
}
