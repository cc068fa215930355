package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.local.JvmOptions;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.protocol.OriginSection;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A program that was compiled against the release of format 0: with that release's jars, and with today's. */
@Timeout(180)
class Format0ProgramsIT {
    private static final Path SOURCE = Path.of("src/test/resources/format0/Format0Program.java");
    private static final String SAID = "> ";

    /** A program loads the client's classes between opening its socket and logging in. */
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--format0-port", "0", "--gateway-connect-timeout-ms=60s");

    private static final TestNode node = new TestNode(sluice);

    @TempDir
    static Path folder;

    private static String oldJars;

    @BeforeAll
    @Timeout(900)
    static void compile() throws Exception {
        oldJars = OldRelease.ofFormat(0).clientClassPath();
        OldRelease.compile(SOURCE, oldJars, "", folder);
    }

    @Test
    void publishesWithinItsCreditAndSettlesWhatItConsumes() throws Exception {
        String key = onboard("traffic");
        node.define("traffic", "g/q", JsonObject.of("deadLetterQueue", "dead"));

        assertThat(run(oldJars, "traffic", port(node), "traffic", key))
                .containsExactly(
                        "10000 of 0 bytes",
                        "10000 of 1000 bytes",
                        "k {h=v} compressed false equal true",
                        "k {h=v} compressed true equal true",
                        "late waited true",
                        "late delivery 2",
                        "dead late");
        node.awaitEmpty("traffic", "g/q");
        node.awaitEmpty("traffic", "g/dead");
    }

    @Test
    void isPacedByItsTenantsRate() throws Exception {
        JsonObject rate = JsonObject.of("publish.messagesPerSecond", JsonObject.of("rate", 1, "burst", 1));
        String key = node.onboard("paced", rate, "g/q");

        assertThat(run(oldJars, "throttled", port(node), "paced", key)).containsExactly("publish.messagesPerSecond");
        node.awaitHeld("paced", "g/q", 4);
    }

    @Test
    void resumesAtTheAddressThatTheNodeAnnounced() throws Exception {
        assertThat(run(oldJars, "resume", port(node), "resume", onboard("resume")))
                .containsExactly("before 1, after 2");
        node.awaitEmpty("resume", "g/q");
    }

    @Test
    void getsAMessageWithoutWhatItsFormatCannotExpress() throws Exception {
        String key = onboardWithMessage("origin");

        assertThat(run(oldJars, "take", port(node), "origin", key, "g/q")).containsExactly("k {h=v} body");
        node.awaitEmpty("origin", "g/q");
    }

    @Test
    void speaksOverAWebSocket() throws Exception {
        assertThat(run(oldJars, "webSocket", node.local().ws() + "/format0", "ws", onboardWithMessage("ws")))
                .containsExactly("[" + port(node) + "]", "SUBSCRIBED", "k");
    }

    @Test
    void isToldOfItsPortAtTheNormalOne() throws Exception {
        assertThat(run(oldJars, "wrongPort", node.local().tcp(), "wrong", onboard("wrong")))
                .singleElement()
                .asString()
                .contains("a client of format 0 needs the port that format0.port opens");
        assertThat(TestNode.held(node.queue("wrong", "g/q"))).isZero();
    }

    @Test
    void runsWithTodaysJarsAndItsOldSettings() throws Exception {
        String flags = "--gateway-max-in-flight-bytes-per-tenant 8MB --gateway-max-connections 20000";
        Path data = folder.resolve("data");

        assertThat(run(System.getProperty("java.class.path"), "deprecated", data.toString(), "old", "", flags))
                .containsExactly(
                        "[1, 2, DROP_OLDEST, 3, dead, 4, true, 5, 6]", "8", "10", "through the old names", "true");
        assertThat(folder.resolve("data.log")).content().contains("gateway.maxInFlightBytesPerTenant", "has no effect");
    }

    private static String port(TestNode of) {
        return new JsonObject(of.local().readyLine().substring("ready ".length())).getString("format0");
    }

    private static String onboard(String tenant) throws IOException {
        return node.onboard(tenant, new JsonObject(), "g/q", "g/dead");
    }

    /** The message has an origin section, as one that came through SQS. */
    private static String onboardWithMessage(String tenant) throws Exception {
        String key = onboard(tenant);
        OriginSection origin = new OriginSection(OriginSection.SQS, new byte[] {1, 2, 3});
        try (SluiceClient client = node.connect(tenant, key)) {
            Message message = Message.of("body").withKey("k").withHeader("h", "v");
            client.publisher("g").publish("q", message.withOrigin(origin)).get();
        }
        return key;
    }

    /** What the program said. */
    private static List<String> run(String jars, String... arguments) throws Exception {
        String classPath = folder + File.pathSeparator + jars;
        List<String> words = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-cp", classPath, "Format0Program"));
        // Only with today's jars can the verifier find something that the compiler did not.
        if (jars.equals(oldJars)) {
            words.addAll(0, JvmOptions.forNodes(1));
        }
        // A node that the program starts shares the classes of the other nodes.
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("sluice.node."))
                .forEach(name -> words.add(0, "-D" + name + "=" + System.getProperty(name)));
        words.addAll(List.of(arguments));
        return java(words).stream()
                .filter(line -> line.startsWith(SAID))
                .map(line -> line.substring(SAID.length()))
                .toList();
    }

    private static List<String> java(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(arguments);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        Path output = Files.createTempFile(folder, "java", ".out");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean succeeded = process.waitFor(170, TimeUnit.SECONDS) && process.exitValue() == 0;
            assertThat(succeeded).as(Files.readString(output)).isTrue();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
