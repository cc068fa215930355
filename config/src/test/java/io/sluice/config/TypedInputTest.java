package io.sluice.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people type and save them. */
class TypedInputTest {
    @TempDir
    Path dir;

    private Path file(String text, Charset charset) throws IOException {
        return Files.writeString(dir.resolve("sluice.yaml"), text, charset);
    }

    private SluiceConfig load(String text) throws Exception {
        Path file = file(text, StandardCharsets.UTF_16);
        return new ConfigLoader()
                .load(file, Map.of(), List.of(), new ProcessResources(4L << 30, 4L << 30, 100_000))
                .config();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsTextWithAndWithoutAMark(String charset) throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            assertThat(TextFiles.read(file(mark + "a: é\r\nb\r\n", Charset.forName(charset))))
                    .isEqualTo("a: é\nb\n");
        }
    }

    @Test
    void refusesAnotherEncodingWithLineAndRemedy() throws IOException {
        Path file = file("a: 1\nsecret: é\n", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> TextFiles.read(file))
                .hasMessage("line 2 of " + file + " is not UTF-8 or UTF-16: save the file as UTF-8");
    }

    @Test
    void takesPlainSpellingsOfListsBooleansAndWords() throws Exception {
        SluiceConfig typed =
                load("gateway:\n  proxies: 127.0.0.2, 127.0.0.3\ncluster:\n  insecure: Yes\nlogging:\n  level: WARN\n");
        SluiceConfig strict = load(
                "gateway:\n  proxies: [127.0.0.2, 127.0.0.3]\ncluster:\n  insecure: true\nlogging:\n  level: warn\n");
        assertThat(typed).isEqualTo(strict);
    }

    @Test
    void refusesEndlessNestingInASentence() {
        assertThatThrownBy(() -> load("node: " + "[".repeat(20_000) + "]".repeat(20_000)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("is nested more than 32 levels deep");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"sla_secret", "*sla_secret", "sla_secret: x"})
    void doesNotQuoteABrokenLine(String value) {
        assertThatThrownBy(() -> load("admin:\n  token: " + value))
                .hasMessageContaining("sluice.yaml:2")
                .hasMessageNotContaining("sla_secret");
    }

    @Test
    void takesANoBreakSpaceAfterAKey() throws Exception {
        assertThat(load("log:\n  shards:\u00A03").log().shards()).isEqualTo(3);
    }
}
