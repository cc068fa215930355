package io.sluice.archive;

import io.sluice.archive.BackupManifest.Part;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A folder of backups: {@code ID.manifest} for each, and their files in {@code objects}, named by their SHA-256.
 *
 * <p><em>Invariants:</em> a manifest exists only while all its files do. Writers hold {@link #lock}. <em>Confined
 * to:</em> one thread.
 */
public final class BackupFolder {
    public static final String MARKER = "backup.lock";
    public static final String OBJECTS = "objects/";

    private static final String SUFFIX = ".manifest";
    private static final int READ_ATTEMPTS = 3;
    /** What file systems, filers and desktops put into an empty share, such as .snapshot, #recycle and @eaDir. */
    private static final String OF_SYSTEM =
            "(?i)[.#@$~].*|lost\\+found|System Volume Information|Thumbs\\.db|desktop\\.ini"
                    + "|Network Trash Folder|Temporary Items";

    private final BackupStore store;
    private BackupStore.WriteLock lock = () -> {};

    public BackupFolder(BackupStore store) {
        this.store = store;
    }

    public BackupFolder(Path path) {
        this(new DiskStore(path));
    }

    /** As people name it. */
    public String location() {
        return store.describe("");
    }

    /** Makes the folder if needed, and keeps other writers out until the result is closed. */
    public Closeable lock() throws IOException {
        Set<String> names = store.list("").keySet();
        Optional<String> foreign =
                names.stream().filter(name -> !name.matches(OF_SYSTEM)).findFirst();
        if (foreign.isPresent() && !names.contains(MARKER) && ids().isEmpty()) {
            throw new IOException(location() + " contains something other than backups (" + foreign.get()
                    + "): name a new or an empty directory");
        }
        lock = store.lock();
        return lock;
    }

    /** Whether a backup was ever begun here. */
    public boolean exists() throws IOException {
        return store.list("").containsKey(MARKER) || !ids().isEmpty();
    }

    /** Oldest first. */
    public List<String> ids() throws IOException {
        return store.list("").keySet().stream()
                .filter(name -> name.endsWith(SUFFIX) && !name.startsWith("."))
                .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                .toList();
    }

    /** Those of one branch; see {@link BackupIds}. */
    public List<String> ids(String branch) throws IOException {
        return ids().stream().filter(id -> BackupIds.branch(id).equals(branch)).toList();
    }

    /** As {@link #ids()}, but refuses a folder without backups. */
    public List<String> requireIds() throws IOException {
        List<String> ids = ids();
        if (ids.isEmpty()) {
            throw new IOException(
                    location() + " contains no complete backup: name the directory that `sluice backup` wrote to");
        }
        return ids;
    }

    /** Returns the id if there is such a backup; for null, that of the newest, unless a mere copy took it. */
    public String choose(@Nullable String id) throws IOException {
        List<String> ids = requireIds();
        if (id != null && !ids.contains(id)) {
            throw new IOException(
                    location() + " has no backup '" + id + "': `sluice backup DIR --list` lists its backups");
        }
        String newest = ids.get(ids.size() - 1);
        if (id == null && !newest.equals(BackupIds.newestInService(ids))) {
            throw new IOException("the newest backup in " + location()
                    + " belongs to a restored copy that ran beside its original: give --id "
                    + BackupIds.newestInService(ids)
                    + " for the original, or --id " + newest + " for the copy");
        }
        return id == null ? newest : id;
    }

    public BackupManifest manifest(String id) throws IOException {
        try (InputStream in = store.open(id + SUFFIX)) {
            return BackupManifest.read(in, store.describe(id + SUFFIX));
        }
    }

    private static Fingerprint fingerprint(Part part) {
        return new Fingerprint(part.bytes(), part.sha256());
    }

    public boolean has(Part part) throws IOException {
        return store.has(OBJECTS + part.sha256(), fingerprint(part));
    }

    /**
     * Reads the files of a backup.
     *
     * @param sound files that need no reading; it gets those that were read
     * @param progress told the size of each sound file
     * @throws IOException that names the first damaged file
     */
    public void verify(String id, Set<Part> sound, LongConsumer progress) throws IOException {
        for (BackupManifest.Log log : manifest(id).logs()) {
            for (Part part : log.files()) {
                if (!sound.contains(part)) {
                    read(id, log, part, null);
                    sound.add(part);
                }
                progress.accept(part.bytes());
            }
        }
    }

    public void verify(String id, LongConsumer progress) throws IOException {
        verify(id, new HashSet<>(), progress);
    }

    /** Checks one file, and copies it if there is a target. A transfer that breaks off is repeated. */
    public void read(String id, BackupManifest.Log log, Part part, @Nullable Path target) throws IOException {
        String name = OBJECTS + part.sha256();
        String problem = null;
        for (int attempt = 1; attempt <= READ_ATTEMPTS; attempt++) {
            try (InputStream in = store.open(name);
                    OutputStream out =
                            target == null ? OutputStream.nullOutputStream() : Files.newOutputStream(target)) {
                problem = fingerprint(part).mismatch(Fingerprint.copy(in, out));
                if (problem == null) {
                    return;
                }
            } catch (NoSuchFileException e) {
                problem = "is missing";
            } catch (IOException e) {
                if (attempt == READ_ATTEMPTS) {
                    throw e;
                }
            }
        }
        if (!ids().contains(id)) {
            throw new IOException("backup " + id + " was deleted while it was read: use another one");
        }
        throw new IOException("backup %s is damaged: %s (%s of %s) %s; use another backup, or another copy of that file"
                .formatted(id, store.describe(name), part.name(), log.name(), problem));
    }

    public void add(Part part, BackupStore.Content content) throws IOException {
        if (lock.isLost()) {
            throw StoreLease.takenOver(store);
        }
        store.put(OBJECTS + part.sha256(), fingerprint(part), content);
    }

    /** Completes a backup whose files were all added or found. Throws if one is gone, or the lock was lost. */
    public void commit(String id, BackupManifest manifest) throws IOException {
        byte[] bytes = manifest.encode();
        BackupManifest.read(new ByteArrayInputStream(bytes), store.describe(id + SUFFIX));
        lock.confirm();
        if (lacksFiles(manifest)) {
            throw incomplete(id);
        }
        store.put(id + SUFFIX, Fingerprint.of(bytes), out -> out.write(bytes));
        // That write may have been late. A whole backup stays even then: another writer may have kept only this one.
        if (lacksFiles(manifest)) {
            store.delete(id + SUFFIX);
            throw incomplete(id);
        }
        checkAfterWriting(lock::confirm);
    }

    private boolean lacksFiles(BackupManifest manifest) throws IOException {
        Set<String> stored = store.list(OBJECTS).keySet();
        return manifest.parts().stream().anyMatch(part -> !stored.contains(part.sha256()));
    }

    private IOException incomplete(String id) {
        return new IOException("files of backup " + id + " were deleted from " + location()
                + " while it was taken, so it was abandoned: run it again");
    }

    /** No store can refuse a request that arrives after its sender has lost the lock. */
    private static void checkAfterWriting(LockCheck check) throws IOException {
        try {
            check.run();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ", and check the backups with --verify", e);
        }
    }

    private interface LockCheck {
        void run() throws IOException;
    }

    /** The backups to delete so that {@code keepCount} of its branch stay with this one. Throws if it is damaged. */
    public List<String> displacedBy(String id, int keepCount) throws IOException {
        // By its name a new backup may not be the last, if a clock was wrong.
        List<String> others = ids(BackupIds.branch(id)).stream()
                .filter(other -> !other.equals(id))
                .toList();
        if (others.size() < keepCount) {
            return List.of();
        }
        for (Part part : manifest(id).parts()) {
            if (!has(part)) {
                throw new IOException(
                        "backup " + id + " is damaged, so the older ones stay: see --verify and --delete");
            }
        }
        return others.subList(0, others.size() + 1 - keepCount);
    }

    /** The backups of a branch beyond its newest ones. Throws if there are any, and the very newest is damaged. */
    public List<String> surplus(String branch, int keepCount) throws IOException {
        List<String> ids = ids(branch);
        return ids.isEmpty() ? List.of() : displacedBy(ids.get(ids.size() - 1), keepCount);
    }

    /** Deletes the {@link #surplus} of a branch, but only if that is necessary and sufficient to store these bytes. */
    public void makeSpace(long bytes, String branch, int keepCount) throws IOException {
        long missingBytes = bytes - store.freeBytes();
        List<String> surplus = missingBytes > 0 ? surplus(branch, keepCount) : List.of();
        if (!surplus.isEmpty() && bytesOnlyIn(surplus) >= missingBytes) {
            delete(surplus);
        }
    }

    private long bytesOnlyIn(List<String> unwanted) throws IOException {
        Set<Fingerprint> freed = new HashSet<>();
        Set<Fingerprint> needed = new HashSet<>();
        for (String id : ids()) {
            Set<Fingerprint> files = unwanted.contains(id) ? freed : needed;
            manifest(id).parts().forEach(part -> files.add(fingerprint(part)));
        }
        freed.removeAll(needed);
        return freed.stream().mapToLong(Fingerprint::bytes).sum();
    }

    /** Frees a disk of what a failed backup has copied. In an object store it stays for the next one. */
    public void abandon() throws IOException {
        if (store instanceof DiskStore) {
            delete(List.of());
        }
    }

    /** Deletes these backups, and every file that no other one needs. It writes nothing. */
    public void delete(Collection<String> unwanted) throws IOException {
        Set<String> needed = new HashSet<>();
        for (String id : ids()) {
            if (!unwanted.contains(id)) {
                try {
                    manifest(id).parts().forEach(part -> needed.add(part.sha256()));
                } catch (IOException e) {
                    throw new IOException(
                            e.getMessage() + "; nothing was deleted: if that backup is lost, remove it with --delete "
                                    + id,
                            e);
                }
            }
        }
        List<String> names = new ArrayList<>();
        unwanted.forEach(id -> names.add(id + SUFFIX));
        store.list(OBJECTS).keySet().stream()
                .filter(name -> name.matches("[0-9a-f]{64}") && !needed.contains(name))
                .forEach(name -> names.add(OBJECTS + name));
        // The choice is right only if nobody else has written since the lock was taken.
        lock.confirm();
        for (String name : names) {
            store.delete(name);
            checkAfterWriting(lock::check);
        }
        checkAfterWriting(lock::confirm);
    }
}
