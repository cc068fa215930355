package io.sluice.testsupport.transcripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class RecordedPeerTest {
    private static final String SCRIPT = "verification/tests/src/Script.java";
    private static final String STEPS = "verification/tests/src/Steps.java";
    private static final String LAUNCHER = "verification/benchmark/peers/start.sh";
    private static final String POM = "verification/benchmark/peers/other.xml";

    @TempDir
    Path root;

    private String client = "client-1.jar";
    private boolean alwaysLive;
    private List<String> brokerLines = List.of("one", "two");
    private int startCount;

    @BeforeEach
    void createCheckout() throws IOException {
        write(SCRIPT, "class Script { Steps steps; String start = \"../benchmark/peers/start.sh\"; }");
        write(
                STEPS,
                "class Steps { char quote = '\"'; String url = \"a://b c\"; String text = \"\"\"\n\" /*x*/\"\"\"; }");
        write(LAUNCHER, "start 1");
        pin("1.0");
        install();
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private void edit(String file, String from, String to) throws IOException {
        String text = Files.readString(root.resolve(file));
        assertThat(text).contains(from);
        write(file, text.replace(from, to));
    }

    private void pin(String version) throws IOException {
        write(POM, "<dependency><groupId>g</groupId><artifactId>a</artifactId><version>" + version + "</version>");
    }

    private void install() throws IOException {
        write("target/other/installed", Files.readString(root.resolve(POM)));
    }

    private static Transcript transcript(List<String> lines) {
        Transcript transcript = new Transcript();
        transcript.add("script", lines);
        return transcript;
    }

    private RecordedPeer peer() throws IOException {
        return RecordedPeer.of(
                root.resolve("verification/tests"), "other", client, List.of(root.resolve(SCRIPT)), alwaysLive);
    }

    private Transcript startBroker() {
        startCount++;
        return transcript(brokerLines);
    }

    private Recording recording(Long... seeds) throws Exception {
        return peer().recording("other", List.of(seeds), this::startBroker);
    }

    private void assertStartsOnce(Long... seeds) throws Exception {
        startCount = 0;
        recording(seeds);
        recording(seeds);
        assertThat(startCount).isEqualTo(1);
    }

    @Test
    void startsTheBrokerOnceForEachRangeOfSeeds() throws Exception {
        assertStartsOnce(1L);
        assertStartsOnce(2L);
        assertStartsOnce(1L, 2L);

        recording(1L);
        assertThat(startCount).isEqualTo(1);
    }

    @Test
    void startsTheBrokerAfterAChangeOfAnySourceOrVersion() throws Exception {
        assertStartsOnce(1L);
        edit(SCRIPT, "steps;", "more;");
        assertStartsOnce(1L);
        edit(STEPS, "b c", "b  c");
        assertStartsOnce(1L);
        edit(STEPS, "/*x*/", "/*y*/");
        assertStartsOnce(1L);
        edit(LAUNCHER, "1", "2");
        assertStartsOnce(1L);
        client = "client-2.jar";
        assertStartsOnce(1L);
        pin("1.1");
        install();
        assertStartsOnce(1L);
    }

    @Test
    void startsTheBrokerAfterAChangeOfAFurtherText() throws Exception {
        for (String text : List.of("a", "a", "b")) {
            peer().dependingOn("page", text).recording("page", this::startBroker);
        }

        assertThat(startCount).isEqualTo(2);
    }

    @Test
    void ignoresCommentsLayoutAndUnusedClasses() throws Exception {
        recording(1L);
        edit(SCRIPT, "{ ", "{\n  /** See Unused. */\n  // It's \"new.\n");
        edit(LAUNCHER, "start", "# A comment.\n\n  start");
        write("verification/tests/src/Unused.java", "class Unused {}");

        recording(1L);
        assertThat(startCount).isEqualTo(1);
    }

    @Test
    void replacesTheTranscriptOnRequest() throws Exception {
        recording(1L);
        brokerLines = List.of("new");
        alwaysLive = true;
        assertThat(recording(1L).lines()).containsExactly("new");

        alwaysLive = false;
        assertThat(recording(1L).lines()).containsExactly("new");
        assertThat(startCount).isEqualTo(2);
    }

    @Test
    void needsThePinnedBrokerOnlyForAnOutdatedTranscript() throws Exception {
        recording(1L);
        write("target/other/installed", "another version");
        assertThat(recording(1L).lines()).isEqualTo(brokerLines);

        edit(STEPS, "url", "uri");
        assertThatThrownBy(() -> recording(1L))
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContainingAll("other-seed-1.txt", "[Steps.java]", "build/tools.sh other");
    }

    @Test
    void readsTheVersionOfRabbitMqFromTheInstaller() throws Exception {
        write("build/tools.sh", "rabbitmq) from_conda_forge rabbitmq rabbitmq-server=4.2.5 ;;");
        write("target/tools/rabbitmq/installed", "rabbitmq-server=4.2.5\n");
        assertThat(PeerBroker.of(root, "rabbitmq"))
                .isEqualTo(new PeerBroker("rabbitmq", "rabbitmq-server=4.2.5", true));

        edit("build/tools.sh", "4.2.5", "4.2.6");
        assertThat(PeerBroker.of(root, "rabbitmq").installed()).isFalse();
    }

    @Test
    void doesNotRecordAFailedRun() throws Exception {
        assertThatThrownBy(() -> peer().recording("other", List.of(1L), () -> failed(brokerLines)))
                .hasMessageContainingAll("fail on other", "broken");

        assertStartsOnce(1L);
    }

    private static Transcript failed(List<String> lines) throws InterruptedException {
        Transcript transcript = transcript(lines);
        transcript.playSideBySide(Map.of("script", "broken"), message -> {
            throw new IOException(message);
        });
        transcript.play("script", () -> assertThat("a part after the failure").isEmpty());
        return transcript;
    }

    @Test
    void readsBackAnyLine() throws Exception {
        brokerLines = List.of(
                "# first", "== a", "", " a ", "a\nb\r", "\0\t\u0085\u2028", "\\u0041 \\\n $1 \\", "é😀", "\uD83D", "");
        recording(1L);

        assertThat(recording(1L).lines()).isEqualTo(brokerLines);
        assertThat(startCount).isEqualTo(1);
    }

    @Test
    void acceptsOnlyTheSameLinesFromSluice() throws Exception {
        Recording recording = recording(1L);
        recording.assertMatches(transcript(List.of("one", "two")));

        assertThatThrownBy(() -> recording.assertMatches(transcript(List.of("one", "2"))))
                .hasMessageContaining("line 2 of the script script");
        for (List<String> lines : List.of(List.of("one"), List.of("one", "two", "three"))) {
            assertThatThrownBy(() -> recording.assertMatches(transcript(lines)))
                    .hasMessageContaining("the number of lines");
        }
        assertThatThrownBy(() -> recording.assertMatches(new Transcript())).hasMessageContaining("the scripts of");
        assertThatThrownBy(() -> recording.assertMatches(failed(brokerLines)))
                .hasMessageContainingAll("fails after line 2", "broken");
    }

    @Test
    void demandsEachDeliberateDifference() throws Exception {
        Recording recording = recording(1L);
        recording.assertMatches(transcript(List.of("one", "2")), Map.of("two", "2"));

        assertThatThrownBy(() -> recording.assertMatches(transcript(brokerLines), Map.of("two", "2")))
                .hasMessageContaining("line 2");
    }
}
