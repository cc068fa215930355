package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What platforms do to the variables of a command. */
class CommandVariablesTest {
    private final StringWriter said = new StringWriter();

    @TempDir
    Path dir;

    private int listWith(String token) throws IOException {
        try (ScriptedAdminServer server = new ScriptedAdminServer(request -> "{\"consumerGroups\": []}")) {
            Map<String, String> environment = Map.of(
                    "SLUICE_SERVER",
                    "\uFEFF" + server.url() + "\r\n",
                    "SLUICE_ADMIN_TOKEN",
                    token,
                    "SLUICE_TENANT",
                    "acme\n",
                    "SLUICE_CONTEXTS",
                    dir.resolve("contexts").toString());
            PrintWriter out = new PrintWriter(said);
            return Main.execute(environment, out, out, "consumer-group", "list");
        }
    }

    @Test
    void aByteOrderMarkAndLineEndsAreIgnored() throws IOException {
        assertThat(listWith("\uFEFFs3cret\r\n")).as(said::toString).isZero();
    }

    @Test
    void aTokenThatNoHeaderCanCarryIsRefusedWithoutItsText() throws IOException {
        assertThat(listWith("s3cret\u200B")).isEqualTo(1);
        assertThat(said.toString()).contains("copy the token again").doesNotContain("s3cret");
    }
}
