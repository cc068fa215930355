package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupManifest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"--list", "--verify"})
    void damagedBackupsDoNotHideASoundOne(String option, @TempDir Path dir) throws IOException {
        BackupFolder folder = new BackupFolder(dir);
        folder.lock().close();
        Files.writeString(dir.resolve("first.manifest"), "x");
        folder.commit("second", new BackupManifest("sluice", 3, 9, List.of()));
        Files.writeString(dir.resolve("third.manifest"), "x");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();

        int exitCode = Main.commandLine("backup")
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute("backup", dir.toString(), option);

        assertThat(exitCode).isOne();
        assertThat(out.toString()).contains("second").doesNotContain("first", "third");
        assertThat(err.toString()).contains("first.manifest is damaged", "third.manifest is damaged");
    }
}
