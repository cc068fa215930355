package io.sluice.app.offline;

import io.sluice.app.start.StartRefused;
import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupIds;
import io.sluice.archive.BackupManifest;
import io.sluice.archive.BackupStore;
import io.sluice.format0.migrate.Progress;
import io.sluice.log.LogNodes;
import io.sluice.log.api.OfflineLog;
import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * {@code sluice restore}: makes data folders from a backup.
 *
 * @param environment has the settings of an object store
 */
public record RestoreCommand(RebuildOptions options, Map<String, String> environment) {
    /** Prints progress to {@code err}, and to {@code out} what has expired and how to start the result. */
    public void run(PrintStream out, PrintStream err) throws StartRefused {
        try (BackupStore store = BackupStore.at(options.sources().get(0), environment)) {
            out.println(restore(new BackupFolder(store), err));
        } catch (IOException | UncheckedIOException e) {
            throw NewFolder.refusal(e);
        }
    }

    private String restore(BackupFolder backups, PrintStream err) throws IOException, StartRefused {
        String id = backups.choose(options.options().get("--id"));
        BackupManifest manifest = backups.manifest(id);
        if (manifest.format() > FormatVersion.NEWEST) {
            throw new StartRefused("backup " + id + " has format " + manifest.format() + ": use a newer release");
        }
        NewFolder target = new NewFolder(options.to(), options.from());
        target.check();
        List<String> newest = BackupIds.newestOfEach(backups.ids());
        if (newest.size() > 1) {
            err.println("an original and clusters restored from it have backups here; --id chooses among their newest: "
                    + String.join(", ", newest));
        }
        // A download is checked as it arrives.
        if (!options.from().isEmpty()) {
            backups.verify(id, progress("verifying backup " + id, manifest, err));
        }
        LongConsumer copied = progress("copying backup " + id, manifest, err);
        return target.fill(scratch -> {
            try (ClusterRebuild rebuild = new ClusterRebuild(options, null, err)) {
                rebuild.load(
                        name -> open(backups, id, log(manifest, name), scratch.resolve(name), copied),
                        "from backup " + id);
                rebuild.restoredFrom(id, manifest);
                rebuild.branchOff();
                return "Restored the state of " + Instant.ofEpochMilli(manifest.takenMs()) + ".\n"
                        + rebuild.settleExpiry() + rebuild.write(manifest.cluster());
            }
        });
    }

    private static LongConsumer progress(String step, BackupManifest manifest, PrintStream err) {
        Progress progress = new Progress(err::println);
        progress.step(step);
        AtomicLong doneBytes = new AtomicLong();
        return bytes -> {
            doneBytes.addAndGet(bytes);
            progress.now(() -> "read " + doneBytes + " of " + manifest.bytes() + " bytes");
        };
    }

    private static BackupManifest.Log log(BackupManifest manifest, String name) throws IOException {
        return manifest.logs().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("the backup lacks " + name + ": use another one (--id)"));
    }

    private static OfflineLog open(
            BackupFolder backups, String id, BackupManifest.Log log, Path folder, LongConsumer progress)
            throws IOException {
        for (BackupManifest.Part part : log.files()) {
            Path copy = folder.resolve(part.name());
            Files.createDirectories(copy.getParent());
            backups.read(id, log, part, copy);
            progress.accept(part.bytes());
        }
        return LogNodes.openImage(folder, log.snapshotIndex(), log.lastIndex(), log.term());
    }
}
