package io.sluice.queuegroups.machine.queue.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Selector;
import org.junit.jupiter.api.Test;

final class LineMatchTest {
    @Test
    void wideCharactersRaiseTheChargeButNotTheEstimateThatReplicasStore() {
        LineMatch latin = new LineMatch("é", Selector.parse("id = 'é'"));
        LineMatch wide = new LineMatch("ж", Selector.parse("id = 'ж'"));
        assertThat(wide.heapBytes()).isGreaterThan(latin.heapBytes());
        assertThat(wide.storedHeapBytes()).isEqualTo(latin.storedHeapBytes());
    }
}
