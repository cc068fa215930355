package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./sluice consume} in real pipes: it acks what its reader has taken, and nothing else. */
@Timeout(180)
@EnabledOnOs(value = OS.LINUX, disabledReason = "readers of a pipe are found in /proc")
class ConsumeCommandIT {
    private static final String QUEUE = "orders/created";

    /** What a pipe holds; less when the kernel is short of memory for pipes. */
    private static final int FULL_PIPE_BYTES = 4_096;

    @TempDir
    static Path dir;

    /** Far fewer than the command asks for, so that small messages fill the window before they fill a pipe. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--gateway-max-prefetch-count", "2000");

    private static final TestNode node = new TestNode(sluice);

    private String tenant = "";
    private String key = "";
    private Process command;

    @BeforeEach
    void onboard(TestInfo test) throws Exception {
        tenant = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
        tenant = tenant.substring(0, Math.min(64, tenant.length()));
        key = node.onboard(tenant, new JsonObject(), QUEUE);
    }

    @AfterEach
    void end() {
        if (command != null) {
            command.descendants().forEach(ProcessHandle::destroyForcibly);
            command.destroyForcibly();
        }
    }

    private void publish(int count) throws Exception {
        try (SluiceClient client = node.connect(tenant, key);
                Publisher publisher = client.publisher("orders")) {
            for (int i = 1; i <= count; i++) {
                var unused = publisher.publish("created", Message.of("m" + i));
            }
            assertThat(publisher.awaitOutcomes(60_000)).isTrue();
        }
    }

    /** {@code ./sluice consume} as a shell runs it. */
    private static String consume(String... options) {
        return Cli.command("consume " + QUEUE + " " + String.join(" ", options));
    }

    private void run(String shellLine) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", shellLine)
                .redirectError(dir.resolve(tenant + ".errors").toFile());
        builder.environment().put("SLUICE_TCP", node.local().tcp());
        builder.environment().put("SLUICE_TENANT", tenant);
        builder.environment().put("SLUICE_KEY", key);
        command = builder.start();
    }

    private String errors() throws IOException {
        return Files.readString(dir.resolve(tenant + ".errors"));
    }

    private List<String> linesUntilItEnds() throws Exception {
        List<String> lines;
        try (BufferedReader out = command.inputReader(StandardCharsets.UTF_8)) {
            lines = out.lines().toList();
        }
        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return lines;
    }

    private void awaitAllBack(long count) {
        Eventually.holds(
                () -> {
                    JsonObject queue = node.queue(tenant, QUEUE);
                    return queue.getLong("ready") == count && queue.getLong("unacked") == 0;
                },
                () -> count + " messages are not back in the queue");
    }

    @Test
    void acksNothingWhenHeadHasEnoughOfManyMessages() throws Exception {
        publish(20_000);
        run(consume() + "| head -3");
        assertThat(linesUntilItEnds()).containsExactly("m1", "m2", "m3");
        assertThat(command.exitValue()).isZero();
        assertThat(errors()).contains("--count 3");
        awaitAllBack(20_000);
    }

    @Test
    void endsWhenHeadHasEnoughAndNoFurtherMessageComes() throws Exception {
        publish(5);
        run(consume() + "| head -3");
        assertThat(linesUntilItEnds()).containsExactly("m1", "m2", "m3");
        awaitAllBack(5);
    }

    @Test
    void takesExactlyAsManyAsItIsToldTo() throws Exception {
        publish(5);
        run(consume("--count 3") + "| cat");
        assertThat(linesUntilItEnds()).containsExactly("m1", "m2", "m3");
        awaitAllBack(2);
    }

    @Test
    void returnsAMessageThatCannotBeDecompressedAsFailedAndGoesOn() throws Exception {
        Message damaged = Message.of("").withCompressedBody("no LZ4".getBytes(StandardCharsets.UTF_8), 100);
        try (SluiceClient client = node.connect(tenant, key);
                Publisher publisher = client.publisher("orders")) {
            publisher.publish("created", damaged).get(60, TimeUnit.SECONDS);
        }
        publish(2);
        run(consume("--count 2") + " > /dev/null");
        assertThat(linesUntilItEnds()).isEmpty();
        assertThat(command.exitValue()).isEqualTo(1);
        assertThat(errors()).contains("was nacked (delivery 1)");
        awaitAllBack(1);
    }

    @Test
    void drainsAQueueOfSmallMessagesIntoAReaderThatKeepsReading() throws Exception {
        publish(9_000);
        run(consume("--idle-ms 7000") + "| cat");
        assertThat(linesUntilItEnds()).hasSize(9_000).endsWith("m9000");
        awaitAllBack(0);
    }

    @Test
    void givesBackWhatAReaderThatStoppedReadingHasNotTakenWhenItIsTerminated() throws Exception {
        publish(5_000);
        run("exec " + consume());
        InputStream unread = command.getInputStream();
        Eventually.holds(() -> unread.available() >= FULL_PIPE_BYTES, () -> "the pipe stays empty");
        Eventually.holds(() -> node.queue(tenant, QUEUE).getLong("unacked") > 0, () -> "nothing is checked out");
        command.destroy();
        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        awaitAllBack(5_000);
    }

    @Test
    void keepsWhatStandsInAFileWhenItIsTerminated() throws Exception {
        publish(10);
        Path file = dir.resolve("messages.txt");
        run("exec " + consume() + "> " + file);
        Eventually.holds(() -> Files.exists(file) && Files.readAllLines(file).size() == 10, () -> "the file is short");
        command.destroy();
        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        awaitAllBack(0);
    }

    private void runInTerminal(String shellLine) throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "needs script (Debian: bsdutils)");
        Path file = Files.writeString(dir.resolve(tenant + ".sh"), shellLine);
        // A build in the background ignores Ctrl-C, and its children would inherit that.
        run("exec env --default-signal=INT script -qec 'sh " + file + "' /dev/null");
    }

    @Test
    void givesBackWhatStandsInAPipeOnCtrlC() throws Exception {
        publish(10);
        runInTerminal(consume() + "| cat");
        BufferedReader out = command.inputReader(StandardCharsets.UTF_8);
        while (!String.valueOf(out.readLine()).startsWith("m10")) {
            assertThat(command.isAlive()).isTrue();
        }
        command.getOutputStream().write(3);
        command.getOutputStream().flush();
        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        awaitAllBack(10);
    }

    @Test
    void acksEachMessageThatATerminalShows() throws Exception {
        publish(4);
        runInTerminal("exec " + consume());
        awaitAllBack(0);
        assertThat(command.isAlive()).isTrue();
    }
}
