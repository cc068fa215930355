package io.sluice.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.archive.BackupFolder;
import io.sluice.archive.BackupIds;
import io.sluice.archive.BackupManifest;
import io.sluice.archive.BackupManifest.Part;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.ProgressLine;
import io.sluice.protocol.FormatFeature;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Copies one backup from the admin API into a locked folder. <em>Confined to:</em> one thread, used once. */
final class BackupDownload {
    private static final int ATTEMPTS = 20;
    private static final long SECOND_NS = 1_000_000_000;

    /** A restore or a recovery advances the control log by about twice as many entries. */
    private static final long RESTORED_ENTRY_COUNT = 1 << 23;

    /** An estimate of the space that a backup needs beside its files. */
    private static final long MANIFEST_BYTES = 1 << 20;

    private final AdminApi api;
    private final BackupFolder folder;
    private final long bytesPerSecond;
    private final boolean full;
    private final ProgressLine progress;
    private final Instant begunAt = Instant.now();

    /** Sound segments of the last backup. The name of a segment is never used for other bytes. */
    private final Map<String, Part> known = new HashMap<>();

    /** The SHA-256 of each file that this backup has written. */
    private final Set<String> written = new HashSet<>();

    private boolean sharesFiles;
    private String branch = "";
    private String path = "";
    private long totalBytes;
    private long doneBytes;
    private long copiedBytes;

    /** @param full whether to write also the files that the folder has */
    BackupDownload(AdminApi api, BackupFolder folder, long bytesPerSecond, boolean full, ProgressLine progress) {
        this.api = api;
        this.folder = folder;
        this.bytesPerSecond = bytesPerSecond;
        this.full = full;
        this.progress = progress;
    }

    String id() {
        return BackupIds.of(begunAt, branch);
    }

    long copiedBytes() {
        return copiedBytes;
    }

    /** Whether it relies on a file that was written before it began. */
    boolean sharesFiles() {
        return sharesFiles;
    }

    /** @param keepCount this cluster's backups beyond so many are deleted first if the new one fits only then */
    BackupManifest run(int keepCount) throws IOException {
        JsonNode recorded = patiently(() -> api.get(AdminApi.path("backups"))).path("last");
        branch = recorded.path("branch")
                .asText(BackupIds.branch(recorded.path("id").asText()));
        List<String> own = folder.ids(branch);
        BackupManifest last = checkLast(own.isEmpty() ? folder.ids() : own);
        JsonNode begun = begin();
        if (last != null
                && !own.isEmpty()
                && aheadCount(last, begun) >= RESTORED_ENTRY_COUNT
                && FormatFeature.BACKUP_RECORDS.isIn(begun.path("format").asInt())) {
            // It was restored by an earlier release, or from an early format, and has no branch yet.
            branch = BackupIds.newBranch(begunAt);
            own = List.of();
            begun = begin();
        }
        if (own.isEmpty()) {
            known.clear();
        }
        BackupManifest manifest;
        try {
            if (last != null) {
                checkOwner(last, begun, !own.isEmpty(), !recorded.isMissingNode());
            }
            makeSpace(begun, last == null ? List.of() : last.parts(), keepCount);
            manifest = store(begun);
        } catch (IOException | RuntimeException e) {
            try {
                api.delete(path);
            } catch (CliException unreached) {
                e.addSuppressed(unreached);
            }
            throw e;
        }
        JsonNode record = AdminApi.JSON
                .createObjectNode()
                .put("takenMs", manifest.takenMs())
                .put("bytes", manifest.bytes());
        patiently(() -> api.post(path + "/finish", record));
        return manifest;
    }

    /** It ends one that is open. */
    private JsonNode begin() {
        path = AdminApi.path("backups", id());
        return patiently(() -> api.post(path, null));
    }

    /** A segment of the last backup needs no further space, except while it is being replaced. */
    private void makeSpace(JsonNode begun, List<Part> lastParts, int keepCount) {
        Set<String> storedNames = lastParts.stream().map(Part::name).collect(Collectors.toSet());
        long newBytes = MANIFEST_BYTES;
        long replacedBytes = 0;
        for (JsonNode log : begun.path("logs")) {
            for (JsonNode file : log.path("files")) {
                String name = file.path("name").asText();
                if (!name.startsWith("segments/") || !storedNames.contains(name)) {
                    newBytes += file.path("bytes").asLong();
                } else if (!known.containsKey(name)) {
                    replacedBytes = Math.max(replacedBytes, file.path("bytes").asLong());
                }
            }
        }
        try {
            folder.makeSpace(newBytes + replacedBytes, branch, keepCount);
        } catch (IOException e) {
            progress.end("No backup was deleted in advance: " + e.getMessage());
        }
    }

    private BackupManifest store(JsonNode begun) throws IOException {
        try {
            BackupManifest manifest = copyAll(begun);
            folder.commit(id(), manifest);
            return manifest;
        } catch (IOException e) {
            try {
                folder.abandon();
            } catch (IOException left) {
                e.addSuppressed(left);
            }
            throw e;
        }
    }

    /** Before the nodes keep files for this backup, since it may take long. */
    private @Nullable BackupManifest checkLast(List<String> ids) {
        BackupManifest last = null;
        for (int i = ids.size() - 1; i >= 0 && last == null; i--) {
            last = check(ids.get(i));
        }
        return last;
    }

    /** Returns null if the manifest cannot be read. */
    private @Nullable BackupManifest check(String lastId) {
        BackupManifest last = null;
        try {
            last = folder.manifest(lastId);
            for (Part part : last.parts()) {
                progress.update(() -> "checked " + known.size() + " files of the last backup", true);
                if (!full && part.name().startsWith("segments/") && folder.has(part)) {
                    known.put(part.name(), part);
                }
            }
        } catch (IOException e) {
            progress.end("Backup " + lastId + " cannot be used: " + e.getMessage());
        }
        return last;
    }

    /** By how many entries of the control log the cluster is ahead of that backup. */
    private static long aheadCount(BackupManifest last, JsonNode begun) {
        long aheadCount = 0;
        for (JsonNode log : begun.path("logs")) {
            if (log.path("name").asText().equals("control")) {
                aheadCount = log.path("lastIndex").asLong();
            }
        }
        for (BackupManifest.Log log : last.logs()) {
            if (log.name().equals("control")) {
                aheadCount -= log.lastIndex();
            }
        }
        return aheadCount;
    }

    /** Refuses a cluster that can be neither the one of that backup nor related to it. Clusters have no unique id. */
    private void checkOwner(BackupManifest last, JsonNode begun, boolean sameBranch, boolean hasRecord)
            throws IOException {
        String cluster = begun.at("/logs/0/cluster").asText();
        if (!last.cluster().equals(cluster)) {
            throw new IOException("%s contains backups of cluster '%s', not '%s': name another directory"
                    .formatted(folder.location(), last.cluster(), cluster));
        }
        boolean mayLackRecord = !branch.isEmpty() || !FormatFeature.BACKUP_RECORDS.isIn(last.format());
        if ((sameBranch && aheadCount(last, begun) < 0) || !(hasRecord || mayLackRecord)) {
            throw new IOException(folder.location() + " contains backups that cluster '" + cluster
                    + "' does not know, so it may have been recreated: restore one, or name another directory");
        }
    }

    private BackupManifest copyAll(JsonNode begun) throws IOException {
        totalBytes =
                begun.findValues("bytes").stream().mapToLong(JsonNode::asLong).sum();
        List<BackupManifest.Log> logs = new ArrayList<>();
        for (JsonNode log : begun.path("logs")) {
            List<Part> parts = new ArrayList<>();
            for (JsonNode file : log.path("files")) {
                Part part = known.get(file.path("name").asText());
                part = part == null ? copy(log, file) : part;
                parts.add(part);
                sharesFiles |= !written.contains(part.sha256());
                doneBytes += file.path("bytes").asLong();
            }
            logs.add(new BackupManifest.Log(
                    log.path("name").asText(),
                    log.path("term").asLong(),
                    log.path("snapshotIndex").asLong(),
                    log.path("lastIndex").asLong(),
                    parts));
        }
        return new BackupManifest(
                begun.at("/logs/0/cluster").asText(),
                begun.path("format").asInt(),
                begun.path("takenMs").asLong(),
                logs);
    }

    private Part copy(JsonNode log, JsonNode file) throws IOException {
        String name = file.path("name").asText();
        String query = "?node=" + log.path("node").asText() + "&log="
                + log.path("name").asText() + "&file=" + name;
        String sha256 = patiently(() -> api.get(path + "/checksum" + query))
                .path("sha256")
                .asText();
        Part part = new Part(name, file.path("bytes").asLong(), sha256);
        if (!written.contains(sha256) && (full || !folder.has(part))) {
            folder.add(part, out -> {
                for (long offset = 0; offset < part.bytes(); ) {
                    offset += copyPiece(query, offset, out);
                }
            });
            written.add(sha256);
            copiedBytes += part.bytes();
        }
        return part;
    }

    private int copyPiece(String query, long offset, OutputStream out) throws IOException {
        long startNs = System.nanoTime();
        byte[] piece = patiently(() -> api.bytes(path + "/content" + query + "&offset=" + offset));
        if (piece.length == 0) {
            throw new IOException("a file of the backup ends early (" + query + "): run the backup again");
        }
        out.write(piece);
        progress.update(
                () -> NumberText.count((doneBytes + offset) >> 20) + " of " + NumberText.count(totalBytes >> 20)
                        + " MB",
                true);
        sleepUntil(startNs + piece.length * SECOND_NS / bytesPerSecond);
        return piece.length;
    }

    /** Outlasts an election. */
    private <T> T patiently(Supplier<T> request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.get();
            } catch (CliException e) {
                if (!e.isUnavailable() || attempt == ATTEMPTS) {
                    throw e;
                }
                progress.update(() -> "waiting: " + e.getMessage(), true);
                sleepUntil(System.nanoTime() + SECOND_NS);
            }
        }
    }

    private static void sleepUntil(long endNs) {
        while (endNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }
}
