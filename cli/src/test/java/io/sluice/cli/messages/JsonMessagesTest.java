package io.sluice.cli.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.Message;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonMessagesTest {
    private static Message read(String line) {
        return JsonMessages.read(
                line.getBytes(StandardCharsets.UTF_8),
                Message.of("").withKey("k").withTtlMs(5));
    }

    @Test
    void takesWhatALineSaysAndTheRestFromTheOptions() {
        Message message = read("{\"bodyBase64\":\"AP8=\",\"headers\":{\"a\":\"b\"},\"ttlMs\":7,\"timestampMs\":1}");
        assertThat(message.body()).containsExactly(0, -1);
        assertThat(message.headers()).containsEntry("a", "b");
        assertThat(message.ttlMs()).isEqualTo(7);
        assertThat(message.key()).isEqualTo("k");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "order 1                       | not JSON",
                "{\"body\":\"a\"}{\"body\":\"b\"} | a second value begins at byte 13",
                "{\"body\":\"a\",\"body\":\"b\"} | Duplicate field 'body'",
                "{\"body\":\"a\",\"priority\":4294967297} | priority: must be 0 to 9",
                "{\"body\":\"\\ud800\"} | body: contains half of a surrogate pair",
                "7                             | not a JSON object",
                "[                             | give one object on each line",
                "{\"key\":\"k\"}               | give one of body and bodyBase64",
                "{\"body\":\"a\",\"kye\":\"k\"}| there is no field 'kye'; fields are body",
                "{\"body\":{}}                 | body: must be text",
                "{\"body\":\"a\",\"ttlMs\":\"1\"} | ttlMs: must be a whole number"
            })
    void namesTheMistakeInALine(String line, String problem) {
        assertThatThrownBy(() -> read(line)).isInstanceOf(CliException.class).hasMessageContaining(problem);
    }
}
