package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ReleaseVersion;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionOptionTest {
    @ParameterizedTest
    @ValueSource(strings = {"--version", "node --version", "queue put -V"})
    void commandsOfEachLevelPrintTheVersion(String words) {
        StringWriter out = new StringWriter();

        int exitCode = Main.execute(Map.of(), new PrintWriter(out), new PrintWriter(out), words.split(" "));

        assertThat(exitCode).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines(ReleaseVersion.LINE);
    }
}
