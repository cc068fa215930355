package io.sluice.gateway.spi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testsupport.Eventually;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.Test;

class ScratchBytesTest {
    @Test
    void holdsNoHeapBetweenBatches() {
        ScratchBytes<RuntimeException> scratch = new ScratchBytes<>(max -> new IllegalStateException());
        scratch.begin(1 << 20);
        scratch.reserve(1 << 20);
        scratch.end();
        WeakReference<Object> garbage = new WeakReference<>(new Object());
        Eventually.holds("a collection", () -> {
            System.gc();
            return garbage.refersTo(null);
        });
        scratch.begin(1 << 20);
        assertThat(scratch.reserve(0).capacity()).isZero();
    }
}
