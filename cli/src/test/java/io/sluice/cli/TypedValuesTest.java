package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.cli.access.AdminApi;
import io.sluice.cli.options.Durations;
import io.sluice.cli.options.KeyValues;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.StandardOutput;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypedValuesTest {
    @ParameterizedTest
    @CsvSource({
        "maxBytes, 10MB, 10485760",
        "ttlMs, 5s, 5000",
        "ttlMs, 5000, 5000",
        "ttlMs, none, null",
        "maxMessages, 10_000, 10000",
        "orderByKey, True, true",
        "orderByKey, off, false",
        "dedupeHeader, on, \"on\"",
        "deadLetterQueue, 1_000, \"1_000\""
    })
    void setTakesWhatTheConfigurationTakes(String name, String typed, String json) {
        assertThat(KeyValues.toJson(Map.of(name, typed), Assertions::fail).get(name))
                .hasToString(json);
    }

    @Test
    void limitsTakeSizes() {
        assertThat(KeyValues.limits(Map.of("bytesPerSecond", "1MB:2MB"))
                        .elements()
                        .next())
                .hasToString("{\"rate\":1048576,\"burst\":2097152}");
    }

    @Test
    void refusesASizeThatWouldWrap() {
        assertThatThrownBy(() -> KeyValues.toJson(Map.of("maxBytes", "99999999999TB"), Assertions::fail))
                .hasMessageStartingWith("maxBytes: '99999999999TB' must be a size");
    }

    @Test
    void optionsTakeTimesWithUnits() {
        assertThat(Durations.toMs("--wait", "250ms")).isEqualTo(250);
        assertThat(Durations.toMs("--wait", "0")).isZero();
        assertThat(new Durations.Millis().convert("2m")).isEqualTo(120_000);
        assertThatThrownBy(() -> Durations.toMs("--valid", "30")).hasMessageContaining("is not a duration");
    }

    @Test
    void aCapitalMStaysMinutesAndGetsAWarning() {
        List<String> said = new ArrayList<>();
        assertThat(KeyValues.toJson(Map.of("maxAgeMs", "6M", "ttlMs", "6m", "delayMs", "6MS"), said::add)
                        .get("maxAgeMs"))
                .hasToString("360000");
        assertThat(said).singleElement().asString().startsWith("warning: maxAgeMs: 6M is read as minutes");
    }

    @ParameterizedTest
    @CsvSource({
        "publish g/q 6M --header ttlMs=6M, --ttl-ms",
        "publish g/q, --schedule-after",
        "queue delete g/q, --keep",
        "key rotate app, --old-valid",
        "limits set connections=1, --until",
        "receive g/q, --lease"
    })
    void anOptionWithACapitalMGetsAWarning(String command, String option) {
        String[] words = (command + " " + option + " 6M").split(" ");
        assertThat(Durations.warnings(Main.commandLine(words).parseArgs(words)))
                .singleElement()
                .asString()
                .startsWith(option + ": 6M is read as minutes");
    }

    @Test
    void aTokenThatCannotBeSentIsNotPrinted() {
        assertThatThrownBy(() -> new AdminApi(URI.create("http://127.0.0.1"), "Bearer sla_a\nb", null, note -> {}))
                .isInstanceOf(CliException.class)
                .hasMessageNotContaining("sla_a");
    }

    @Test
    void onlyATerminalGetsControlCharactersEscaped() {
        String body = "é\u001b[2J\r\u009b\t";
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        assertThat(new String(StandardOutput.Kind.TERMINAL.line(bytes), StandardCharsets.UTF_8))
                .isEqualTo("é\\u001b[2J\\u000d\\u009b\t\n");
        assertThat(new String(StandardOutput.Kind.PIPE.line(bytes), StandardCharsets.UTF_8))
                .isEqualTo(body + "\n");
    }
}
