package io.sluice.log.raft;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Finds the directories of a log's snapshots, and fsyncs their files. */
public final class SnapshotFiles {
    private static final String SNAPSHOT_PREFIX = "snapshot_";

    private SnapshotFiles() {}

    /** Fsyncs a file or a directory. */
    static void force(Path path) throws IOException {
        StandardOpenOption option = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, option)) {
            channel.force(true);
        }
    }

    /** Fsyncs a directory and everything below it. Returns the relative names of the files. */
    static List<String> forceAll(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> walk = Files.walk(directory)) {
            all = walk.toList();
        }
        for (Path path : all) {
            force(path);
        }
        return all.stream()
                .filter(Files::isRegularFile)
                .map(file -> directory.relativize(file).toString())
                .toList();
    }

    static Path directory(Path log, long index) {
        return log.resolve("snapshots").resolve(SNAPSHOT_PREFIX + index);
    }

    /** Returns the index of the log's newest snapshot, or 0 if it has none. */
    public static long newestIndex(Path log) throws IOException {
        Path directory = log.resolve("snapshots");
        if (!Files.isDirectory(directory)) {
            return 0;
        }
        try (Stream<Path> snapshots = Files.list(directory)) {
            return snapshots
                    .map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> name.matches(SNAPSHOT_PREFIX + "\\d{1,18}"))
                    .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT_PREFIX.length())))
                    .max()
                    .orElse(0);
        }
    }
}
