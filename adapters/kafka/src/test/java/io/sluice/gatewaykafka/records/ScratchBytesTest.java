package io.sluice.gatewaykafka.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScratchBytesTest {
    @Test
    void holdsNoHeapBetweenBatches() {
        ScratchBytes scratch = new ScratchBytes();
        scratch.begin(1 << 20);
        scratch.reserve(1 << 20);
        scratch.end();
        System.gc();
        scratch.begin(1 << 20);
        assertThat(scratch.reserve(0).capacity()).isZero();
    }
}
