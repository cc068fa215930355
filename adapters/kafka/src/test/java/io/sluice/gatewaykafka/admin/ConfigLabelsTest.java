package io.sluice.gatewaykafka.admin;

import io.sluice.gateway.testkit.SafeChangesPage;
import io.sluice.gatewaykafka.topics.KafkaConfig;
import io.sluice.protocol.KafkaNames;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The manual classifies each label that the adapter reads. {@code HarmTableTest} compares it with the safe runs. */
class ConfigLabelsTest {
    @Test
    void eachLabelIsClassifiedWithItsDefault() throws IOException {
        SafeChangesPage page = SafeChangesPage.read();
        for (KafkaConfig config : KafkaConfig.values()) {
            page.assertClassifies(KafkaNames.LABEL_PREFIX + config.key(), config.standard());
        }
        BrokerConfig.ALL.forEach(
                config -> page.assertClassifies(KafkaNames.LABEL_PREFIX + config.key(), config.standard()));
    }
}
