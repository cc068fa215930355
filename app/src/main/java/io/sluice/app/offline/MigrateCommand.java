package io.sluice.app.offline;

import io.sluice.app.folder.ClusterSecret;
import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.DurableFile;
import io.sluice.app.folder.KnownShards;
import io.sluice.app.folder.StoredSecret;
import io.sluice.app.start.StartRefused;
import io.sluice.archive.ArchiveReader;
import io.sluice.format0.migrate.OldCluster;
import io.sluice.format0.migrate.Progress;
import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** {@code sluice migrate}: exports data folders of format 0 as an archive, and imports that into new ones. */
public record MigrateCommand(List<Path> from, Path to, Path release) {
    /** That of a node with default settings, which also takes the largest definition of a tenant. */
    private static final int SEGMENT_BYTES = 32 << 20;

    /** Null unless the arguments are {@code OLD… NEW --release DIR}. */
    public static @Nullable MigrateCommand parse(List<String> args) {
        List<Path> folders = new ArrayList<>();
        String release = null;
        for (var next = args.iterator(); next.hasNext(); ) {
            String arg = next.next();
            if (arg.equals("--release") && next.hasNext()) {
                release = next.next();
            } else if (arg.startsWith("--release=")) {
                release = arg.substring("--release=".length());
            } else if (arg.startsWith("-")) {
                return null;
            } else {
                folders.add(Path.of(arg));
            }
        }
        if (release == null || folders.size() < 2) {
            return null;
        }
        Path to = folders.remove(folders.size() - 1);
        return new MigrateCommand(folders, to, Path.of(release));
    }

    /** Prints progress to {@code err}, and how to start the result to {@code out}. */
    public void run(PrintStream out, PrintStream err) throws StartRefused {
        // The older release runs without a logger, and its logging library would warn of that.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        Progress progress = new Progress(err::println);
        try (OldCluster old = new OldCluster(from, release, progress)) {
            out.println(new NewFolder(to, from).fill(scratch -> migrate(old, scratch, progress)));
        } catch (IOException | UncheckedIOException e) {
            throw NewFolder.refusal(e);
        }
    }

    private String migrate(OldCluster old, Path scratch, Progress progress) throws IOException, StartRefused {
        Path archive = scratch.resolve("tenants.archive");
        OldCluster.Shape shape;
        try (OutputStream file = Files.newOutputStream(archive)) {
            shape = old.export(file, scratch);
        }
        SortedMap<String, Path> folders = new TreeMap<>();
        shape.nodes().forEach(node -> folders.put(node, shape.nodes().size() == 1 ? to : to.resolve(node)));
        StoredSecret.provide(to.resolve(ClusterSecret.FILE), "slc_");
        copyToken(old.adminToken(shape.nodes().get(0)), to);
        for (var node : folders.entrySet()) {
            Path folder = node.getValue();
            DataFolder.create(folder, node.getKey(), shape.name(), FormatVersion.NEWEST);
            KnownShards.write(folder, shape.shardCount());
            DurableFile.write(folder.resolve(ClusterSecret.FILE), Files.readString(to.resolve(ClusterSecret.FILE)));
            copyToken(old.adminToken(node.getKey()), folder);
        }
        int segmentBytes = Math.max(SEGMENT_BYTES, shape.segmentBytes());
        var target = new ArchiveImport.Target(folders, shape.shardCount(), shape.replicaCount(), segmentBytes);
        progress.step("importing " + shape.messageCount() + " messages");
        try (InputStream file = Files.newInputStream(archive);
                ArchiveImport importing = new ArchiveImport(target)) {
            String summary = importing.run(
                    new ArchiveReader(file),
                    System.currentTimeMillis(),
                    count -> progress.now(() -> "imported " + count + " of " + shape.messageCount() + " messages"));
            return "Migrated " + summary + ".\n" + howToStart(shape);
        }
    }

    private static void copyToken(Optional<Path> token, Path folder) throws IOException {
        if (token.isPresent()) {
            DurableFile.write(folder.resolve("admin.token"), Files.readString(token.get()));
        }
    }

    private String howToStart(OldCluster.Shape shape) {
        if (shape.nodes().size() == 1) {
            return "Start the node with its former settings: ./sluice up --data " + to;
        }
        String nodes = String.join(", ", shape.nodes());
        return to + " has a data directory for each node: " + nodes
                + ". Each contains the new cluster secret.\nCopy each directory to its node, and start all"
                + " with their former settings: ./sluice up --data DIR\ncluster.nodes must name exactly"
                + " these nodes: " + nodes + ".";
    }
}
