package io.sluice.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.spi.CrashFiles;
import io.sluice.log.spi.FileLayer.LogFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SegmentWriterTest {
    private static final int BLOCK_BYTES = SegmentWriter.BLOCK_BYTES;

    private long writtenTo = SegmentHeader.BYTES;

    @Test
    void writesEachBlockWholeTheFirstTimeAndNothingBeyondTheFile() throws IOException {
        CrashFiles files = new CrashFiles(1);
        Path path = Path.of("/log/1.seg");
        SegmentHeader header = new SegmentHeader(1, 2, 300_001);
        LogFile file = files.create(path);
        LogFile watched = (LogFile) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogFile.class}, (proxy, method, args) -> {
                    if (method.getName().equals("write")) {
                        writtenTo = Math.max(writtenTo, (long) args[1] + ((ByteBuffer) args[0]).remaining());
                        assertThat(writtenTo).matches(end -> end % BLOCK_BYTES == 0 || end == header.sizeBytes());
                    }
                    return method.invoke(file, args);
                });
        Segment segment = new Segment(files, new OpenSegments(), path, header, watched, new SegmentContent());
        SegmentWriter writer = new SegmentWriter(segment, ByteBuffer.allocate(16 << 10), SegmentHeader.BYTES, 0);
        Random random = new Random(1);
        int count = 0;
        while (writer.fits(0)) {
            int length = random.nextInt(random.nextInt(8) == 0 ? 40_000 : 500);
            writer.put(
                    new LogRecord(++count, 1, RecordType.DATA, ByteBuffer.allocate(writer.fits(length) ? length : 0)));
            writer.force();
        }
        writer.seal();

        SegmentScanner.Result found = new SegmentScanner(file, header).scan();
        assertThat(found.sealed()).isTrue();
        assertThat(found.entries()).isEqualTo(count);
        assertThat(SegmentTrailer.read(file, header)).isNotNull();
        assertThat(files.sizeBytes(path)).isEqualTo(header.sizeBytes());
    }
}
