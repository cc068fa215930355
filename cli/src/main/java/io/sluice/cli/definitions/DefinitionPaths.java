package io.sluice.cli.definitions;

import io.sluice.cli.terminal.CliException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Finds the files that paths name. It refuses too many or too large ones before any is read. */
final class DefinitionPaths {
    static final Path STANDARD_INPUT = Path.of("-");
    static final int MOST_TOTAL_MB = 64;

    private static final int MOST_ENTRIES = 200_000;
    private static final int MOST_LEVELS = 32;

    private final List<Path> files = new ArrayList<>();
    private int entryCount;
    private long totalBytes;

    private DefinitionPaths() {}

    static List<Path> files(List<Path> paths) {
        DefinitionPaths found = new DefinitionPaths();
        for (Path path : paths) {
            int before = found.files.size();
            try {
                if (!path.equals(STANDARD_INPUT) && Files.isDirectory(path)) {
                    found.addFolder(path, 0);
                } else {
                    found.add(path);
                }
            } catch (IOException | DirectoryIteratorException e) {
                throw new CliException(path + " cannot be read: " + e.getMessage());
            }
            if (found.files.size() == before) {
                // It may be a volume that is not mounted, whose tenants --prune would delete.
                throw new CliException(path + " has no .yaml, .yml or .json file: fill it, or leave it out");
            }
            Collections.sort(found.files.subList(before, found.files.size()));
        }
        return found.files;
    }

    /**
     * Returns the targets of the links {@code ..data} in these directories. Kubernetes updates a mounted ConfigMap by
     * replacing that link, so files that are read before and after an update are of different versions.
     */
    static List<Path> mountedVersions(List<Path> paths) {
        List<Path> versions = new ArrayList<>();
        for (Path path : paths) {
            Path link = path.resolve("..data");
            try {
                if (Files.isSymbolicLink(link)) {
                    versions.add(Files.readSymbolicLink(link));
                }
            } catch (IOException e) {
                throw new CliException(link + " cannot be read: " + e.getMessage());
            }
        }
        return versions;
    }

    /** Hidden entries are skipped: a checkout has workflows there, and a mounted ConfigMap has copies. */
    private void addFolder(Path folder, int level) throws IOException {
        if (level > MOST_LEVELS) {
            throw new IOException(
                    "its directories are nested more than " + MOST_LEVELS + " levels deep: check its links");
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(
                folder, entry -> !entry.getFileName().toString().startsWith("."))) {
            for (Path entry : entries) {
                if (++entryCount > MOST_ENTRIES) {
                    throw new IOException("there are more than " + MOST_ENTRIES + " files and directories: name fewer");
                } else if (Files.isDirectory(entry)) {
                    addFolder(entry, level + 1);
                } else if (entry.toString().matches("(?is).*\\.(ya?ml|json)")) {
                    if (!Files.isRegularFile(entry)) {
                        throw new IOException(entry + " is a pipe, a device or a broken link: remove it");
                    }
                    add(entry);
                }
            }
        }
    }

    private void add(Path file) throws IOException {
        if (file.equals(STANDARD_INPUT) && files.contains(file)) {
            throw CliException.usage("--file: standard input can be read only once");
        }
        totalBytes += Files.isRegularFile(file) ? Files.size(file) : 0;
        if (totalBytes > MOST_TOTAL_MB << 20) {
            throw new IOException("the files have more than " + MOST_TOTAL_MB + "MB together: apply them in parts");
        }
        files.add(file);
    }
}
