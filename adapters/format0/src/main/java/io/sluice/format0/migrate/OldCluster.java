package io.sluice.format0.migrate;

import io.sluice.archive.ArchiveWriter;
import io.sluice.format0.migrate.OldJars.Old;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The stopped data folders of a node or a cluster of format 0, with the release that wrote them.
 *
 * <p><em>Invariants:</em> the folders are only read. The message of each {@link IOException} is a sentence for the
 * operator. <em>Confined to:</em> one thread.
 */
public final class OldCluster implements Closeable {
    private static final String CONTROL = "control";
    private static final String FINISH = ": start the older release, wait until that is finished, and stop it again";

    private final List<OldFolder> folders = new ArrayList<>();
    private final OldJars jars;
    private final Progress progress;

    /**
     * What the cluster was made of.
     *
     * @param nodes sorted ids, also of nodes whose folders were not given
     * @param segmentBytes size of its largest segment, which each of its entries fits
     */
    public record Shape(
            String name, List<String> nodes, int shardCount, int replicaCount, int segmentBytes, long messageCount) {}

    /** @param given folders of nodes, or folders that hold those @param release the built release of format 0 */
    public OldCluster(List<Path> given, Path release, Progress progress) throws IOException {
        this.progress = progress;
        try {
            for (Path path : given) {
                for (Path folder : OldFolder.find(path)) {
                    folders.add(OldFolder.open(folder));
                    checkFitsOthers(folders.get(folders.size() - 1));
                }
            }
            jars = OldJars.open(release);
        } catch (IOException e) {
            closeFolders();
            throw e;
        }
    }

    private void checkFitsOthers(OldFolder added) throws IOException {
        for (OldFolder other : folders.subList(0, folders.size() - 1)) {
            if (other.node().equals(added.node()) || !other.cluster().equals(added.cluster())) {
                throw new IOException(other.path() + " and " + added.path()
                        + " are not two nodes of one cluster: give one directory for each node of a cluster");
            }
        }
    }

    /** The file with the operator's token: the node's own, else that of any node. */
    public Optional<Path> adminToken(String node) {
        return folders.stream()
                .sorted(Comparator.comparing(folder -> !folder.node().equals(node)))
                .map(folder -> folder.path().resolve("admin.token"))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    /** Writes all tenants as an archive. @param scratch an empty folder, for copies of one log at a time */
    public Shape export(OutputStream target, Path scratch) throws IOException {
        OldControl control = readControl(scratch);
        ArchiveWriter archive = new ArchiveWriter(target, control.timeMs());
        control.export(archive);
        List<List<String>> holders = control.holders();
        long messageCount = 0;
        for (int shard = 0; shard < holders.size(); shard++) {
            messageCount += exportShard(shard, control, archive, scratch);
        }
        archive.finish();
        int replicaCount = holders.stream().mapToInt(List::size).max().orElseThrow();
        return new Shape(
                folders.get(0).cluster(), control.nodes(), holders.size(), replicaCount, segmentBytes(), messageCount);
    }

    private OldControl readControl(Path scratch) throws IOException {
        List<String> voting = new ArrayList<>();
        OldControl control;
        try (OldReplica replica = newest(CONTROL, scratch, voting)) {
            control = reading(CONTROL, replica.node(), () -> new OldControl(jars, replica));
        }
        if (control.holders().isEmpty()) {
            throw new IOException("no node ever served from " + folders.get(0).path()
                    + ", so there is nothing to migrate: start this release on an empty directory");
        }
        requireMajority(CONTROL, control.voters(), voting);
        List<String> pending = control.pending();
        if (!pending.isEmpty()) {
            throw new IOException("a change is pending (" + pending.get(0) + ")" + FINISH);
        }
        return control;
    }

    private long exportShard(int number, OldControl control, ArchiveWriter archive, Path scratch) throws IOException {
        String log = "shard-" + number;
        List<String> voting = new ArrayList<>();
        try (OldReplica replica = newest(log, scratch, voting)) {
            requireMajority(log, control.holders().get(number), voting);
            OldShard shard = reading(log, replica.node(), () -> new OldShard(jars, replica, log, progress));
            if (shard.hasMoves()) {
                throw new IOException("a move of a queue group is pending in " + log + FINISH);
            }
            for (Old tenant : control.tenants()) {
                for (Old group : tenant.call("groups").elements()) {
                    if (group.count("shard") == number) {
                        exportGroup(shard, tenant.text("name"), group, archive);
                    }
                }
            }
            progress.step(log + ": exported " + shard.messageCount() + " messages");
            return shard.messageCount();
        }
    }

    private static void exportGroup(OldShard shard, String tenant, Old group, ArchiveWriter archive)
            throws IOException {
        try {
            shard.export(tenant, group, archive);
        } catch (UncheckedIOException e) {
            throw new IOException(
                    "queue group " + tenant + ":" + group.text("name") + " cannot be exported: "
                            + e.getMessage() + "; check the free disk space, and the older data with `./sluice log"
                            + " verify` of that release",
                    e);
        }
    }

    /** @param voting gets the nodes whose replicas have a vote */
    private OldReplica newest(String log, Path scratch, List<String> voting) throws IOException {
        OldReplica newest = null;
        for (OldFolder folder : folders) {
            if (!Files.isDirectory(folder.path().resolve(log))) {
                continue;
            }
            progress.step(log + ": copying the replica of node " + folder.node());
            Path copy = scratch.resolve(log + "-" + folders.indexOf(folder));
            OldReplica replica = reading(log, folder.node(), () -> new OldReplica(jars, folder, log, copy));
            if (replica.votes()) {
                voting.add(folder.node());
            }
            boolean isNewer = newest == null || OldReplica.OLDEST_FIRST.compare(replica, newest) > 0;
            OldReplica older = isNewer ? newest : replica;
            newest = isNewer ? replica : newest;
            if (older != null) {
                older.close();
            }
        }
        if (newest == null) {
            throw new IOException("none of the directories has " + log + ": give the directories of all nodes");
        }
        progress.step(log + ": replaying the replica of node " + newest.node() + " up to entry " + newest.lastIndex());
        return newest;
    }

    /** A minority may lack messages that were confirmed. */
    private static void requireMajority(String log, List<String> holders, List<String> voting) throws IOException {
        List<String> missing =
                holders.stream().filter(node -> !voting.contains(node)).toList();
        if (2 * missing.size() >= holders.size()) {
            throw new IOException("the replicas of " + log + " of nodes " + String.join(", ", missing)
                    + " are missing, and the others are no majority: give the directories of all nodes");
        }
    }

    private interface Reading<T> {
        T read() throws IOException;
    }

    private static <T> T reading(String log, String node, Reading<T> reading) throws IOException {
        try {
            return reading.read();
        } catch (IOException | UncheckedIOException e) {
            throw new IOException(
                    "the replica of " + log + " of node " + node + " cannot be copied and read (" + e.getMessage()
                            + "): check the free disk space; if the replica is damaged, leave that"
                            + " node's directory out",
                    e);
        }
    }

    private int segmentBytes() throws IOException {
        long largest = 0;
        for (OldFolder folder : folders) {
            for (Path log : Folders.list(folder.path())) {
                for (Path segment : Folders.list(log.resolve("segments"))) {
                    largest = Math.max(largest, Files.size(segment));
                }
            }
        }
        return Math.toIntExact(largest);
    }

    private void closeFolders() throws IOException {
        for (OldFolder folder : folders) {
            folder.close();
        }
    }

    @Override
    public void close() throws IOException {
        jars.close();
        closeFolders();
    }
}
