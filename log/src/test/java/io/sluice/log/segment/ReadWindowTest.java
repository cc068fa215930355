package io.sluice.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.spi.CrashFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReadWindowTest {
    private static final Path DIRECTORY = Path.of("/log/shard-0/segments");
    private static final int BODY_BYTES = 64;

    private final CrashFiles files = new CrashFiles(1);

    @Test
    void aTornTailThatWasReadAheadDoesNotPassForLaterEntries() throws IOException {
        assertReadsWhatReplacedATornTail(BODY_BYTES);
    }

    @Test
    void aTornTailThatWasReadAheadIsNoDamage() throws IOException {
        assertReadsWhatReplacedATornTail(10 * BODY_BYTES);
    }

    private void assertReadsWhatReplacedATornTail(int newBodyBytes) throws IOException {
        append(open(), 3, 1, BODY_BYTES);
        files.crash();
        int secondBodyAt = SegmentHeader.BYTES + RecordCodec.recordBytes(BODY_BYTES) + RecordCodec.HEADER_BYTES;
        files.rot(DIRECTORY.resolve(SegmentRecovery.fileName(1)), secondBodyAt);
        try (SegmentStore store = open()) {
            assertThat(store.lastIndex()).isOne();
            assertThat(store.read(1).term()).isOne();
            assertThat(store.readForward(1).term()).isOne();
            append(store, 5, 2, newBodyBytes);
            assertThat(store.readForward(newBodyBytes == BODY_BYTES ? 3 : 4).term())
                    .isEqualTo(2);
            assertThat(store.read(3).term()).isEqualTo(2);
        }
    }

    private SegmentStore open() throws IOException {
        Maintenance direct = new Maintenance(DIRECTORY, failure -> {}, new DirectExecutor());
        return SegmentStore.open(files, DIRECTORY, new SegmentOptions(16 * 1024, 2, 1), direct);
    }

    private static void append(SegmentStore store, long lastIndex, long term, int bodyBytes) throws IOException {
        store.append(LongStream.rangeClosed(store.lastIndex() + 1, lastIndex)
                .mapToObj(index -> new LogRecord(index, term, RecordType.DATA, ByteBuffer.allocate(bodyBytes)))
                .toList());
    }
}
