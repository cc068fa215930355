package io.sluice.app.folder;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
    /** A zip file has no modes, and its folders cannot be opened, as on Windows. */
    @Test
    void needsNoPosixFileSystem(@TempDir Path dir) throws Exception {
        try (FileSystem zip = FileSystems.newFileSystem(dir.resolve("data.zip"), Map.of("create", "true"))) {
            Path file = zip.getPath("/admin.token");
            DurableFile.write(file, "first");
            DurableFile.write(file, "second");
            assertThat(Files.readString(file)).isEqualTo("second");
        }
    }
}
