package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that generate a secret repeat a request whose outcome is unknown. */
class RepeatedSecretsTest {
    private static final String MADE = """
        {"name":"app","key":"slk_x","token":"slk_x","keys":[{"name":"app","key":"slk_x"}]}""";
    private static final String PLANNED = """
        {"tenants":[],"keys":[],"changes":[{"op":"create","what":"tenant acme"}]}""";

    private final List<String> tokens = new CopyOnWriteArrayList<>();
    private volatile int lostCount;
    private volatile int unavailableCount;
    private volatile String made = MADE;
    private ScriptedAdminServer server;

    @BeforeEach
    void listen() throws IOException {
        server = new ScriptedAdminServer(this::answer);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private String answer(String request) {
        if (request.startsWith("GET") || request.contains("dryRun=true")) {
            return PLANNED;
        }
        tokens.add(server.retryToken);
        if (tokens.size() <= unavailableCount) {
            return ScriptedAdminServer.UNKNOWN;
        }
        return tokens.size() <= lostCount ? ScriptedAdminServer.LOST : made;
    }

    private String printed(String line, int exitCode) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] words = (line + " --server " + server.url() + " --admin-token t").split(" ");
        assertThat(Main.commandLine().setOut(out).setErr(out).execute(words))
                .as(text::toString)
                .isEqualTo(exitCode);
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tenant put acme --key app=publish:*/*",
                "key create acme app -p publish:*/*",
                "key rotate acme app",
                "key create-devices acme -p publish:*/* --names DIR/names",
                "operator create ann --role admin",
                "apply --file DIR/acme.json"
            })
    void aLostResponseIsRequestedAgainWithTheSameToken(String line, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("names"), "app");
        Files.writeString(directory.resolve("acme.json"), """
            {"tenant":"acme","keys":[{"name":"app","permissions":["publish:*/*"]}]}""");
        lostCount = 1;
        assertThat(printed(line.replace("DIR", directory.toString()), 0)).contains("slk_x");
        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
        assertThat(tokens.get(0)).hasSize(40);
    }

    @Test
    void theLastErrorNamesTheTokenThatContinuesTheRun() {
        unavailableCount = 5;
        String line = "key rotate acme app";
        String error = printed(line, 1);
        String option = "--retry-token " + tokens.get(0);
        assertThat(error).contains("run the same command with " + option).doesNotContain("send the header");
        assertThat(printed(line + " " + option, 0)).contains("slk_x");
        assertThat(tokens).hasSize(6).containsOnly(tokens.get(0));
    }

    @Test
    void anOperatorsTokenIsRotatedAgainOnlyOnRequest() {
        lostCount = 1;
        String error = printed("operator rotate ann", 1);
        String option = "--retry-token " + tokens.get(0);
        assertThat(error).contains(option);
        assertThat(printed("operator rotate ann " + option, 0)).contains("slk_x");
        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
    }

    @Test
    void aRefusedRepetitionStillSaysThatTheOutcomeIsUnknown() {
        lostCount = 1;
        made = ScriptedAdminServer.UNAUTHENTICATED;
        assertThat(printed("key rotate acme app", 1)).contains("wrong key", "it is not known", "--retry-token");
    }

    @Test
    void anOnboardingThatShowsNoSecretSaysHowToGetOne() {
        made = "{\"keys\":[{\"name\":\"app\"}]}";
        assertThat(printed("tenant put acme --key app=publish:*/*", 0)).contains("sluice key rotate acme app");
    }
}
