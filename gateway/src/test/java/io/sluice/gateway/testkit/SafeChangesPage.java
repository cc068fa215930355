package io.sluice.gateway.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The manual's page that classifies labels, for the tests of an adapter. */
public record SafeChangesPage(List<String> lines) {
    public static SafeChangesPage read() throws IOException {
        return new SafeChangesPage(Files.readAllLines(Path.of("../../docs/reference/safe-changes.md")));
    }

    /** Asserts that the page classifies the label, and states no other default for it. */
    public void assertClassifies(String label, String defaultValue) {
        String name = "`" + label + "`";
        assertThat(lines).as(label).anyMatch(line -> line.startsWith("| label | ") && line.contains(name));
        assertThat(lines)
                .filteredOn(line -> line.startsWith("| " + name + " | "))
                .allMatch(line -> line.endsWith(" | " + defaultValue + " |"));
    }
}
