package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.testkit.Tenant;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code apply --safe} changes the filter or the selector of a subscription that is in use. */
@Timeout(180)
class ChangedMatchesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final ConsumerOptions SUBSCRIPTION =
            ConsumerOptions.DEFAULT.withSubscription("s").withDurable(true);

    @TempDir
    Path dir;

    private Tenant shop;
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();

    @BeforeEach
    void take(Tenant tenant) {
        shop = tenant;
    }

    /** In the flags and in the result, T stands for the tenant's name. */
    private String apply(int exitCode, String options, String flags) throws Exception {
        String text = "tenant: %s\nplan: unlimited\ngroups: [{name: g, queues: [{name: q, %s}]}]";
        Path file = Files.writeString(dir.resolve("t.yaml"), text.formatted(shop.name(), options));
        Cli.Ended ended = new Cli(dir, node.local(), shop.name(), shop.key())
                .call("apply --safe -f " + file + " " + flags.replace(":T/", ":" + shop.name() + "/"));
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isEqualTo(exitCode);
        return (ended.out() + ended.err()).replace(shop.name(), "T");
    }

    private static void publish(SluiceClient client, String... keys) {
        try (Publisher publisher = client.publisher("g")) {
            for (String key : keys) {
                publisher
                        .publish("q", Message.of("m").withKey(key).withHeader("n", key.substring(2)))
                        .join();
            }
        }
    }

    private List<String> ackKeys(int count) throws InterruptedException {
        List<String> keys = new ArrayList<>();
        while (keys.size() < count) {
            Delivery next = deliveries.poll(30, TimeUnit.SECONDS);
            assertThat(next).as("a delivery after %s", keys).isNotNull();
            keys.add(next.key());
            next.ack();
        }
        return keys;
    }

    @ParameterizedTest
    @CsvSource({"topic, 1", "topic, 3", "stream, 2", "state, 1"})
    void aWiderFilterPassesAndANarrowerOneNeedsItsAllowance(String form, int partitions) throws Exception {
        String queue = "form: " + form + ", partitions: " + partitions + ", subscriptions: {s: '%s'}";
        apply(0, queue.formatted("a.*"), "");
        try (SluiceClient client = shop.connect()) {
            ConsumerOptions options = SUBSCRIPTION.withFilter("a.*");
            var first = client.consumer("g/q", options, deliveries::add);
            publish(client, "a.1", "a.2");
            assertThat(apply(0, queue.formatted("*.*"), "")).contains("gets a wider filter or selector");
            publish(client, "b.3", "a.4");
            assertThat(ackKeys(4)).containsExactlyInAnyOrder("a.1", "a.2", "b.3", "a.4");
            first.close();

            client.consumer("g/q", options, deliveries::add);
            assertThat(apply(1, queue.formatted("b.*"), ""))
                    .contains("not provably wider", "--allow subscription:T/g/q/s");
            apply(0, queue.formatted("b.*"), "--allow subscription:T/g/q/s");
            publish(client, "a.5", "b.6");
            assertThat(ackKeys(1)).containsExactly("b.6");
        }
    }

    @Test
    void declaringWidensTheSubscriptionOfAConsumerAndItsBacklogSurvivesARestart() throws Exception {
        apply(0, "form: topic", "");
        try (SluiceClient client = shop.connect()) {
            client.consumer("g/q", SUBSCRIPTION.withWhere("n > 5"), Delivery::ack)
                    .close();
            publish(client, "a.6", "a.4");
            String queue = "form: topic, subscriptions: {s: '#'}, selectors: {s: '%s'}";
            assertThat(apply(1, queue.formatted("n > 6"), "")).contains("--allow subscription:T/g/q/s");
            apply(0, queue.formatted("n > 3 OR n = 1"), "");
            publish(client, "a.1", "a.2", "a.5");
        }
        node.restart();
        try (SluiceClient client = shop.connect()) {
            client.consumer("g/q", SUBSCRIPTION, deliveries::add);
            assertThat(ackKeys(3)).containsExactly("a.6", "a.1", "a.5");
        }
    }

    @Test
    void theCommandLineChangesOnlyTheSelectorsThatItNames() throws Exception {
        Cli cli = new Cli(dir, node.local(), shop.name(), shop.key());
        apply(0, "form: topic", "");
        cli.call("queue put g/new --set form=topic --subscription 'a=#' --subscription 'b=#' --subscription 'c=#'"
                + " --selector 'a=n > 1' --selector 'b=n > 2' --selector 'c=n > 3'");
        assertThat(cli.call("queue put g/new --selector 'a=n > 0' --selector c=")
                        .exitCode())
                .isZero();

        assertThat(cli.call("queue subscriptions g/new --json").out())
                .contains("n > 0", "n > 2")
                .doesNotContain("n > 1", "n > 3");
    }

    @Test
    void narrowingTheSubscriptionOfAStreamCountsItsUnreadMessagesAsALoss() throws Exception {
        String queue = "form: stream, subscriptions: {s: '%s'}";
        apply(0, queue.formatted("#"), "");
        try (SluiceClient client = shop.connect()) {
            publish(client, "a.1", "b.2");
        }
        assertThat(apply(1, queue.formatted("a.*"), ""))
                .contains("skips those of its 2 unread messages", "--allow subscription:T/g/q/s")
                .doesNotContain("--allow queue:");
        apply(0, queue.formatted("a.*"), "--allow subscription:T/g/q/s");
    }

    @ParameterizedTest
    @CsvSource({"topic, stream", "stream, topic", "state, topic", "topic, state"})
    void theQueueTypeAndAFilterChangeOnlyOneAfterTheOther(String from, String to) throws Exception {
        String queue = "form: %s, subscriptions: {s: '%s'}";
        apply(0, queue.formatted(from, "#"), "");
        assertThat(apply(1, queue.formatted(to, "a.*"), "")).contains("make the two changes one after the other");
        apply(0, queue.formatted(from, "a.*"), "");
        apply(0, "form: " + to + ", subscriptions: {s: 'a.*', added: 'b.*'}", "--force --allow queue:T/g/q");
    }

    @ParameterizedTest
    @CsvSource({"topic", "stream"})
    void theSubscriptionOfAFormerWorkQueueKeepsAllMessagesAlsoAfterASecondApply(String form) throws Exception {
        String queue = "form: " + form + ", subscriptions: {default: 'a.*'}";
        apply(0, "form: work", "");
        try (SluiceClient client = shop.connect()) {
            publish(client, "a.1", "b.2");
            assertThat(apply(0, queue, "")).contains("subscription 'default' gets every message");
            publish(client, "b.3");
            apply(0, queue, "");
            publish(client, "b.4");
            client.consumer("g/q", SUBSCRIPTION.withSubscription("default"), deliveries::add);
            assertThat(ackKeys(4)).containsExactly("a.1", "b.2", "b.3", "b.4");
        }
    }

    @Test
    void noPartitionOfAFormerWorkQueueAdmitsADeclaredFilterThatIsNotInEffect() throws Exception {
        apply(0, "form: work, partitions: 3", "");
        apply(0, "form: topic, partitions: 3, subscriptions: {s: 'a.*'}, defaultSubscription: s", "");
        try (SluiceClient client = shop.connect()) {
            publish(client, IntStream.range(0, 20).mapToObj(i -> "b." + i).toArray(String[]::new));
            Receiver declared = client.receiver("g/q").with(new SubscriptionSpec("s", "a.*", true));
            for (int partition = 0; partition < 3; partition++) {
                assertThatThrownBy(() -> declared.receive(1, 0)).hasMessageContaining("has the filter");
            }
            Receiver actual = client.receiver("g/q").with(new SubscriptionSpec("s", "#", true));
            for (int left = 20; left > 0; left--) {
                assertThat(actual.receive(1, 5_000)).hasSize(1);
            }
        }
    }

    @Test
    void addedPartitionsServeTheClientsOfAFormerFilterButNoOthers() throws Exception {
        String queue = "form: topic, partitions: %d, subscriptions: {s: '%s'}";
        String[] keys = IntStream.range(0, 20).mapToObj(i -> "b." + i).toArray(String[]::new);
        ConsumerOptions former = SUBSCRIPTION.withFilter("a.*");
        apply(0, queue.formatted(2, "a.*"), "");
        try (SluiceClient client = shop.connect()) {
            var running = client.consumer("g/q", former, deliveries::add);
            apply(0, queue.formatted(2, "#"), "");
            apply(0, queue.formatted(4, "#"), "");
            publish(client, keys);
            assertThat(ackKeys(keys.length)).containsExactlyInAnyOrder(keys);
            running.close();

            var later = client.consumer("g/q", former, deliveries::add);
            publish(client, keys);
            assertThat(ackKeys(keys.length)).containsExactlyInAnyOrder(keys);
            later.close();

            publish(client, keys);
            assertThatThrownBy(() -> client.consumer("g/q", SUBSCRIPTION.withFilter("c.*"), deliveries::add))
                    .hasMessageContaining("has the filter");
            Receiver wrong = client.receiver("g/q").with(new SubscriptionSpec("s", "c.*", true));
            for (int partition = 0; partition < 4; partition++) {
                assertThatThrownBy(() -> wrong.receive(1, 0)).hasMessageContaining("has the filter");
            }
            Receiver admitted = client.receiver("g/q").with(new SubscriptionSpec("s", "a.*", true));
            for (int left = keys.length; left > 0; left--) {
                assertThat(admitted.receive(1, 5_000)).hasSize(1);
            }
        }
    }
}
