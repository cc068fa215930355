package io.sluice.gatewaysqs.queue;

import io.sluice.gateway.testkit.SafeChangesPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The manual classifies each label that the adapter reads. {@code HarmTableTest} compares it with the safe runs. */
class AttributeLabelsTest {
    @Test
    void eachLabelIsClassifiedWithItsDefault() throws IOException {
        SafeChangesPage page = SafeChangesPage.read();
        for (QueueAttribute attribute : QueueAttribute.values()) {
            page.assertClassifies(QueueAttributes.label(attribute.label()), attribute.standard());
        }
    }
}
