package io.sluice.cli.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupIds;
import io.sluice.archive.BackupManifest;
import io.sluice.archive.BackupStore;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.ProgressLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes, lists and verifies backups. */
@Command(
        name = "backup",
        description = "Back up a running node or cluster. The command copies only the files that are missing in DIR.")
public final class BackupCommand implements Runnable {
    @Parameters(paramLabel = "DIR", description = "directory or s3://BUCKET/PREFIX for the backups of one cluster")
    private String dir = "";

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "retain this cluster's newest N backups, and delete its older backups")
    private @Nullable Integer keep;

    @Option(names = "--rate", paramLabel = "MB", description = "maximum copy rate, in MiB per second (default: 32)")
    private int rate = 32;

    @Option(names = "--full", description = "also copy the files that DIR already has, which renews their object lock")
    private boolean full;

    @Option(names = "--list", description = "only list the backups in DIR")
    private boolean list;

    @Option(names = "--verify", description = "only check every file of the backups in DIR")
    private boolean verify;

    @Option(
            names = "--prune",
            description =
                    "only delete unused files, and the backups that --keep does not retain; needs no running" + " node")
    private boolean prune;

    @Option(names = "--delete", paramLabel = "ID", split = ",", description = "only delete these backups")
    private List<String> delete = List.of();

    @Mixin
    private AdminOptions admin;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        if (rate < 1 || (keep != null && keep < 1)) {
            throw CliException.usage("--rate and --keep must be at least 1");
        }
        boolean deletes = prune || !delete.isEmpty();
        if ((keep != null || deletes) && (list || verify)) {
            throw CliException.usage("--keep, --prune and --delete change DIR: leave out --list and --verify");
        }
        if (full && (deletes || list || verify)) {
            throw CliException.usage("--full takes a backup: leave out --prune, --delete, --list and --verify");
        }
        if (keep != null && !delete.isEmpty()) {
            throw CliException.usage("give either --keep or --delete");
        }
        try (BackupStore store = BackupStore.at(dir, admin.environment())) {
            BackupFolder folder = new BackupFolder(store);
            if (list || verify) {
                inspect(folder);
            } else if (deletes) {
                prune(folder);
            } else {
                take(store, folder, admin.api());
            }
            if ((deletes || keep != null) && store.keepsDeletedFiles()) {
                warn("the bucket keeps versions, so deleting backups frees no space. Give it a"
                        + " lifecycle rule that expires noncurrent versions and expired delete markers, but"
                        + " no current objects. If it has one, allow this access key"
                        + " s3:GetLifecycleConfiguration.");
            }
        } catch (IOException e) {
            throw new CliException(describe(e));
        }
    }

    private void warn(String text) {
        spec.commandLine().getErr().println("warning: " + text);
    }

    private static String describe(IOException failure) {
        return failure instanceof FileSystemException
                ? "a file cannot be used (" + failure + "): check its permissions and the free disk space"
                : String.valueOf(failure.getMessage());
    }

    private void take(BackupStore store, BackupFolder folder, AdminApi api) throws IOException {
        Closeable lock = folder.lock();
        try (lock) {
            ProgressLine progress = new ProgressLine(spec.commandLine().getErr());

            BackupDownload download = new BackupDownload(api, folder, (long) rate << 20, full, progress);
            BackupManifest manifest = download.run(keep == null ? Integer.MAX_VALUE : keep);
            progress.end("Backup %s is complete and verified: %s bytes, of which %s were copied."
                    .formatted(
                            download.id(),
                            NumberText.count(manifest.bytes()),
                            NumberText.count(download.copiedBytes())));
            if (download.sharesFiles() && store.locksFiles()) {
                warn("the bucket has an object lock, and this backup relies on older files, whose locks"
                        + " end before its own. Add --full to write and lock each file again.");
            }
            if (admin.printsJson()) {
                admin.printer().print(row(download.id(), manifest).put("copiedBytes", download.copiedBytes()));
            }
            if (keep != null) {
                folder.delete(folder.displacedBy(download.id(), keep));
                if (BackupIds.newestOfEach(folder.ids()).size() > 1) {
                    admin.say("Backups of this cluster's original or of its copies stay: see --list and --delete.");
                }
            }
        }
    }

    private void prune(BackupFolder folder) throws IOException {
        if (!folder.exists()) {
            throw new IOException(dir + " contains no backups: name the directory that `sluice backup` wrote to");
        }
        Closeable lock = folder.lock();
        try (lock) {
            List<String> unwanted = new ArrayList<>();
            for (String id : delete) {
                unwanted.add(folder.choose(id));
            }
            if (keep != null) {
                for (String newest : BackupIds.newestOfEach(folder.ids())) {
                    unwanted.addAll(folder.surplus(BackupIds.branch(newest), keep));
                }
            }
            folder.delete(unwanted);
            admin.done(
                    AdminApi.JSON.valueToTree(Map.of("deleted", unwanted)),
                    "deleted " + unwanted.size() + " backups and all unused files; "
                            + folder.ids().size() + " backups stay");
        }
    }

    private void inspect(BackupFolder folder) throws IOException {
        Set<BackupManifest.Part> sound = new HashSet<>();
        ArrayNode rows = AdminApi.JSON.createArrayNode();
        int unusableCount = 0;
        for (String id : folder.requireIds()) {
            try {
                if (verify) {
                    folder.verify(id, sound, bytes -> {});
                    admin.say("Backup " + id + " is intact.");
                }
                rows.add(row(id, folder.manifest(id)));
            } catch (IOException e) {
                if (folder.ids().contains(id)) {
                    spec.commandLine().getErr().println(describe(e));
                    unusableCount++;
                } else {
                    admin.say("Backup " + id + " was deleted meanwhile.");
                }
            }
        }
        admin.printer().print(rows);
        if (unusableCount > 0) {
            throw new CliException(unusableCount + " of the backups in " + dir + " cannot be used");
        }
    }

    private static ObjectNode row(String id, BackupManifest manifest) {
        return AdminApi.JSON
                .createObjectNode()
                .put("id", id)
                .put("cluster", manifest.cluster())
                .put("taken", Instant.ofEpochMilli(manifest.takenMs()).toString())
                .put("bytes", manifest.bytes());
    }
}
