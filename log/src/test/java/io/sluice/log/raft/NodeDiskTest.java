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

    private long fileBytes() {
        return dir.resolve(EmergencySpace.FILE).toFile().length();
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
        Files.write(dir.resolve(EmergencySpace.FILE), new byte[(int) RESERVE_BYTES]);

        StartupSpace.free(dir);
        assertThat(spare).exists();
        StartupSpace.free(dir, () -> Files.exists(spare) ? 0 : RESERVE_BYTES);
        assertThat(spare).doesNotExist();
        assertThat(fileBytes()).isEqualTo(RESERVE_BYTES);
        StartupSpace.free(dir, () -> RESERVE_BYTES - fileBytes());
        assertThat(fileBytes()).isEqualTo(RESERVE_BYTES - EmergencySpace.PIECE_BYTES);
        assertThat(segment).exists();
    }

    @Test
    void givesUpHeldSpaceOnlyOnAFullDiskAndTakesItBackOnlyAboveTheReserve() {
        AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
        EmergencySpace emergencySpace = new EmergencySpace(dir, RESERVE_BYTES, freeBytes::get, () -> false);
        EmergencySpace.Work<Void> failing = () -> {
            throw new IOException("no space");
        };
        emergencySpace.refill();
        assertThatThrownBy(() -> emergencySpace.retryIfFull(failing)).hasMessage("no space");
        assertThat(fileBytes()).isEqualTo(RESERVE_BYTES);

        freeBytes.set(0);
        assertThatThrownBy(() -> emergencySpace.retryIfFull(failing)).hasMessage("no space");
        freeBytes.set(RESERVE_BYTES);
        emergencySpace.refill();
        assertThat(fileBytes()).isZero();
    }
}
