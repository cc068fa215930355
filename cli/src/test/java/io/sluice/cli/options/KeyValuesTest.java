package io.sluice.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

final class KeyValuesTest {
    @Test
    void noneEmptiesTheTextOfAQueueOptionAndRemovesALimit() {
        for (String option : new String[] {"deadLetterQueue", "suspectRule", "fairBy"}) {
            assertThat(KeyValues.toJson(Map.of(option, "none"), Assertions::fail)
                            .get(option)
                            .textValue())
                    .isEmpty();
        }
        assertThat(KeyValues.toJson(Map.of("connections", "none"), Assertions::fail)
                        .get("connections")
                        .isNull())
                .isTrue();
    }
}
