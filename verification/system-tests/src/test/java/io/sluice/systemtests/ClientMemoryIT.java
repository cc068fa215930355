package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tenants that want far more memory than a small node has, beside one that must not notice. */
@Timeout(180)
class ClientMemoryIT {
    private static final String QUEUE = "orders/created";
    private static final int FRAME_BYTES = 4 << 20;
    private static final int CONNECTIONS = 150;
    private static final int LARGE_MESSAGES = 130;
    private static final int LARGE_BYTES = 3 << 20;

    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static Neighbour neighbour;
    private static String key;
    private static int newcomers;

    private final List<RawClient> clients = new ArrayList<>();
    private final AtomicLong sentBytes = new AtomicLong();

    @BeforeAll
    static void start() throws Exception {
        neighbour = new Neighbour(node, "neighbour");
        key = node.onboard("hostile", new JsonObject(), QUEUE);
        fillQueue();
        neighbour.awaitProgress();
    }

    /** More than the node has memory for. */
    private static void fillQueue() throws Exception {
        try (SluiceClient client = node.connect("hostile", key);
                Publisher publisher = client.publisher("orders")) {
            List<CompletableFuture<?>> confirmed = new ArrayList<>();
            for (int i = 0; i < LARGE_MESSAGES; i++) {
                confirmed.add(publisher.publish("created", Message.of(new byte[LARGE_BYTES])));
            }
            CompletableFuture.allOf(confirmed.toArray(CompletableFuture[]::new)).get(120, TimeUnit.SECONDS);
        }
    }

    @AfterAll
    static void theNeighbourNoticedNothing() throws Exception {
        try {
            neighbour.assertNoticedNothing();
        } finally {
            neighbour.close();
        }
    }

    @AfterEach
    void closingGivesEverythingBack() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        awaitCheckedOut(0);
        try (SluiceClient client = node.connect("hostile", key)) {
            CountDownLatch delivered = new CountDownLatch(1);
            client.consumer(QUEUE, ConsumerOptions.DEFAULT, delivery -> delivered.countDown());
            assertThat(delivered.await(60, TimeUnit.SECONDS)).isTrue();
        }
        awaitCheckedOut(0);
    }

    private RawClient login() throws IOException {
        RawClient client = new RawClient(node.local().tcp()).send(RawClient.connect("hostile", key));
        assertThat(client.read().get(0)).isInstanceOf(Connected.class);
        clients.add(client);
        return client;
    }

    private void assertThatOthersLogIn() throws Exception {
        new Neighbour(node, "newcomer" + ++newcomers).close();
        neighbour.awaitProgress();
    }

    /** Until the node takes nothing more of it. */
    private void awaitThatNothingMoreIsTaken() {
        for (long before = -1; before != sentBytes.get(); ) {
            before = sentBytes.get();
            neighbour.awaitProgress();
        }
    }

    @Test
    void halfFramesOfATenantTakeOnlyItsShare() throws Exception {
        byte[] piece = new byte[64 << 10];
        for (int i = 0; i < CONNECTIONS; i++) {
            RawClient client = login();
            ByteBuffer head = ByteBuffer.allocate(5).putInt(FRAME_BYTES - 4).put((byte) FrameType.PUBLISH.number());
            client.send(head.array());
            Thread sending = new Thread(() -> send(client, piece, FRAME_BYTES - 2 * piece.length));
            sending.setDaemon(true);
            sending.start();
        }
        awaitThatNothingMoreIsTaken();
        assertThatOthersLogIn();
    }

    @Test
    void oneConnectionThatDoesNotReadItsManyConsumersHoldsOnlyItsTenantsShare() throws Exception {
        RawClient sleeper = login();
        for (int request = 1; request <= LARGE_MESSAGES; request++) {
            sleeper.send(new Subscribe(request, 1, 0, QUEUE));
        }
        awaitCheckedOut(LARGE_MESSAGES);
        assertThatOthersLogIn();
    }

    @Test
    void manyConnectionsThatDoNotReadKeepNobodyOut() throws Exception {
        for (int i = 0; i < LARGE_MESSAGES; i++) {
            login().send(new Subscribe(1, 1, 0, QUEUE));
        }
        awaitCheckedOut(LARGE_MESSAGES);
        assertThatOthersLogIn();
    }

    private void awaitCheckedOut(long count) {
        Eventually.holds(
                () -> node.queue("hostile", QUEUE).getLong("unacked") == count,
                () -> "not " + count + " messages are checked out");
    }

    private void send(RawClient client, byte[] piece, int bytes) {
        try {
            for (int sent = 0; sent < bytes; sent += piece.length) {
                client.send(piece);
                sentBytes.addAndGet(piece.length);
            }
        } catch (IOException closed) {
            // By the test, at its end.
        }
    }
}
