package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that never log in, more of them than the node may open files, beside a tenant that must not notice. */
@Timeout(180)
class StrangersIT {
    private static final String QUEUE = "orders/created";
    private static final int OPEN_FILES = 1_500;
    private static final int STRANGERS = 2_300;

    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1, StrangersIT::withFewFiles);

    private static final TestNode node = new TestNode(sluice);
    private static Neighbour neighbour;
    private static String key;
    private final List<AutoCloseable> sockets = new ArrayList<>();

    private static LocalCluster.Spec withFewFiles(LocalCluster.Spec spec) {
        List<String> prefix = List.of("sh", "-c", "ulimit -n " + OPEN_FILES + " && exec \"$0\" \"$@\"");
        return spec.withPlaces(List.of(new LocalCluster.Place("127.0.0.1", prefix)));
    }

    @BeforeAll
    static void start() throws Exception {
        neighbour = new Neighbour(node, "neighbour");
        key = node.onboard("honest", new JsonObject(), QUEUE);
    }

    @AfterAll
    static void theNeighbourNoticedNothing() throws Exception {
        try {
            neighbour.assertNoticedNothing();
            assertThat(Files.readString(node.local().logFile()))
                    .contains("chosen by the limit of " + OPEN_FILES + " open files")
                    .doesNotContain("Too many open files");
        } finally {
            neighbour.close();
        }
    }

    @AfterEach
    void leave() throws Exception {
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
        neighbour.awaitProgress();
    }

    private void login() throws IOException {
        try (RawClient client = new RawClient(node.local().tcp()).send(RawClient.connect("honest", key))) {
            assertThat(client.read().get(0)).isInstanceOf(Connected.class);
        }
    }

    private Socket http() throws IOException {
        String[] address = node.local().http().replaceFirst("^.*//", "").split(":");
        Socket socket = new Socket(address[0], Integer.parseInt(address[1]));
        sockets.add(socket);
        return socket;
    }

    @Test
    void silentHttpConnectionsLeaveFilesForTheLogAndRoomForOthers() throws Exception {
        for (int i = 0; i < STRANGERS; i++) {
            http();
        }
        login();
        assertThat(node.queue("honest", QUEUE).getLong("depth")).isZero();
        // More than two segments.
        try (SluiceClient client = node.connect("honest", key);
                Publisher publisher = client.publisher("orders")) {
            List<CompletableFuture<?>> confirmed = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                confirmed.add(publisher.publish("created", Message.of(new byte[100_000])));
            }
            CompletableFuture.allOf(confirmed.toArray(CompletableFuture[]::new)).get(90, TimeUnit.SECONDS);
        }
    }

    @Test
    void halfFramesOfStrangersAreNotKept() throws Exception {
        byte[] half = new byte[2 << 20];
        ByteBuffer.wrap(half).putInt(4 << 20).put((byte) 1);
        for (int i = 0; i < 300; i++) {
            RawClient client = new RawClient(node.local().tcp());
            sockets.add(client);
            trySend(client, half);
        }
        login();
    }

    private static void trySend(RawClient client, byte[] bytes) {
        try {
            client.send(bytes);
        } catch (IOException closedMeanwhile) {
            assertThat(closedMeanwhile).hasMessageMatching("(?i).*(broken pipe|reset|closed|abort).*");
        }
    }

    @Test
    void guessedKeysDelayNoRightOneFromTheSameAddress() throws Exception {
        for (int i = 0; i < 500; i++) {
            sockets.add(guess("guess-" + i));
        }
        login();
        // As long as the storm lasts, a wrong key is closed without an answer.
        Eventually.holds(this::wrongKeyIsAnswered, () -> "no wrong key was answered after the storm");
    }

    private RawClient guess(String wrongKey) throws IOException {
        return new RawClient(node.local().tcp()).send(RawClient.connect("honest", wrongKey));
    }

    private boolean wrongKeyIsAnswered() throws IOException {
        try (RawClient client = guess("typo")) {
            return client.read().stream()
                    .anyMatch(frame -> frame instanceof Failure failure && failure.code() == ErrorCode.UNAUTHENTICATED);
        }
    }
}
