package io.sluice.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class TailCacheTest {
    @Test
    void aCompressedEntryAlsoCountsWithItsPlainSize() {
        TailCache cache = new TailCache(10_000, body -> 4_000);
        for (long index = 1; index <= 3; index++) {
            cache.add(new LogRecord(index, 1, RecordType.DATA, ByteBuffer.allocate(30)));
        }
        assertThat(cache.get(1)).isNull();
        assertThat(cache.get(2)).isNotNull();
    }
}
