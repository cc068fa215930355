package io.sluice.tenantmanager.service.forecast;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BacklogMergeConsequencesTest {
    @Test
    void aMergeThatCouldExhaustTheHeapNeedsForce() {
        assertThat(BacklogMergeConsequences.of("g/q", BacklogMergeConsequences.MAX_MERGED_RUNS, 90_000_000))
                .isEmpty();
        assertThat(BacklogMergeConsequences.of("g/q", 100_000_000, 600_000_000))
                .singleElement()
                .satisfies(risk -> {
                    assertThat(risk.needsForce()).isTrue();
                    assertThat(risk.what()).contains("g/q:", "600 MB of heap", "filtered subscriptions");
                });
    }
}
