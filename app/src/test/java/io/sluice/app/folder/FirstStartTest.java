package io.sluice.app.folder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstStartTest {
    @TempDir
    Path data;

    @Test
    void aDirectoryCountsAsEmptyUntilAStartHasOpenedAllItsLogs() throws IOException {
        Files.createDirectory(data.resolve("lost+found"));
        Files.writeString(data.resolve(DataFolder.IDENTITY), "of a start that was refused");
        assertThat(FirstStart.begin(data)).isTrue();
        Files.createDirectory(data.resolve("control"));
        assertThat(FirstStart.begin(data)).as("after a crash").isTrue();
        FirstStart.end(data);
        assertThat(FirstStart.begin(data)).isFalse();
    }

    @Test
    void aDirectoryThatHasAnyLogIsNotEmpty() throws IOException {
        Files.createDirectory(data.resolve("shard-1"));
        assertThat(FirstStart.begin(data)).isFalse();
    }
}
