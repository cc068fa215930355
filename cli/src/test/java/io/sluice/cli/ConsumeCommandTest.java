package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumeCommandTest {
    @ParameterizedTest
    @CsvSource({"--count,-3", "--idle-ms,-1", "--prefetch,0"})
    void refusesNumbersThatMakeNoSenseAndNamesTheOption(String option, String value) {
        StringWriter errors = new StringWriter();
        int exitCode = Main.commandLine("consume")
                .setErr(new PrintWriter(errors, true))
                .execute("consume", "orders/created", option, value);
        assertThat(exitCode).isEqualTo(2);
        assertThat(errors.toString()).contains(option + ": must be").contains("is " + value);
    }
}
