package io.sluice.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;

class SpareArrayTest {
    private final SpareArray spare = new SpareArray();

    @Test
    void framesOfSimilarSizeShareABuffer() {
        ByteBuf first = spare.buffer(100_000).writeZero(100_000);
        ByteBuf second = spare.buffer(60_000);
        assertThat(second).isSameAs(first);
        assertThat(second.writerIndex()).isZero();
        assertThat(spare.buffer(40_000)).isNotSameAs(first);
    }

    @Test
    void aSmallFrameDoesNotHoldABufferThatHasGrown() {
        ByteBuf grown = spare.buffer(100_000).writeZero(1 << 20);
        assertThat(spare.buffer(100_000)).isNotSameAs(grown);
        assertThat(spare.buffer(10).capacity()).isEqualTo(10);
    }
}
