package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
        try (DataFolder folder = DataFolder.open(dir.resolve("data"), "n1", "sluice")) {
            first = folder.boot();
        }
        for (int again = 1; again <= 3; again++) {
            try (DataFolder folder = DataFolder.open(dir.resolve("data"), "n1", "sluice")) {
                assertThat(folder.boot()).isEqualTo(first + again);
            }
        }
    }

    @Test
    void beginsAboveTheBootsThatALostFolderCounted() throws Exception {
        // A second per start is more than a node can do.
        try (DataFolder folder = DataFolder.open(dir.resolve("data"), "n1", "sluice")) {
            assertThat(folder.boot()).isGreaterThan(25_000_000);
        }
    }

    @Test
    void refusesAReplicaThatDifferedUntilItsMarkIsDeleted() throws Exception {
        try (DataFolder folder = DataFolder.open(dir, "n1", "sluice")) {
            folder.markDiverged("shard-0, entry 7");
        }
        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice")).hasMessageContainingAll("entry 7", "--replace");

        Files.delete(dir.resolve("diverged"));
        DataFolder.open(dir, "n1", "sluice").close();
    }

    @Test
    void refusesASecondNodeOnTheSameFolder() throws Exception {
        try (DataFolder first = DataFolder.open(dir, "n1", "sluice")) {
            assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice"))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("another node runs on the data folder")
                    .hasMessageContaining(dir.toString());
            assertThat(first.boot()).isPositive();
        }
    }

    @Test
    void refusesTheFolderOfAnotherNodeOrCluster() throws Exception {
        DataFolder first = DataFolder.open(dir, "n1", "sluice");
        first.close();

        assertThatThrownBy(() -> DataFolder.open(dir, "n2", "sluice")).hasMessageContaining("node \"n1\", not \"n2\"");
        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "other")).hasMessageContaining("cluster \"sluice\"");
        try (DataFolder again = DataFolder.open(dir, "n1", "sluice")) {
            assertThat(again.boot()).isEqualTo(first.boot() + 1);
        }
    }

    @Test
    void refusesAFolderOfANewerFormat() throws Exception {
        Files.writeString(dir.resolve("node.properties"), "format=2\nnode=n1\ncluster=sluice\nboot=7\n");

        assertThatThrownBy(() -> DataFolder.open(dir, "n1", "sluice")).hasMessageContaining("reads format 1");
    }

    @Test
    void refusesAPathThatIsNoFolder() throws Exception {
        Path file = Files.writeString(dir.resolve("file"), "");

        assertThatThrownBy(() -> DataFolder.open(file, "n1", "sluice"))
                .isInstanceOf(StartRefused.class)
                .hasMessageEndingWith("can't be used: it is a file");
    }

    @Test
    void closesANewFolderAndOneOfANodeToOtherUsers() throws Exception {
        Path data = dir.resolve("data");
        DataFolder.open(data, "n1", "sluice").close();
        assertThat(mode(data)).isEqualTo("rwx------");

        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        DataFolder.open(data, "n1", "sluice").close();
        assertThat(mode(data)).isEqualTo("rwx------");
    }

    @Test
    void refusesAnOpenFolderWithFilesOfOthersAndLeavesItsMode() throws Exception {
        Path shared = Files.createDirectory(dir.resolve("shared"));
        Files.writeString(shared.resolve("notes.txt"), "not a node's");
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxr-xr-x"));

        assertThatThrownBy(() -> DataFolder.open(shared, "n1", "sluice"))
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
