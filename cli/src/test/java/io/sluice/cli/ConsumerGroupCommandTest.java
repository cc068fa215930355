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
    void showsTheNumberOfMembersThatAreNotListed() throws IOException {
        assertThat(run(PAGE, 0, "get a")).contains("Members: 2");
        assertThat(run(PAGE, 0, "get a --json")).hasLineCount(1);
    }

    @Test
    void showsThePartitionsOfEachMember() throws IOException {
        String group = """
            {"consumerGroups": [{"id": "a", "state": "Reconciling", "topics": [], "memberDetails": [
              {"memberId": "m1", "instanceId": "pod", "clientId": "c\\u001b1", "host": "h", "groupProtocol": "consumer",
               "assigned": [{"topic": "t", "partitions": [0, 1]}, {"topic": "u", "partitions": [0]}],
               "revoking": [{"topic": "t", "partitions": [2]}], "pending": []},
              {"memberId": "m2", "clientId": "c", "host": "h", "groupProtocol": "consumer",
               "assigned": [], "revoking": [], "pending": [{"topic": "t", "partitions": [2]}]},
              {"memberId": "m3", "clientId": "c", "host": "h", "groupProtocol": "classic"}]}]}
            """;
        assertThat(run(group, 0, "get a"))
                .contains(
                        "State: Reconciling",
                        "m1 pod c 1 h consumer t:0,1 u:0 (revoking t:2)",
                        "m2 - c h consumer none (pending t:2)",
                        "m3 - c h classic unknown");
        assertThat(run(group, 0, "get a --json")).hasLineCount(1);
    }

    @Test
    void aResetShowsEachPartitionAndSaysWhetherItWasMade() throws IOException {
        String moves = """
            "warnings": ["stop them"], "consequences": [{"what": "skips 7", "drops": true, "wayBack": "reset"}],
            "partitions": [{"topic": "t", "partition": 0, "oldOffset": 3, "offset": 10, "endOffset": 10, "lag": 0},
              {"topic": "t", "partition": 1, "offset": 2, "endOffset": 6, "lag": 4}]}
            """;
        assertThat(run("{\"dryRun\": true," + moves, 0, "reset a --to latest --dry-run"))
                .contains("t 0 3 10 10 0", "t 1 - 2 6 4", "! skips 7", "warning: stop them", "nothing was changed");
        assertThat(run("{" + moves, 0, "reset a --to latest")).contains("the offsets are reset");
        assertThat(run("{" + moves, 0, "reset a --to latest --json")).hasLineCount(1);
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
