package io.sluice.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.archive.BackupManifest.Part;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A writer stalls before one request to its store, and another command runs meanwhile. */
class LostLeaseTest {
    private static final Duration NO_RENEWALS = Duration.ofHours(1);

    @TempDir
    Path dir;

    private DiskStore disk;
    private BackupStore stalling;
    private BackupFolder folder;
    private int requestsUntilStall = -1;
    private Step meanwhile = () -> {};

    private interface Step {
        void run() throws IOException;
    }

    @BeforeEach
    void makeFolder() throws IOException {
        open(dir);
    }

    private void open(Path path) throws IOException {
        disk = new DiskStore(path);
        disk.lock().close();
        requestsUntilStall = -1;
        stalling = (BackupStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BackupStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("lock")) {
                        return StoreLease.take(stalling, NO_RENEWALS);
                    }
                    if (requestsUntilStall-- == 0) {
                        meanwhile.run();
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        folder = new BackupFolder(stalling);
    }

    private void stallBefore(int request, Step step) {
        requestsUntilStall = request;
        meanwhile = step;
    }

    private void ageLeases() throws IOException {
        for (String name : disk.list("locks/").keySet()) {
            Files.setLastModifiedTime(disk.path().resolve("locks/" + name), FileTime.fromMillis(1_000));
        }
    }

    private void pruneAsAnotherCommand() throws IOException {
        ageLeases();
        try (StoreLease other = StoreLease.take(disk, NO_RENEWALS)) {
            other.confirm();
            BackupFolder same = new BackupFolder(disk);
            same.delete(same.surplus("", 1));
        }
    }

    private static Part part(int content) throws IOException {
        return new Part(
                "state/f" + content,
                1,
                Fingerprint.of(new byte[] {(byte) content}).sha256());
    }

    private static BackupManifest manifest(int content) throws IOException {
        return new BackupManifest(
                "sluice", 3, 9, List.of(new BackupManifest.Log("control", 2, 5, 7, List.of(part(content)))));
    }

    private void backUp(String id, int content) throws IOException {
        folder.add(part(content), out -> out.write(content));
        folder.commit(id, manifest(content));
    }

    @Test
    void aBackupFailsAndLeavesOnlyWholeOnesWhereverItStalls() throws IOException {
        int requestCount = requestsOfABackup();
        // Its last request only removes a lease file, after the backup was found whole.
        for (int request = 0; request < requestCount - 1; request++) {
            open(dir.resolve("stalled" + request));
            backUp("a", 1);
            Closeable lock = folder.lock();
            try (lock) {
                stallBefore(request, this::pruneAsAnotherCommand);
                assertThatThrownBy(() -> backUp("b", 2), "stalled before request " + request)
                        .hasMessageContaining("run it again");
                assertThatThrownBy(() -> folder.delete(List.of("a", "b"))).hasMessageContaining("took over");
            }
            for (String id : folder.requireIds()) {
                folder.verify(id, bytes -> {});
            }
            assertThat(disk.list("locks/")).isEmpty();
        }
    }

    private int requestsOfABackup() throws IOException {
        Closeable lock = folder.lock();
        try (lock) {
            int before = requestsUntilStall;
            backUp("a", 1);
            return before - requestsUntilStall;
        }
    }

    @Test
    void aPruneThatLostItsLeaseDeletesNoFileOfTheNextWriter() throws IOException {
        backUp("a", 1);
        Closeable lock = folder.lock();
        try (lock) {
            folder.delete(List.of());
            stallBefore(1, () -> {
                pruneAsAnotherCommand();
                new BackupFolder(disk).add(part(2), out -> out.write(2));
                new BackupFolder(disk).commit("b", manifest(2));
            });
            assertThatThrownBy(() -> folder.delete(List.of())).hasMessageContaining("took over");
        }
        folder.verify("b", bytes -> {});
    }

    @Test
    void aRenewalJustBeforeTheTakeoverKeepsTheNextWriterOut() throws IOException {
        try (StoreLease first = StoreLease.take(disk, NO_RENEWALS)) {
            ageLeases();
            // The next writer has written its file and listed the stale one.
            stallBefore(2, () -> {
                first.confirm();
                meanwhile = first::confirm;
                requestsUntilStall = 2;
            });
            assertThatThrownBy(() -> StoreLease.take(stalling, Duration.ofSeconds(1)))
                    .hasMessageContaining("another backup writes");
            first.confirm();
        }
    }

    @Test
    void aRenewalThatFailsLosesNothing() throws IOException {
        try (StoreLease lease = StoreLease.take(stalling, NO_RENEWALS)) {
            for (int request = 0; request < 2; request++) {
                stallBefore(request, () -> {
                    throw new IOException("timeout");
                });
                assertThatThrownBy(lease::confirm).hasMessage("timeout");
                lease.confirm();
            }
        }
        assertThat(disk.list("locks/")).isEmpty();
    }

    @Test
    void aBackupFailsIfAFileThatItFoundIsGone() throws IOException {
        backUp("a", 1);
        assertThat(folder.has(part(1))).isTrue();
        disk.delete(BackupFolder.OBJECTS + part(1).sha256());

        assertThatThrownBy(() -> folder.commit("b", manifest(1))).hasMessageContaining("were deleted");
        assertThat(folder.ids()).containsExactly("a");
    }

    @Test
    void aFileLockIsLostWithItsFile() throws IOException {
        folder = new BackupFolder(disk);
        Closeable lock = folder.lock();
        try (lock) {
            Files.delete(dir.resolve(BackupFolder.MARKER));
            disk.lock().close();
            assertThatThrownBy(() -> backUp("a", 1)).hasMessageContaining("taken over");
        }
        assertThat(folder.ids()).isEmpty();
    }

    @Test
    void aReaderTellsADeletedBackupFromADamagedOne() throws IOException {
        backUp("a", 1);
        backUp("b", 2);
        stallBefore(2, this::pruneAsAnotherCommand);

        assertThatThrownBy(() -> folder.verify("a", bytes -> {})).hasMessageContaining("deleted while it was read");
    }
}
