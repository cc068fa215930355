package io.sluice.app.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.start.StartRefused;
import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFolderTest {
    @TempDir
    Path dir;

    @Test
    void countsTheBootNumberUpWithEachStart() throws Exception {
        int first;
        try (DataFolder folder = DataFolder.open(dir.resolve("data"), "n1", "sluice", 0)) {
            first = folder.boot();
        }
        for (int again = 1; again <= 3; again++) {
            try (DataFolder folder = DataFolder.open(dir.resolve("data"), "n1", "sluice", 0)) {
                assertThat(folder.boot()).isEqualTo(first + again);
            }
        }
    }

    @Test
    void beginsAboveTheBootsThatALostFolderCounted() throws Exception {
        // A second per start is more than a node can do.
        try (DataFolder folder = DataFolder.open(dir.resolve("data"), "n1", "sluice", 0)) {
            assertThat(folder.boot()).isGreaterThan(25_000_000);
        }
    }

    @Test
    void refusesAReplicaThatDifferedUntilItsMarkIsDeleted() throws Exception {
        try (DataFolder folder = DataFolder.open(dir, "n1", "sluice", 0)) {
            folder.markDiverged("shard-0, entry 7");
        }
        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice", 0))
                .hasMessageContainingAll("entry 7", "--replace");

        Files.delete(dir.resolve("diverged"));
        DataFolder.open(dir, "n1", "sluice", 0).close();
    }

    @Test
    void refusesASecondNodeOnTheSameFolder() throws Exception {
        try (DataFolder first = DataFolder.open(dir, "n1", "sluice", 0)) {
            assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice", 0))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("another node runs on the data directory")
                    .hasMessageContaining(dir.toString());
            assertThat(first.boot()).isPositive();
        }
    }

    @Test
    void refusesTheFolderOfAnotherNodeOrCluster() throws Exception {
        DataFolder first = DataFolder.open(dir, "n1", "sluice", 0);
        first.close();

        assertThatThrownBy(() -> DataFolder.open(dir, "n2", "sluice", 0))
                .hasMessageContaining("node \"n1\", not \"n2\"");
        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "other", 0)).hasMessageContaining("cluster \"sluice\"");
        try (DataFolder again = DataFolder.open(dir, "n1", "sluice", 0)) {
            assertThat(again.boot()).isEqualTo(first.boot() + 1);
        }
    }

    @Test
    void refusesANewerFormatBeforeItWritesAnything() throws Exception {
        String identity = "format=" + (FormatVersion.NEWEST + 1) + "\nnode=n1\ncluster=sluice\nboot=7\n";
        Files.writeString(dir.resolve("node.properties"), identity);

        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice", 0))
                .hasMessageContainingAll("reads formats up to " + FormatVersion.NEWEST, "start a newer release");
        assertThat(dir.toFile().list()).containsExactly("node.properties");
        assertThat(dir.resolve("node.properties")).hasContent(identity);
    }

    @Test
    void refusesFormatZeroBeforeItWritesAnythingAndNamesMigrate() throws Exception {
        String identity = "format=1\nnode=n1\ncluster=sluice\nboot=7\n";
        Files.writeString(dir.resolve("node.properties"), identity);
        Files.createDirectory(dir.resolve("shard-1"));

        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice", 0)).hasMessageContaining("sluice migrate");
        assertThat(dir.toFile().list()).containsExactlyInAnyOrder("node.properties", "shard-1");
        assertThat(dir.resolve("node.properties")).hasContent(identity);
    }

    @Test
    void aHeldFolderKeepsItsFormatUntilItIsRaisedAndNeverFallsBack() throws Exception {
        Path identity = dir.resolve("node.properties");
        try (DataFolder folder = DataFolder.open(dir, "n1", "sluice", 1)) {
            assertThat(folder.allowed()).isOne();
            assertThat(identity).content().startsWith("format=1");
            folder.allow(2);
            folder.allow(1);
            assertThat(identity).content().startsWith("format=2").contains("boot=" + folder.boot());
        }
        try (DataFolder folder = DataFolder.open(dir, "n1", "sluice", 1)) {
            assertThat(folder.allowed()).isEqualTo(2);
        }
    }

    @Test
    void refusesAPathThatIsNoFolder() throws Exception {
        Path file = Files.writeString(dir.resolve("file"), "");

        assertThatThrownBy(() -> DataFolder.open(file, "n1", "sluice", 0))
                .isInstanceOf(StartRefused.class)
                .hasMessageEndingWith("can't be used: it is a file");
    }

    @Test
    void closesANewFolderAndOneOfANodeToOtherUsers() throws Exception {
        Path data = dir.resolve("data");
        DataFolder.open(data, "n1", "sluice", 0).close();
        assertThat(mode(data)).isEqualTo("rwx------");

        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        DataFolder.open(data, "n1", "sluice", 0).close();
        assertThat(mode(data)).isEqualTo("rwx------");
    }

    @Test
    void refusesAnOpenFolderWithFilesOfOthersAndLeavesItsMode() throws Exception {
        Path shared = Files.createDirectory(dir.resolve("shared"));
        Files.writeString(shared.resolve("notes.txt"), "not a node's");
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));

        assertThatThrownBy(() -> DataFolder.open(shared, "n1", "sluice", 0))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining(shared.toString())
                .hasMessageContaining("chmod 700");
        assertThat(mode(shared)).isEqualTo("rwxr-xr-x");
        assertThat(shared.resolve("node.lock")).doesNotExist();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
