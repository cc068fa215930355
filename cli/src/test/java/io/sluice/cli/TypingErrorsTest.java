package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.MisspeltVariables;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TypingErrorsTest {
    @ParameterizedTest
    @ValueSource(strings = {"SLUICE_SEVER", "SLUICE_SERVERS", "SLUICE_SREVER", "SLUICE_SERVAR"})
    void namesTheVariableThatWasMeant(String name) {
        assertThat(MisspeltVariables.find(Set.of(name)).orElseThrow()).contains(name, "did you mean SLUICE_SERVER?");
    }

    @Test
    void warnsOfAMisspeltUrlAndGoesOn() {
        StringWriter errors = new StringWriter();
        int exitCode = Main.execute(
                Map.of("SLUICE_ULR", "secret"),
                new PrintWriter(new StringWriter()),
                new PrintWriter(errors),
                "top",
                "--help");

        assertThat(exitCode).isZero();
        assertThat(errors.toString())
                .contains("SLUICE_ULR", "did you mean SLUICE_URL?")
                .doesNotContain("secret");
    }

    @Test
    void otherVariablesPass() {
        Set<String> names = Set.of("SLUICE_HEAP", "SLUICE_NODE_ID", "SLUICE_CONTEXTS", "SLUICE_KEY", "SLUICE_KEY2");

        assertThat(MisspeltVariables.find(names)).isEmpty();
    }

    @Test
    void suggestsPutForCreate() {
        StringWriter errors = new StringWriter();

        Main.commandLine("tenant").setErr(new PrintWriter(errors)).execute("tenant", "create", "acme");

        assertThat(errors.toString()).contains("Did you mean: tenant put?");
    }
}
