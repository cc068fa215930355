package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeDiskTest {
    private static final long RESERVE_BYTES = 1 << 20;

    @TempDir
    Path dir;

    private long heldBytes() {
        return dir.resolve(HeldSpace.FILE).toFile().length();
    }

    @Test
    void refusesAFileSystemWithoutHardLinksAndLeavesItUnlocked() throws IOException {
        FileLayer withoutLinks = (FileLayer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {FileLayer.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("link")) {
                        throw new FileSystemException("Operation not permitted");
                    }
                    return method.invoke(FileLayer.disk(), arguments);
                });
        assertThatThrownBy(() -> new NodeDisk(withoutLinks, dir, RESERVE_BYTES))
                .hasMessageContainingAll("need hard links", dir.toString(), "ext4");
        new NodeDisk(FileLayer.disk(), dir, RESERVE_BYTES).close();
        assertThat(dir).isDirectoryNotContaining("glob:**.tmp");
    }

    @Test
    void aStartOnAFullDiskTakesSparesFirstAndThenOnePieceOfHeldSpace() throws IOException {
        Path segments = Files.createDirectories(dir.resolve("shard-0/segments"));
        Path segment = Files.createFile(segments.resolve("1.seg"));
        Path spare = Files.createFile(segments.resolve("7.spare"));
        Files.write(dir.resolve(HeldSpace.FILE), new byte[(int) RESERVE_BYTES]);

        StartupSpace.make(dir);
        assertThat(spare).exists();
        StartupSpace.make(dir, () -> Files.exists(spare) ? 0 : RESERVE_BYTES);
        assertThat(spare).doesNotExist();
        assertThat(heldBytes()).isEqualTo(RESERVE_BYTES);
        StartupSpace.make(dir, () -> RESERVE_BYTES - heldBytes());
        assertThat(heldBytes()).isEqualTo(RESERVE_BYTES - HeldSpace.PIECE_BYTES);
        assertThat(segment).exists();
    }

    @Test
    void givesUpHeldSpaceOnlyOnAFullDiskAndTakesItBackOnlyAboveTheReserve() {
        AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
        HeldSpace held = new HeldSpace(dir, RESERVE_BYTES, freeBytes::get, () -> false);
        HeldSpace.Work<Void> failing = () -> {
            throw new IOException("no space");
        };
        held.refill();
        assertThatThrownBy(() -> held.withRoom(failing)).hasMessage("no space");
        assertThat(heldBytes()).isEqualTo(RESERVE_BYTES);

        freeBytes.set(0);
        assertThatThrownBy(() -> held.withRoom(failing)).hasMessage("no space");
        freeBytes.set(RESERVE_BYTES);
        held.refill();
        assertThat(heldBytes()).isZero();
    }
}
