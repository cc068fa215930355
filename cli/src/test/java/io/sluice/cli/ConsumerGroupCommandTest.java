package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumerGroupCommandTest {
    private static final String PAGE = """
        {"consumerGroups": [{"id": "a\\u001bb", "groupProtocol": "consumer", "members": 2, "lag": 7,
          "topics": [{"topic": "t",
          "partitions": [{"partition": 0, "offset": 3, "endOffset": 10, "lag": 7}, {"partition": 1, "offset": 4}]}]}]}
        """;

    @TempDir
    Path dir;

    @Test
    void listsGroupsWithoutControlCharacters() throws IOException {
        assertThat(run(PAGE, 0, "list")).contains("a b 2 7 - - t consumer");
    }

    @Test
    void showsEachPartitionAlsoIfItsEndIsUnknown() throws IOException {
        assertThat(run(PAGE, 0, "get a")).contains("t 0 3 10 7", "t 1 4 - -");
    }

    @Test
    void failsForAnUnknownGroup() throws IOException {
        assertThat(run("{\"consumerGroups\": []}", 1, "get a")).contains("no consumer group 'a'");
    }

    private String run(String answer, int exitCode, String line) throws IOException {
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
            assertThat(Main.execute(environment, out, out, ("consumer-group " + line).split(" ", -1)))
                    .isEqualTo(exitCode);
            return said.toString().replaceAll(" +", " ");
        }
    }
}
