package io.sluice.format0.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Lists, copies and deletes folders. */
public final class Folders {
    private Folders() {}

    /** Sorted; empty if there is no such folder. */
    public static List<Path> list(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    public static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** Snapshots link their segments; files that are links of each other stay so in the copy. */
    static void copy(Path from, Path to) throws IOException {
        copy(from, to, new HashMap<>());
    }

    private static void copy(Path from, Path to, Map<Object, Path> copied) throws IOException {
        BasicFileAttributes file = Files.readAttributes(from, BasicFileAttributes.class);
        if (file.isDirectory()) {
            Files.createDirectories(to);
            for (Path child : list(from)) {
                copy(child, to.resolve(name(child)), copied);
            }
            return;
        }
        Path same = file.fileKey() == null ? null : copied.putIfAbsent(file.fileKey(), to);
        if (same == null) {
            Files.copy(from, to);
            // The original may be a read-only backup.
            to.toFile().setWritable(true);
        } else {
            Files.createLink(to, same);
        }
    }

    /** Deletes a file, or a folder with all in it. */
    public static void delete(Path path) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
