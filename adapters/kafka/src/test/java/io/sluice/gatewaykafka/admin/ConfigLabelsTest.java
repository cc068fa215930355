package io.sluice.gatewaykafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.protocol.KafkaNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The manual classifies each label that the adapter reads. {@code HarmTableTest} compares it with the safe runs. */
class ConfigLabelsTest {
    @Test
    void eachLabelIsClassifiedWithItsDefault() throws IOException {
        List<String> page = Files.readAllLines(Path.of("../../docs/reference/safe-changes.md"));
        for (KafkaConfig config : KafkaConfig.values()) {
            check(page, KafkaNames.LABEL_PREFIX + config.key(), config.standard());
        }
        BrokerConfig.ALL.forEach(config -> check(page, KafkaNames.LABEL_PREFIX + config.key(), config.standard()));
    }

    private static void check(List<String> page, String label, String standard) {
        String name = "`" + label + "`";
        assertThat(page).as(label).anyMatch(line -> line.startsWith("| label | ") && line.contains(name));
        assertThat(page)
                .filteredOn(line -> line.startsWith("| " + name + " | "))
                .allMatch(line -> line.endsWith(" | " + standard + " |"));
    }
}
