package io.sluice.gatewaysqs.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The manual classifies each label that the adapter reads. {@code HarmTableTest} compares it with the safe runs. */
class AttributeLabelsTest {
    @Test
    void eachLabelIsClassifiedWithItsDefault() throws IOException {
        List<String> page = Files.readAllLines(Path.of("../../docs/reference/safe-changes.md"));
        for (QueueAttribute attribute : QueueAttribute.values()) {
            check(page, QueueAttributes.label(attribute.label()), attribute.standard());
        }
    }

    private static void check(List<String> page, String label, String standard) {
        String name = "`" + label + "`";
        assertThat(page).as(label).anyMatch(line -> line.startsWith("| label | ") && line.contains(name));
        assertThat(page)
                .filteredOn(line -> line.startsWith("| " + name + " | "))
                .allMatch(line -> line.endsWith(" | " + standard + " |"));
    }
}
