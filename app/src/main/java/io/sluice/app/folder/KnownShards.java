package io.sluice.app.folder;

import io.sluice.log.api.LogNode;
import io.sluice.tenantmanager.api.ClusterMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Counts, in the data folder, the shards of which this node may have had a replica, and creates its replicas of later
 * ones.
 *
 * <p>A missing replica of a counted shard may have been lost, so it must not simply vote. A later shard is newer than
 * the folder: this node cannot have lost anything of it.
 *
 * <p><em>Invariants:</em> a shard is counted on disk before its log is opened here. A new folder counts all shards that
 * exist. <em>Confined to:</em> one thread at a time.
 */
public final class KnownShards {
    private static final String FILE = "known-shards";

    private final Path file;
    private final String self;
    private final LogNode logs;

    public KnownShards(Path dataFolder, String self, LogNode logs) {
        this.file = dataFolder.resolve(FILE);
        this.self = self;
        this.logs = logs;
    }

    /** Whether the folder has shards and no count of them, as those of format 0 have. */
    static boolean hasUncounted(Path dataFolder) throws IOException {
        try (DirectoryStream<Path> shards = Files.newDirectoryStream(dataFolder, "shard-*")) {
            return shards.iterator().hasNext() && !Files.exists(dataFolder.resolve(FILE));
        }
    }

    /** Blocks. @param map no older than the entry with which this process entered the cluster */
    public void learn(ClusterMap map) throws IOException {
        int count = map.replicas().size();
        boolean isNew = !Files.exists(file);
        int known = isNew ? count : read();
        for (int shard = known; shard < count; shard++) {
            if (map.replicas().get(shard).contains(self)) {
                logs.create(ClusterMap.log(shard));
            }
        }
        if (isNew || known < count) {
            DurableFile.write(file, content(count));
        }
    }

    /** For a folder that is made with its replicas. */
    public static void write(Path dataFolder, int shardCount) throws IOException {
        DurableFile.write(dataFolder.resolve(FILE), content(shardCount));
    }

    private int read() throws IOException {
        String found = Files.readString(file, StandardCharsets.ISO_8859_1);
        int count = (int) found.lines().count();
        if (count == 0 || !found.equals(content(count))) {
            throw new IOException(file + " is damaged: delete it, and start the node again");
        }
        return count;
    }

    /** A name on each line: unlike a number, that cannot turn into a lower count by a flipped bit. */
    private static String content(int count) {
        return IntStream.range(0, count)
                .mapToObj(shard -> ClusterMap.log(shard) + "\n")
                .collect(Collectors.joining());
    }
}
