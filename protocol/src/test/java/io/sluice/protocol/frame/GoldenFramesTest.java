package io.sluice.protocol.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The samples of every frame keep the bytes that their release gave them. A new field gets samples of its own. */
class GoldenFramesTest {
    @Test
    void everyFrameHasTheBytesOfItsRelease() throws IOException {
        List<String> golden = new ArrayList<>();
        for (int version = 1; version <= FormatVersion.NEWEST; version++) {
            Path folder = Path.of("src/test/resources/releases/format-" + version);
            golden.addAll(Files.exists(folder) ? lines(folder, "frames{,-*}.hex") : List.of());
        }
        List<String> written = new ArrayList<>();
        for (FrameType type : FrameType.values()) {
            // Far apart: neighbouring seeds begin with the same booleans.
            for (long seed : new long[] {1, 4_096, 70_000, 9_000_001}) {
                ByteBuf bytes = Unpooled.buffer();
                FrameEncoder.encode(new SampleFrames(seed).of(type), bytes);
                written.add(type + " " + ByteBufUtil.hexDump(bytes));
            }
        }
        for (Frame frame : withOffsets()) {
            ByteBuf bytes = Unpooled.buffer();
            FrameEncoder.encode(frame, bytes);
            written.add(frame.type() + " " + ByteBufUtil.hexDump(bytes));
        }
        written.add(transaction());
        for (Frame frame : SampleFrames.withOptions()) {
            ByteBuf bytes = Unpooled.buffer();
            FrameEncoder.encode(frame, bytes);
            written.add(frame.type() + " " + ByteBufUtil.hexDump(bytes));
        }
        List<String> unpinned =
                written.stream().filter(line -> !golden.contains(line)).toList();
        assertThat(unpinned)
                .withFailMessage("no golden file has the lines%n%s", String.join("\n", unpinned))
                .isEmpty();
        assertThat(written).containsExactlyInAnyOrderElementsOf(golden);
    }

    private static List<String> lines(Path folder, String glob) throws IOException {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, glob)) {
            for (Path file : files) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }

    private static List<Frame> withOffsets() {
        ByteBuffer message = ByteBuffer.allocate(10).putInt(0, 6);
        return List.of(
                new Deliver(1, 2, 1, 3, 4, 5, null, message, 6),
                new Deliver(1, 2, 1, 3, 4, 5, null, message, 0, 2),
                new Deliver(1, 2, 1, 3, 4, 5, null, message, 0, 0, 0, 6),
                new ResumeConsumer(1, 2, 3, 4, 5, "g/q", 6, List.of(new PartitionTags(7, 8, 9, 10))),
                new Received(1, List.of(new Received.Item(new byte[] {2}, 3, 4, 5, null, message, 0, 2))),
                new Received(1, List.of(new Received.Item(new byte[] {2}, 3, 4, 5, null, message, 6))));
    }

    private static String transaction() {
        List<TagSettlement> settlements =
                List.of(TagSettlement.ack(3, 4, 5), new TagSettlement(6, Nack.Outcome.REQUEUE, -1, 7, 8));
        ByteBuf bytes = Unpooled.buffer();
        FrameEncoder.encode(
                new Publish(1, Publish.TRANSACTION, 2, List.of(), List.of(), ByteBuffer.allocate(0), settlements),
                bytes);
        return FrameType.PUBLISH + " " + ByteBufUtil.hexDump(bytes);
    }
}
