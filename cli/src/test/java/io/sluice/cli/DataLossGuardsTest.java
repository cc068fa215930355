package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupManifest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that delete data refuse or warn, by what the admin API answers. */
class DataLossGuardsTest {
    @TempDir
    Path dir;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** @param answers JSON with single quotes, by HTTP method */
    private int run(Map<String, String> answers, String... words) throws IOException {
        try (ScriptedAdminServer server = new ScriptedAdminServer(
                request -> answers.getOrDefault(request.substring(0, request.indexOf(' ')), "{}")
                        .replace('\'', '"'))) {
            List<String> line = new ArrayList<>(List.of(words));
            line.addAll(List.of("--admin-token", "t", "--server", server.url()));
            return Main.commandLine(words[0])
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute(line.toArray(String[]::new));
        }
    }

    /** Into a folder with a sound backup at index 100, and a newer damaged one. */
    private int backUp(int format, long controlIndex, boolean hasRecord) throws IOException {
        BackupFolder folder = new BackupFolder(dir);
        folder.lock().close();
        BackupManifest.Log control = new BackupManifest.Log("control", 1, 0, 100, List.of());
        folder.commit("0", new BackupManifest("sluice", format, 9, List.of(control)));
        Files.writeString(dir.resolve("1.manifest"), "x");
        String begun = "{'format':3,'logs':[{'name':'control','cluster':'sluice','lastIndex':" + controlIndex + "}]}";
        return run(
                Map.of("POST", begun, "GET", hasRecord ? "{'last':{}}" : "{}"), "backup", dir.toString(), "--keep=1");
    }

    @ParameterizedTest
    @CsvSource({"3, 5, false", "3, 500, false", "3, 5, true", "2, 5, false"})
    void aNewClusterOfTheSameNameDeletesNoBackup(int format, long index, boolean hasRecord) throws IOException {
        assertThat(backUp(format, index, hasRecord)).isOne();
        assertThat(err.toString()).contains("may have been recreated");
        assertThat(new BackupFolder(dir).ids()).containsExactly("0", "1");
    }

    @ParameterizedTest
    @CsvSource({"3, 102, true", "2, 102, false"})
    void theSameClusterPrunes(int format, long index, boolean hasRecord) throws IOException {
        assertThat(backUp(format, index, hasRecord)).as(err.toString()).isZero();
        assertThat(new BackupFolder(dir).ids()).hasSize(1).doesNotContain("0", "1");
    }

    @Test
    void aBackupThatFailsDeletesNoOlderOne() throws IOException {
        assertThat(backupsAfterFailedCopy(1)).containsExactly("0", "1");
    }

    @Test
    void aBackupThatWouldNotFitFirstDeletesThoseBeyondKeep() throws IOException {
        assertThat(backupsAfterFailedCopy(1L << 55)).containsExactly("1");
    }

    @Test
    void aBackupThatCannotFitAnywayDeletesNoOlderOne() throws IOException {
        assertThat(backupsAfterFailedCopy(1L << 59)).containsExactly("0", "1");
    }

    /** The copy fails at its first file, which has a wrong checksum. */
    private List<String> backupsAfterFailedCopy(long secondFileBytes) throws IOException {
        BackupFolder folder = new BackupFolder(dir);
        folder.lock().close();
        BackupManifest.Log control = new BackupManifest.Log("control", 1, 0, 100, List.of());
        BackupManifest.Part large = new BackupManifest.Part("state/old", 1L << 56, "a".repeat(64));
        Files.createFile(dir.resolve("objects").resolve(large.sha256()));
        BackupManifest.Log older = new BackupManifest.Log("control", 1, 0, 99, List.of(large));
        folder.commit("0", new BackupManifest("sluice", 3, 9, List.of(older)));
        folder.commit("1", new BackupManifest("sluice", 3, 9, List.of(control)));
        String begun = "{'format':3,'logs':[{'name':'control','cluster':'sluice','lastIndex':102,"
                + "'files':[{'name':'state/a','bytes':1},{'name':'state/b','bytes':" + secondFileBytes + "}]}]}";
        String wrongChecksum = "{'last':{},'sha256':'" + "0".repeat(64) + "'}";

        assertThat(run(Map.of("POST", begun, "GET", wrongChecksum), "backup", dir.toString(), "--keep=1"))
                .isOne();
        assertThat(err.toString()).contains("cannot write");
        return folder.ids();
    }

    @Test
    void applyShowsThatADeletionPurgesEarly() throws IOException {
        Path file = Files.writeString(dir.resolve("acme.yaml"), "tenant: acme\n");
        Map<String, String> answers =
                Map.of("GET", "{'tenants':[{'tenant':'old'}]}", "DELETE", "{'warning':'now purge first'}");

        assertThat(run(answers, "apply", "-f", file.toString(), "--prune", "--yes", "--json"))
                .isZero();

        assertThat(err.toString()).contains("warning for old: now purge first");
        assertThat(out.toString()).contains("\"warning\"", "now purge first");

        Files.writeString(file, "tenant: acme\nkeys: []\n");
        try (ScriptedAdminServer server = new ScriptedAdminServer(request -> (request.startsWith("GET")
                        ? "{'tenants':[{'tenant':'acme','keys':[{'name':'a'}]}],'tenant':'acme','keys':[{'name':'a'}]}"
                        : request.contains("dryRun=true&keep=true") ? "{'warnings':['it is final']}" : "{}")
                .replace('\'', '"'))) {
            String[] line = {
                "apply", "-f", file.toString(), "--prune", "--dry-run", "--admin-token", "t", "--server", server.url()
            };
            Main.commandLine("apply")
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute(line);
        }
        assertThat(err.toString()).contains("warning for acme: it is final");
    }

    @Test
    void aSafeApplyRefusesANodeThatCannotTellWhatIsInUse() throws IOException {
        Path file = Files.writeString(dir.resolve("acme.yaml"), "tenant: acme\n");
        Map<String, String> answers = Map.of("GET", "{'tenants':[{'tenant':'old'}]}");

        assertThat(run(answers, "apply", "-f", file.toString(), "--prune", "--yes", "--safe"))
                .isOne();
        assertThat(err.toString()).contains("--safe needs a node of format 5", "nothing was changed");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aChangeNamesTheNodesThatItDidNotReach() throws IOException {
        Map<String, String> answers = Map.of("DELETE", "{'changes':[],'nodesNotReached':['n2','n5']}");
        assertThat(run(answers, "key", "revoke", "acme", "app")).isZero();
        assertThat(err.toString()).contains("nodes not reached: n2, n5.");
    }

    @Test
    void aClusterThatAnEarlierReleaseRestoredDeletesNoBackupOfItsOriginal() throws IOException {
        backUp(3, 16_777_300, false);
        assertThat(new BackupFolder(dir).ids()).hasSize(3).contains("0", "1");
        assertThat(err.toString()).contains("is complete", "--delete 1");
        assertThat(run(Map.of(), "backup", dir.toString(), "--delete=0,1")).isZero();
        assertThat(new BackupFolder(dir).ids()).singleElement().asString().contains("_r");
    }
}
