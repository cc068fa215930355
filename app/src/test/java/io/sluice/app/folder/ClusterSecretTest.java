package io.sluice.app.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.start.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSecretTest {
    private static final String KEY = "k".repeat(43);

    @TempDir
    Path dir;

    @Test
    void aNodeAloneMakesItOnceAndKeepsItToItself() throws Exception {
        byte[] sealed = ClusterSecret.read("", dir, true).seal("test", 1, new byte[] {1});
        Path file = dir.resolve("cluster.secret");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(Files.readString(file)).matches("slc_[A-Za-z0-9_-]{43}\n");
        assertThat(ClusterSecret.read("", dir, true).open("test", 1, sealed)).containsExactly(1);
    }

    @Test
    void aNodeOfAClusterNeedsTheOneOfTheOthers() throws Exception {
        assertThatThrownBy(() -> ClusterSecret.read("", dir, false))
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll(dir.resolve("cluster.secret").toString(), "sluice ca init");
        assertThat(dir).isEmptyDirectory();

        assertThat(ClusterSecret.read(file("rw-------", KEY), dir, false).ids()).hasSize(1);
    }

    @Test
    void aFileThatOthersMayReadOrChangeIsRefused() throws Exception {
        for (String mode : new String[] {"rw-r--r--", "rw-rw----", "rw------x"}) {
            String file = file(mode, KEY);
            assertThatThrownBy(() -> ClusterSecret.read(file, dir.resolve("data"), true))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("chmod 600");
            assertThat(ClusterSecret.read(file, dir, true).ids())
                    .as("in the data folder, which is closed")
                    .hasSize(1);
        }
        assertThat(ClusterSecret.read(file("r--r-----", KEY), dir.resolve("data"), true)
                        .ids())
                .hasSize(1);
    }

    @Test
    void aFileWithoutAKeyIsRefusedByName() throws Exception {
        String file = file("rw-------", "password");
        assertThatThrownBy(() -> ClusterSecret.read(file, dir, true))
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll(file, "43")
                .hasMessageNotContaining("password");
    }

    private String file(String mode, String text) throws IOException {
        Path file = dir.resolve(mode);
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        return file.toString();
    }
}
