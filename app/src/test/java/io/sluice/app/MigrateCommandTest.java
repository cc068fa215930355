package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.KnownShards;
import io.sluice.app.offline.MigrateCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is refused before the older release is needed. The rest is in {@code MigrateIT}. */
class MigrateCommandTest {
    @TempDir
    Path dir;

    @Test
    void refusesWhatIsNoFolderOfFormat0() throws IOException {
        Path today = oldFolder("today", "n1");
        KnownShards.write(today, 2);

        assertThat(refusal(dir.resolve("none"))).contains("is not a data directory");
        assertThat(refusal(today)).contains("needs no migration: start it with `./sluice up");
    }

    @Test
    void refusesTwoFoldersOfOneNode() throws IOException {
        oldFolder("a", "n1");
        oldFolder("b", "n1");

        assertThat(refusal(dir)).contains("are not two nodes of one cluster");
    }

    @Test
    void refusesAFolderThatIsNotTheBuiltRelease() throws IOException {
        Path old = oldFolder("old", "n1");

        assertThat(refusal(old)).contains("holds no built release: check out commit 2b4fd87a");
        Files.createDirectories(dir.resolve("release/lib"));
        assertThat(refusal(old)).contains("is not the release of format 0: check out commit 2b4fd87a");
    }

    @Test
    void needsBothFoldersAndTheRelease() {
        assertThat(MigrateCommand.parse(List.of("old", "new"))).isNull();
        assertThat(MigrateCommand.parse(List.of("old", "--release", "r"))).isNull();
        assertThat(MigrateCommand.parse(List.of("a", "--release=r", "b", "new")))
                .isEqualTo(new MigrateCommand(List.of(Path.of("a"), Path.of("b")), Path.of("new"), Path.of("r")));
    }

    @Test
    void noNodeStartsOnAnUnfinishedMigration() throws IOException {
        Files.createDirectory(dir.resolve(DataFolder.UNFINISHED));

        for (Path data : List.of(dir, dir.resolve("n1"))) {
            assertThatThrownBy(() -> DataFolder.open(data, "n1", "sluice", 0))
                    .hasMessageContaining("belongs to an unfinished restore or migration");
        }
    }

    private Path oldFolder(String name, String node) throws IOException {
        Path folder = Files.createDirectory(dir.resolve(name));
        Files.writeString(folder.resolve(DataFolder.IDENTITY), "format=1\ncluster=sluice\nnode=" + node + "\n");
        return folder;
    }

    private String refusal(Path old) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        Path fresh = dir.resolve("new");
        List<String> args = List.of("migrate", old.toString(), fresh.toString(), "--release=" + dir.resolve("release"));

        assertThat(new Main(out, out, Map.of()).run(args)).isEqualTo(1);
        assertThat(fresh).doesNotExist();
        assertThat(said.toString(StandardCharsets.UTF_8)).hasLineCount(1);
        return said.toString(StandardCharsets.UTF_8);
    }
}
