package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Sleep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a mirror reports what its copy lacks. These tests run as part of {@link MirrorIT}, on its nodes. */
abstract class MirrorLossCases {
    static final String ORDERS = "streams: orders";
    private static final AtomicInteger TENANTS = new AtomicInteger();

    private final SluiceExtension firstNodes;
    private final SluiceExtension secondNodes;

    @TempDir
    Path directory;

    MirrorSite first;
    MirrorSite second;

    MirrorLossCases(SluiceExtension firstNodes, SluiceExtension secondNodes) {
        this.firstNodes = firstNodes;
        this.secondNodes = secondNodes;
    }

    @BeforeEach
    void createTenants() throws Exception {
        String tenant = "t" + TENANTS.incrementAndGet();
        first = MirrorSite.create(firstNodes.cluster(), tenant, directory);
        second = MirrorSite.create(secondNodes.cluster(), tenant, directory);
        first.stream("orders", "");
    }

    /** Waits for the stream to stop, and returns the setting that it asks for. */
    static String awaitStop(ConnectorSet mirror, String cause) throws Exception {
        ConnectorStatus status = mirror.statuses().get(0);
        eventually(() -> assertThat(status.summary()).contains("m: failing", "is stopped: ", cause));
        return status.summary().replaceFirst(".*`(accept: .*?)`.*", ", $1");
    }

    static String stop(MirrorSite source, MirrorSite target, String settings, String cause) throws Exception {
        try (ConnectorSet mirror = target.mirror(source, settings)) {
            return awaitStop(mirror, cause);
        }
    }

    void copy(String settings, String... expected) throws Exception {
        try (ConnectorSet unused = second.mirror(first, settings)) {
            second.awaitBodies("orders", expected);
        }
    }

    static String metrics(ConnectorSet mirror) {
        return new StatusPages(mirror.statuses()).metrics();
    }

    /** Returns what {@code --compare} prints. It must succeed exactly if that ends with "caught up". */
    String compare(String settings) throws Exception {
        List<String> lines = new ArrayList<>();
        ConnectorSet mirror = ConnectorSet.parse(second.mirrorFile(first.url(), settings), Map.of());
        boolean isEqual = Comparisons.of(List.of(mirror), lines::add).allAreEqual();
        String printed = String.join("\n", lines);
        assertThat(isEqual).as(printed).isEqualTo(printed.endsWith("caught up"));
        return printed;
    }

    private void purge() throws Exception {
        first.admin("POST", "/groups/shop/queues/orders/purge", "");
    }

    @Test
    void stopsAtEachLossUntilThatLossIsAccepted() throws Exception {
        first.stream("orders", ", \"maxMessages\": 2");
        second.stream("orders", "");
        first.stream("other", "");
        first.publish("orders", "a");
        copy(ORDERS, "a");
        first.publish("orders", "b", "c", "d");
        String accept;
        try (ConnectorSet mirror = second.mirror(first, "streams: '*'")) {
            accept = awaitStop(mirror, "passed the mirror: partition 0 lost the offsets 2 to 2");
            eventually(() -> assertThat(metrics(mirror))
                    .contains(
                            "stopped{connector=\"m\",stream=\"shop/orders\"} 1",
                            "lag_messages{connector=\"m\",stream=\"shop/orders\"} 3"));
            first.publish("other", "x");
            second.awaitBodies("other", "x");
        }
        try (ConnectorSet mirror = second.mirror(first, ORDERS + accept)) {
            second.awaitBodies("orders", "a", "c", "d");
            // While it runs, and without a later message that would show the gap.
            first.stream("orders", ", \"paused\": true");
            first.publish("orders", "e");
            first.admin("POST", "/groups/shop/queues/orders/purge", "");
            assertThat(awaitStop(mirror, "lost the offsets 5 to 5")).isNotEqualTo(accept);
        }
    }

    @Test
    void stopsIfTheSourceWasRestoredAndHasGrownAgainOrWasRecreated() throws Exception {
        first.publish("orders", "a");
        first.backUp();
        first.publish("orders", "b", "c");
        copy(ORDERS, "a", "b", "c");
        first.restore();
        // Even with the same content at the position.
        first.publish("orders", "x", "c", "y");
        String accept = stop(first, second, ORDERS, "the source was restored or recreated");
        try (ConnectorSet mirror = second.mirror(first, ORDERS + accept)) {
            second.awaitBodies("orders", "a", "b", "c", "x", "c", "y");
            first.sluice("queue", "delete", "acme", "shop/orders", "--yes");
            first.stream("orders", "");
            first.publish("orders", "new");
            awaitStop(mirror, "the source was restored or recreated");
            second.sluice("queue", "delete", "acme", "shop/orders", "--yes");
            second.awaitBodies("orders", "new");
        }
    }

    @Test
    void beginsAndResumesOnABusyStreamThatIsFull() throws Exception {
        first.stream("orders", ", \"maxMessages\": 3000");
        second.stream("orders", "");
        whileBusy(3_000, () -> copyMore(ORDERS));
        first.stream("orders", ", \"maxMessages\": 1");
        first.publish("orders", "x", "y");
        first.stream("orders", ", \"maxMessages\": 3000");
        whileBusy(3_000, () -> copyMore(ORDERS + stop(first, second, ORDERS, "has passed the mirror")));
        List<Long> offsets = second
                .read("orders", second.queue("orders").path("depth").asInt())
                .stream()
                .map(copy -> Long.parseLong(copy.headers().get("sluice-source-offset")))
                .toList();
        assertThat(IntStream.range(1, offsets.size()).filter(n -> offsets.get(n) != offsets.get(n - 1) + 1))
                .as("only the accepted gap")
                .hasSize(1);
    }

    /** Copies until the mirror has messages that were published after its start. */
    private Object copyMore(String settings) throws Exception {
        try (ConnectorSet mirror = second.mirror(first, settings)) {
            ConnectorStatus status = mirror.statuses().get(0);
            eventually(() -> assertThat(status.messageCount() > 3_000 || status.failureCount() > 0)
                    .isTrue());
            return assertThat(status.failureCount()).as(status.summary()).isZero();
        }
    }

    /** Publishes so many messages at once, and then about 500 a second while the action runs. */
    private void whileBusy(int count, Callable<?> action) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        try (SluiceClient client = SluiceClient.connect(first.url());
                Publisher publisher = client.publisher("shop")) {
            IntStream.range(0, count)
                    .mapToObj(n -> publisher.publish("orders", Message.of("m")))
                    .toList()
                    .forEach(CompletableFuture::join);
            FutureTask<Object> producer = new FutureTask<>(() -> {
                while (!done.get()) {
                    var unused = publisher.publish("orders", Message.of("m"));
                    Sleep.ms(2, "the pace of the load");
                }
                return publisher.publish("orders", Message.of("m")).join();
            });
            new Thread(producer).start();
            try {
                action.call();
            } finally {
                done.set(true);
                producer.get();
            }
        }
    }

    @Test
    void stopsIfItsBacklogIsRemovedBeforeItsFirstMessageIsCopied() throws Exception {
        first.publish("orders", "x".repeat(2_000), "b");
        second.sluice("limits", "set", "acme", "messageBytes=1000");
        stop(first, second, ORDERS, "is too large");
        purge();

        stop(first, second, ORDERS, "has passed the mirror");
    }

    @Test
    void namesEachPartitionThatConsentCovers() throws Exception {
        first.stream("orders", ", \"partitions\": 7");
        try (ConnectorSet mirror = second.mirror(first, ORDERS)) {
            awaitStatus(mirror, "m: active");
        }
        try (SluiceClient client = SluiceClient.connect(first.url())) {
            for (int partition = 0; partition < 7; partition++) {
                client.transaction()
                        .publish("shop~" + partition + "/orders", Message.of("lost"))
                        .commit()
                        .join();
            }
        }
        purge();
        String cause = "partition 4 lost the offsets 1 to 1, and more (7 partitions and 7 offsets in all)";
        assertThat(compare(ORDERS)).contains(cause);
        try (ConnectorSet mirror = second.mirror(first, ORDERS + stop(first, second, ORDERS, cause))) {
            awaitStatus(mirror, "m: active");
            assertThat(mirror.statuses().get(0).summary()).contains("continues, although", cause);
            assertThat(compare(ORDERS)).endsWith("caught up");
        }
    }

    @Test
    void comparesPatternsWithoutAMatchAndIdleStreamsAfterConsent() throws Exception {
        assertThat(compare("streams: 'typo*'")).contains("no stream at the source matches");
        second.sluice("limits", "set", "acme", "messageBytes=1000");
        first.publish("orders", "a");
        first.backUp();
        first.publish("orders", "l".repeat(2_000));
        String skip = stop(first, second, ORDERS, "is too large");
        assertThat(compare(ORDERS)).contains("does not end with the source's offset 2");
        try (ConnectorSet unused = second.mirror(first, ORDERS + skip)) {
            eventually(() -> assertThat(compare(ORDERS)).endsWith("caught up"));
        }
        first.restore();
        assertThat(compare(ORDERS)).contains("was restored");
        try (ConnectorSet unused = second.mirror(first, ORDERS + stop(first, second, ORDERS, "was restored"))) {
            eventually(() -> assertThat(compare(ORDERS)).endsWith("caught up"));
        }
        second.publish("orders", "own");
        assertThat(compare(ORDERS)).contains("has received 2 messages, but the position counts 1");
    }

    @Test
    void keepsItsLagAndItsStreamsThroughAReconnect() throws Exception {
        first.stream("gone", "");
        try (BreakableLink link = new BreakableLink(first.tcpPort());
                ConnectorSet mirror = ConnectorSet.parse(
                                second.mirrorFile(first.url(link.port()), "streams: '*'"), Map.of())
                        .start()) {
            ConnectorStatus status = mirror.statuses().get(0);
            awaitStatus(mirror, "m: active");
            link.setBroken(true);
            awaitStatus(mirror, "m: waiting");
            long brokenMs = System.currentTimeMillis();
            first.sluice("queue", "delete", "acme", "shop/gone", "--yes");
            first.publish("orders", "lost");
            purge();
            link.setBroken(false);
            awaitStop(mirror, "has passed the mirror");
            assertThat(status.behindSinceMs()).isBetween(1L, brokenMs);
            eventually(() -> assertThat(status.summary()).contains("shop/gone was deleted at the source"));
        }
        second.stream("orders", ", \"maxAgeMs\": 900000");
        String settings = "streams: '*'" + stop(first, second, ORDERS, "has passed the mirror");
        try (ConnectorSet mirror = second.mirror(first, settings)) {
            eventually(() -> assertThat(mirror.statuses().get(0).summary())
                    .contains("shop/gone exists only at the target", "than its source: raise maxAgeMs"));
        }
    }

    @Test
    void keepsItsLagWhileItCannotListTheStreams() throws Exception {
        try (ConnectorSet mirror = ConnectorSet.parse(
                        second.mirrorFile(first.url(), ORDERS)
                                .replace("group: shop", "group: missing, targetGroup: shop"),
                        Map.of())
                .start()) {
            awaitStatus(mirror, "has no queue group missing");
            assertThat(mirror.statuses().get(0).behindSinceMs()).isPositive();
        }
    }
}
