package io.sluice.log.raft;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** The files that a machine wrote for a snapshot. */
public final class SnapshotFiles {
    private static final String SNAPSHOT_PREFIX = "snapshot_";

    private SnapshotFiles() {}

    /** Forces a file or a folder. */
    static void force(Path path) throws IOException {
        StandardOpenOption option = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, option)) {
            channel.force(true);
        }
    }

    /** Forces every file and folder below one; returns the files' names relative to it. */
    static List<String> forceAll(Path folder) throws IOException {
        List<Path> all;
        try (Stream<Path> walk = Files.walk(folder)) {
            all = walk.toList();
        }
        for (Path path : all) {
            force(path);
        }
        return all.stream()
                .filter(Files::isRegularFile)
                .map(file -> folder.relativize(file).toString())
                .toList();
    }

    static Path folder(Path log, long index) {
        return log.resolve("snapshots").resolve(SNAPSHOT_PREFIX + index);
    }

    /** 0 if the log has no snapshot. */
    public static long newestIndex(Path log) throws IOException {
        Path folder = log.resolve("snapshots");
        if (!Files.isDirectory(folder)) {
            return 0;
        }
        try (Stream<Path> snapshots = Files.list(folder)) {
            return snapshots
                    .map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> name.matches(SNAPSHOT_PREFIX + "\\d{1,18}"))
                    .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT_PREFIX.length())))
                    .max()
                    .orElse(0);
        }
    }
}
