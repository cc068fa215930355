package io.sluice.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manual's tables of client settings are generated from {@link SettingTable}. */
class SettingPageTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "client-settings.md");
    private static final String MARK = "<!-- SettingPageTest generates the rest of this page. -->\n";

    @Test
    void thePageHasTheTable() throws IOException {
        String page = Files.readString(PAGE);
        String wanted = page.substring(0, page.indexOf(MARK) + MARK.length()) + tables();
        if (Boolean.getBoolean("sluice.writeSettingPage")) {
            Files.writeString(PAGE, wanted);
        }

        assertThat(Files.readString(PAGE))
                .as("run this test with -Dsluice.writeSettingPage=true to update the page")
                .isEqualTo(wanted);
    }

    private static String tables() {
        StringBuilder text = new StringBuilder();
        for (SettingTable protocol : SettingTable.values()) {
            text.append("\n## ").append(protocol.title()).append("\n\n");
            text.append("| kind | settings | class | note |\n|---|---|---|---|\n");
            for (SettingScope scope : protocol.scopes()) {
                String kind = scope.heading();
                for (SettingTable.Row row : scope.rows()) {
                    String names =
                            row.names().stream().map(SettingPageTest::name).collect(Collectors.joining(", "));
                    String treatment = row.treatment().name().toLowerCase(Locale.ROOT);
                    text.append("| " + String.join(" | ", kind, names, treatment, escaped(row.text())) + " |\n");
                    kind = "";
                }
            }
        }
        return text.toString().replace("|  |", "| |");
    }

    /** A name with spaces is a description, and not code. */
    private static String name(String name) {
        return name.contains(" ") ? escaped(name) : "`" + name + "`";
    }

    private static String escaped(String text) {
        return text.replaceAll("[*|<$]", "\\\\$0");
    }
}
