package io.sluice.app.offline;

import io.sluice.app.start.StartRefused;
import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupManifest;
import io.sluice.format0.migrate.Progress;
import io.sluice.log.LogNodes;
import io.sluice.log.api.OfflineLog;
import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** {@code sluice restore}: makes data folders from a backup. */
public record RestoreCommand(RebuildOptions options) {
    /** Prints progress to {@code err}, and how to start the result to {@code out}. */
    public void run(PrintStream out, PrintStream err) throws StartRefused {
        BackupFolder backups = new BackupFolder(options.from().get(0));
        NewFolder target = new NewFolder(options.to(), options.from());
        try {
            String id = backups.choose(options.options().get("--id"));
            BackupManifest manifest = backups.manifest(id);
            if (manifest.format() > FormatVersion.NEWEST) {
                throw new StartRefused("backup " + id + " has format " + manifest.format() + ": use a newer release");
            }
            target.check();
            Progress progress = new Progress(err::println);
            progress.step("verifying backup " + id);
            AtomicLong doneBytes = new AtomicLong();
            backups.verify(id, bytes -> {
                doneBytes.addAndGet(bytes);
                progress.now(() -> "verified " + doneBytes + " of " + manifest.bytes() + " bytes");
            });
            out.println(target.fill(scratch -> {
                try (ClusterRebuild rebuild = new ClusterRebuild(options, null, err)) {
                    rebuild.load(name -> open(backups, manifest, name, scratch.resolve(name)), "from backup " + id);
                    return "Restored the state of " + Instant.ofEpochMilli(manifest.takenMs()) + ".\n"
                            + rebuild.write(manifest.cluster());
                }
            }));
        } catch (IOException | UncheckedIOException e) {
            throw NewFolder.refusal(e);
        }
    }

    private static OfflineLog open(BackupFolder backups, BackupManifest manifest, String name, Path folder)
            throws IOException {
        BackupManifest.Log log = manifest.logs().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("the backup lacks " + name + ": use another one (--id)"));
        for (BackupManifest.Part part : log.files()) {
            Path copy = folder.resolve(part.name());
            Files.createDirectories(copy.getParent());
            // As a stream, since the copy must not inherit the mode of a read-only backup.
            try (InputStream in = Files.newInputStream(backups.file(part))) {
                Files.copy(in, copy);
            }
        }
        return LogNodes.openImage(folder, log.snapshotIndex(), log.lastIndex(), log.term());
    }
}
