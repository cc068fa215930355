package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./sluice publish} over a rate and in pipes. */
@Timeout(180)
class PublishCommandIT {
    private static final Pattern GOES_ON = Pattern.compile("--skip (\\d+) continues from there");

    @TempDir
    static Path dir;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    private static Cli onboard(String tenant, JsonObject limits) throws Exception {
        return new Cli(dir, node, tenant, node.onboard(tenant, limits, "orders/created", "orders/copy"));
    }

    private static Path lines(int count) throws Exception {
        return Files.write(
                Files.createTempFile(dir, "lines", ""),
                IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList());
    }

    @Test
    void warnsOnceOfAnOptionWithoutEffect() throws Exception {
        Path input = Files.write(
                Files.createTempFile(dir, "urgent", ""), Collections.nCopies(3, "{\"body\":\"a\",\"priority\":9}"));
        Cli cli = onboard("urgent", new JsonObject());
        Cli.Ended ended = cli.run(Cli.command("publish orders/created --json < " + input));

        assertThat(ended.exitCode()).as(ended.err()).isZero();
        assertThat(ended.err()).containsOnlyOnce("'priority in a queue without priorities' has no effect");
    }

    @Test
    void saysWhatHoldsItBackAndGoesOnWhereItWasInterrupted() throws Exception {
        Cli cli = onboard("slow", new JsonObject().put("publish.messagesPerSecond", 50));
        Path input = lines(5_000);
        Process command = cli.start("exec " + Cli.command("publish orders/created < " + lines(100_000)));
        Eventually.holds(
                () -> cli.errors().contains("throttled by publish.messagesPerSecond = 50, "),
                () -> "nothing says what holds it back");
        command.destroy();
        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        Matcher goesOn = GOES_ON.matcher(cli.errors());
        assertThat(goesOn.find()).as(cli.errors()).isTrue();
        assertThat(cli.errors()).doesNotContain("not known");

        node.local().admin("PATCH", "/v1/tenants/slow", "{\"limits\":{\"publish.messagesPerSecond\":\"unlimited\"}}");
        String rest = "publish orders/created --skip " + goesOn.group(1) + " < " + input;
        assertThat(cli.run(Cli.command(rest)).exitCode()).isZero();
        assertThat(cli.run(Cli.command("consume orders/created --count 5000")).out())
                .isEqualTo(
                        IntStream.rangeClosed(1, 5_000).mapToObj(i -> i + "\n").collect(Collectors.joining()));
        node.awaitEmpty("slow", "orders/created");
    }

    /** Into a file it repeats the same cause only every 30 s, and this run ends before that. */
    @Test
    void namesANewLimitAtOnce() throws Exception {
        Cli cli = onboard("raised", new JsonObject().put("publish.messagesPerSecond", 2));
        Process command = cli.start("exec " + Cli.command("publish orders/created < " + lines(150)));
        Eventually.holds(
                () -> cli.errors().contains("throttled by publish.messagesPerSecond = 2, "),
                () -> "nothing says what holds it back");

        node.local().admin("PATCH", "/v1/tenants/raised", "{\"limits\":{\"publish.messagesPerSecond\":25}}");

        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(cli.errors()).contains("throttled by publish.messagesPerSecond = 25, ", "published 150");
    }

    @Test
    void schedulesMessagesThatCommandsListAndDecide() throws Exception {
        String key = node.onboard("later", new JsonObject(), "orders/created");
        Cli cli = new Cli(dir, node, "later", key).withoutAdminToken();
        String id = " --id '50% a/ü'";
        assertThat(cli.call("publish orders/created one --schedule-at 'Mon Jan 31 09:00:00 CET 2033'" + id)
                        .err())
                .contains("scheduled 1, each on disk; the id is 50% a/ü; due at 2033-01-31T08:00:00Z, in ");
        assertEnded(cli.call("publish orders/created two --schedule-after 1h" + id), 1, "cancel it first");
        assertEnded(cli.call("publish orders/created a b --schedule-after 1h" + id), 2, "a single message");
        assertEnded(cli.call("publish orders/none a --schedule-after 1h"), 1, "; the id is ");
        assertEnded(cli.call("publish orders/created a --schedule-at tomorrow"), 2, "with its zone");
        assertThat(cli.call("publish orders/created a b --schedule-after 60M").err())
                .contains("warning: --schedule-after: 60M is read as minutes")
                .containsPattern("scheduled 2, .* (\\w+)-1 to \\1-2; due after 1 h, at about 20");
        assertEnded(cli.call("scheduled list orders/created --count 2"), 0, "there may be more: --after");
        assertThat(cli.call("scheduled list orders/created").out())
                .containsPattern("50% a/ü +2033-01-31T08:00:00Z.* one");
        assertEnded(cli.call("publish orders/created two --replace --schedule-after 1h" + id), 0, "has replaced");
        assertEnded(cli.call("scheduled cancel orders/created" + id), 0, "is cancelled");
        assertEnded(cli.call("scheduled cancel orders/created --id other"), 1, "no scheduled message 'other'");

        try (SluiceClient client = node.connect("later", key)) {
            client.publisher("orders")
                    .defer("created", Message.of("paid"), Deferral.prepared("p", "shop", 1))
                    .join();
        }
        assertThat(cli.call("queue get orders/created").out())
                .containsPattern("scheduled:? +2")
                .containsPattern("prepared:? +1");
        assertThat(cli.call("prepared list orders/created").out()).containsPattern("p +shop .* paid");
        assertEnded(cli.call("prepared commit orders/created --id p"), 0, "is committed");
        assertEnded(cli.call("prepared roll-back orders/created --id p"), 1, "was already committed");
    }

    private static void assertEnded(Cli.Ended ended, int exitCode, String text) {
        assertThat(ended.err()).contains(text);
        assertThat(ended.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void reportsARefusalAtOnce() throws Exception {
        JsonObject limits =
                new JsonObject().put("publish.messagesPerSecond", 50).put("overRate", "reject");
        Cli.Ended ended = onboard("strict", limits).run(Cli.command("publish orders/created < " + lines(1_000)));
        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.err()).contains("was refused: limit 'publish.messagesPerSecond' of tenant 'strict' is 50");
    }

    @Test
    void whatConsumePrintsAsJsonCanBePublishedAgain() throws Exception {
        String key = node.onboard("export", new JsonObject(), "orders/created", "orders/copy");
        Cli cli = new Cli(dir, node, "export", key);
        try (SluiceClient client = node.connect("export", key);
                Publisher publisher = client.publisher("orders")) {
            publisher.publish("created", Message.of(new byte[] {0, -1, 10})).get(30, TimeUnit.SECONDS);
        }
        // A locale that knows ASCII only.
        String export =
                Cli.command("publish orders/created --message-key k1 --header 'a=ä' --ttl-ms 3600000 'Grüße\n✓'")
                        + " && " + Cli.command("consume orders/created --json --count 2");
        Cli.Ended exported = cli.run("export LC_ALL=C; " + export + " | tee " + dir.resolve("export.json") + " | "
                + Cli.command("publish orders/copy --json"));
        assertThat(exported.exitCode()).as(exported.err()).isZero();
        assertThat(exported.err()).contains("consumed 2", "published 2");
        node.awaitEmpty("export", "orders/created");
        String copy =
                cli.run(Cli.command("consume orders/copy --json --count 2")).out();
        assertThat(withoutTimes(copy)).isEqualTo(withoutTimes(Files.readString(dir.resolve("export.json"))));
        assertThat(copy).contains("\"bodyBase64\":\"AP8K\"", "Grüße", "\"a\":\"ä\"", "\"ttlMs\":3600000");
        // Of the tenant that the environment names.
        Cli.Ended queue = cli.call("queue get orders/copy --json");
        assertThat(queue.json().getInteger("depth")).as(queue.err()).isZero();
    }

    private static String withoutTimes(String json) {
        return json.replaceAll("\"timestampMs\":\\d+", "");
    }
}
