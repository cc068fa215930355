package io.sluice.format0.migrate;

import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The data folder of one node of format 0. It is only read, and no node can start on it until it is closed. */
record OldFolder(
        Path path, String node, String cluster, @Nullable FileChannel lock) implements Closeable {
    private static final String IDENTITY = "node.properties";

    /** The folder itself if it is that of a node, else the nodes' folders in it. */
    static List<Path> find(Path given) throws IOException {
        List<Path> found = isOfNode(given)
                ? List.of(given)
                : Folders.list(given).stream().filter(OldFolder::isOfNode).toList();
        if (found.isEmpty()) {
            throw new IOException(given + " is not a data directory, since it has no " + IDENTITY
                    + ": give the directory that the node had as --data");
        }
        return found;
    }

    private static boolean isOfNode(Path folder) {
        return Files.isRegularFile(folder.resolve(IDENTITY));
    }

    static OldFolder open(Path path) throws IOException {
        Properties identity = new Properties();
        try (Reader reader = Files.newBufferedReader(path.resolve(IDENTITY))) {
            identity.load(reader);
        }
        if (!"1".equals(identity.getProperty("format")) || Files.exists(path.resolve("known-shards"))) {
            throw new IOException(path + " is not of format 0 and needs no migration: start it with `./sluice up"
                    + " --data " + path + "`");
        }
        return new OldFolder(path, identity.getProperty("node", ""), identity.getProperty("cluster", ""), lock(path));
    }

    /** A shared lock needs no write access. A backup may lack the file. */
    private static @Nullable FileChannel lock(Path folder) throws IOException {
        Path file = folder.resolve("node.lock");
        if (!Files.exists(file)) {
            return null;
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, true) != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw new IOException(folder + " is given twice: name each node's directory once", e);
        }
        channel.close();
        throw new IOException("a node runs on " + folder + ": stop it, and all other nodes of its cluster, first");
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
