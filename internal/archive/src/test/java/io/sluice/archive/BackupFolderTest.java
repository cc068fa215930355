package io.sluice.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.archive.BackupManifest.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFolderTest {
    @TempDir
    Path dir;

    private BackupFolder folder;

    @BeforeEach
    void makeFolder() throws IOException {
        folder = new BackupFolder(dir);
        folder.lock().close();
    }

    private static Part part(byte content) throws IOException {
        return new Part(
                "state/file" + content, 1, Fingerprint.of(new byte[] {content}).sha256());
    }

    private void backUp(String id, int... contents) throws IOException {
        List<Part> parts = new ArrayList<>();
        for (int content : contents) {
            parts.add(part((byte) content));
            folder.add(part((byte) content), out -> out.write(content));
        }
        folder.commit(
                id, new BackupManifest("sluice", 3, 9, List.of(new BackupManifest.Log("control", 2, 5, 7, parts))));
    }

    @Test
    void layoutOneStaysAsItIs() throws IOException {
        backUp("a", 0);

        List<String> lines = Files.readAllLines(dir.resolve("a.manifest"));
        assertThat(lines.get(0)).matches("sluice-backup 1 [0-9a-f]{64}");
        assertThat(lines.get(1).replace('"', '\''))
                .isEqualTo("{'cluster':'sluice','format':3,'takenMs':9,'logs':[{'name':'control','term':2,"
                        + "'snapshotIndex':5,'lastIndex':7,'files':[{'name':'state/file0','bytes':1,'sha256':"
                        + "'6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d'}]}]}");
    }

    @Test
    void namesTheFileForEveryFlippedByteAndEveryTruncation() throws IOException {
        backUp("a", 1);
        for (Path file : List.of(
                dir.resolve("a.manifest"),
                dir.resolve("objects/" + part((byte) 1).sha256()))) {
            byte[] sound = Files.readAllBytes(file);
            for (int at = 0; at < sound.length; at++) {
                byte[] flipped = sound.clone();
                flipped[at] ^= 1;
                for (byte[] damaged : List.of(flipped, Arrays.copyOf(sound, at))) {
                    Files.write(file, damaged);
                    assertThatThrownBy(() -> folder.verify("a", bytes -> {}))
                            .isInstanceOf(IOException.class)
                            .hasMessageContaining(file.toString());
                }
            }
            Files.write(file, sound);
        }
    }

    @Test
    void pruningKeepsSharedFiles() throws IOException {
        backUp("a", 1, 2);
        backUp("b", 2, 3);

        folder.delete(folder.surplus("", 1));

        assertThat(folder.ids()).containsExactly("b");
        assertThat(folder.has(part((byte) 1))).isFalse();
        folder.verify("b", bytes -> {});
    }

    @Test
    void refusesWrongCopiesPathsAndFolders() throws IOException {
        assertThatThrownBy(() -> folder.add(part((byte) 1), out -> out.write(2)))
                .hasMessageContaining("checksum");
        assertThatThrownBy(() -> folder.choose(null)).hasMessageContaining("no complete backup");
        assertThatThrownBy(() -> new Part("state/../../x", 1, "0".repeat(64)))
                .hasMessageContaining("is not a valid file");
        Files.createFile(dir.resolve("objects/letter.txt"));
        assertThatThrownBy(new BackupFolder(dir.resolve("objects"))::lock).hasMessageContaining("other than backups");
    }

    @Test
    void takesANewShareWithTheFoldersOfItsFiler() throws IOException {
        for (String name : List.of(".snapshot", "#recycle", "@eaDir", "$RECYCLE.BIN", "System Volume Information")) {
            Files.createDirectories(dir.resolve("share").resolve(name));
        }
        new BackupFolder(dir.resolve("share")).lock().close();
        assertThat(dir.resolve("share/objects")).isEmptyDirectory();
    }

    @Test
    void aFullDiskIsNamedAndKeepsNothingOfTheFailedBackup() throws IOException {
        folder.add(part((byte) 1), out -> out.write(1));
        assertThatThrownBy(() -> folder.add(part((byte) 2), out -> {
                    out.write(2);
                    throw new IOException("No space left on device");
                }))
                .hasMessageContainingAll(dir.toString(), "No space", "--prune");
        folder.abandon();
        assertThat(dir.resolve("objects")).isEmptyDirectory();
    }

    @Test
    void aDamagedBackupDisplacesNoSoundOne() throws IOException {
        backUp("a", 1);
        backUp("b", 2);
        Files.delete(dir.resolve("objects/" + part((byte) 2).sha256()));
        assertThatThrownBy(() -> folder.surplus("", 1)).hasMessageContaining("older ones stay");
    }

    private String backUpAt(int second, String branch) throws IOException {
        String id = BackupIds.of(Instant.ofEpochSecond(second), branch);
        backUp(id, second);
        return id;
    }

    @Test
    void aRestoreTakesTheSuccessorButNoCopyThatRanBesideItsOriginal() throws IOException {
        String drill = BackupIds.newBranch(Instant.ofEpochSecond(2));
        backUpAt(1, "");
        backUpAt(3, drill);
        String original = backUpAt(4, "");
        assertThat(folder.choose(null)).isEqualTo(original);
        String copy = backUpAt(5, drill);
        assertThatThrownBy(() -> folder.choose(null)).hasMessageContainingAll(original, copy);
        String successor = backUpAt(7, BackupIds.newBranch(Instant.ofEpochSecond(6)));
        assertThat(folder.choose(null)).isEqualTo(successor);
    }

    @Test
    void aStaleLeaseIsTakenOverAndItsOwnerNotices() throws IOException {
        DiskStore store = new DiskStore(dir);
        try (StoreLease stalled = StoreLease.take(store, Duration.ofHours(1));
                StoreLease next = StoreLease.take(store, Duration.ofMillis(20))) {
            next.check();
            assertThatThrownBy(stalled::check).hasMessageContaining("took over");
        }
        assertThat(dir.resolve("locks")).isEmptyDirectory();
    }

    @Test
    void aLeaseThatIsRenewedKeepsOthersOut() throws IOException {
        DiskStore store = new DiskStore(dir);
        try (StoreLease first = StoreLease.take(store, Duration.ofMillis(20))) {
            assertThatThrownBy(() -> StoreLease.take(store, Duration.ofSeconds(2)))
                    .hasMessageContaining("another backup writes");
            first.check();
        }
    }
}
