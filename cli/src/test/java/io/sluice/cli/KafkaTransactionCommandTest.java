package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaTransactionCommandTest {
    @TempDir
    Path dir;

    @Test
    void showsIdsWithoutControlCharacters() throws IOException {
        String page = """
            {"transactions": [{"id": "a\\u001bb", "state": "open", "ageMs": 5000, "timeoutMs": 9000,
              "instance": "7-0-1", "topics": [{"topic": "t", "partitions": [0, 2]}]}]}
            """;
        assertThat(run(page, "list")).contains("a b open 5", "7-0-1 t: 0, 2");
        assertThat(run("{}", "abort a:/\033b --instance 7-0-1")).contains("aborted a:/ b");
    }

    private String run(String answer, String line) throws IOException {
        try (ScriptedAdminServer server = new ScriptedAdminServer(request -> answer)) {
            Map<String, String> environment = Map.of(
                    "SLUICE_SERVER",
                    server.url(),
                    "SLUICE_TENANT",
                    "acme",
                    "SLUICE_KEY",
                    "k",
                    "SLUICE_CONTEXTS",
                    dir.resolve("contexts").toString());
            StringWriter said = new StringWriter();
            PrintWriter out = new PrintWriter(said);
            assertThat(Main.execute(environment, out, out, ("transaction " + line).split(" ", -1)))
                    .isZero();
            return said.toString().replaceAll(" +", " ");
        }
    }
}
