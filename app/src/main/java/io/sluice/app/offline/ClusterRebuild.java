package io.sluice.app.offline;

import io.sluice.app.cluster.Membership;
import io.sluice.app.folder.ClusterSecret;
import io.sluice.app.folder.DataFolder;
import io.sluice.app.folder.DurableFile;
import io.sluice.app.folder.KnownShards;
import io.sluice.app.folder.StoredSecret;
import io.sluice.app.start.StartRefused;
import io.sluice.archive.BackupIds;
import io.sluice.archive.BackupManifest;
import io.sluice.config.TextFiles;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.OfflineLog;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.OfflineShards;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.tenantmanager.OfflineControl;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.ClusterMap;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Replays the logs of a former cluster, and writes data folders for new nodes. <em>Confined to:</em> one thread. */
final class ClusterRebuild implements Closeable {
    static final String TOKEN = "admin.token";

    private final RebuildOptions options;
    private final PrintStream progress;
    private final OfflineControl control;
    private final List<OfflineLog> logs = new ArrayList<>();
    private OfflineShards shards = new OfflineShards(0);

    /** Makes the working copy of a log. */
    interface Logs {
        OfflineLog open(String name) throws IOException;
    }

    /** @param usualSecret the file that counts unless an option names another */
    ClusterRebuild(RebuildOptions options, @Nullable Path usualSecret, PrintStream progress) throws IOException {
        this.options = options;
        this.progress = progress;
        this.control = new OfflineControl(secret(options, usualSecret));
    }

    private static ClusterKeys secret(RebuildOptions options, @Nullable Path usual) throws IOException {
        Path copy = options.to().resolve(ClusterSecret.FILE);
        String named = options.options().get("--secret");
        Path file = named == null ? usual : Path.of(named);
        if (options.has("--new-secret")) {
            StoredSecret.provide(copy, "slc_");
        } else if (file == null || !Files.exists(file)) {
            throw new IOException((file == null ? "a backup does not contain the cluster secret" : file + " is missing")
                    + ": name the former cluster.secret with --secret, or give --new-secret if it is lost");
        } else {
            DurableFile.write(copy, TextFiles.read(file));
        }
        try {
            return ClusterKeys.parse(Files.readString(copy));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is not a cluster secret: " + e.getMessage(), e);
        }
    }

    /** @param origin for the audit log */
    void load(Logs source, String origin) throws IOException {
        replay(source, ClusterMap.CONTROL, control.machine());
        ClusterMap former = control.cluster();
        if (!former.isFormed()) {
            throw new IOException("the control log is missing or empty, so no tenant is known: restore a backup");
        }
        if (!options.has("--new-secret") && !control.hasFormerSecret()) {
            throw new IOException("the secret lacks the key that the cluster used:"
                    + " name the cluster.secret of that time with --secret");
        }
        if (!control.canDecrypt()) {
            throw new IOException("messages are encrypted under a key that this secret lacks:"
                    + " name the former cluster.secret with --secret");
        }
        shards = new OfflineShards(former.replicas().size());
        for (int shard = 0; shard < former.replicas().size(); shard++) {
            replay(source, ClusterMap.log(shard), shards.machine(shard));
        }
        control.resetMembership(
                options.nodes(former.staying()), options.replicaCount(former), origin, System.currentTimeMillis());
    }

    private void replay(Logs source, String name, LogStateMachine machine) throws IOException {
        progress.println("reading " + name);
        OfflineLog log = source.open(name);
        logs.add(log);
        try {
            log.replay(machine);
        } catch (IOException | IllegalStateException e) {
            throw new IOException(name + " cannot be replayed: " + e.getMessage(), e);
        }
    }

    /** For logs that end at different moments: makes them fit together, and returns what may be lost. */
    List<String> align() throws IOException {
        List<String> losses = new ArrayList<>();
        losses.add("control: changes of tenants, API keys and queues after " + Instant.ofEpochMilli(control.timeMs()));
        for (int shard = 0; shard < control.cluster().replicas().size(); shard++) {
            long timeMs = shards.timeMs(shard);
            losses.add(ClusterMap.log(shard)
                    + (timeMs == 0
                            ? ": everything, since no survivor has an entry of it"
                            : ": publishes and acks after " + Instant.ofEpochMilli(timeMs)));
        }
        List<SurvivingGroup> groups = shards.align();
        losses.addAll(control.align(groups));
        losses.addAll(shards.clampCommittedOffsets(control.streams()));
        losses.addAll(shards.lowerLinkCursors(control.links()));
        control.lowerLinkStarts(shards.streamEnds());
        Map<Long, String> keyless = control.tenantsWithoutStorageKey();
        for (SurvivingGroup group : groups) {
            String tenant = keyless.get(group.tenantId());
            if (tenant != null) {
                for (String queue : shards.encryptedQueues(group, logs.get(group.shard() + 1))) {
                    losses.add("queue " + queue + " of tenant " + tenant + " has encrypted messages whose storage key"
                            + " is in no surviving log: restore a backup instead, or purge the queue after the start");
                }
            }
        }
        return losses;
    }

    /** Keeps the new cluster's backups apart from those of the former one. */
    void branchOff() {
        control.branchOff(BackupIds.newBranch(Instant.now()));
    }

    void restoredFrom(String id, BackupManifest source) {
        control.restoredFrom(id, source);
    }

    /** Holds expiry if the options ask for it. Returns lines about what is past its time. */
    String settleExpiry() {
        long nowMs = System.currentTimeMillis();
        boolean hold = options.has("--hold-expiry");
        List<String> deletions = control.overdueDeletions(nowMs);
        if (hold) {
            // A group must not change while its image is on the way to another shard.
            if (shards.isAnyGroupMoving()) {
                control.align(shards.align()).forEach(progress::println);
            }
            control.extendGrace(nowMs);
            if (control.raiseVersion(FormatFeature.EXPIRY_HOLDS.since())) {
                progress.println("--hold-expiry raises the format to " + FormatFeature.EXPIRY_HOLDS.since());
            }
            shards.holdExpiry();
        }
        return new ExpiryNotice(shards.overdue(nowMs), deletions, hold).text();
    }

    /** Returns how to start the new nodes. */
    String write(String formerCluster) throws IOException, StartRefused {
        if (!shards.dismissGroupMembers() || !shards.finishTransactions()) {
            // Ends the moves, since a moving group must not change.
            control.align(shards.align()).forEach(progress::println);
            shards.dismissGroupMembers();
            shards.finishTransactions();
        }
        ClusterMap map = control.cluster();
        String cluster = options.cluster(formerCluster);
        StoredSecret.provide(options.to().resolve(TOKEN), "sla_");
        for (String node : map.staying()) {
            DataFolder.create(folder(node), node, cluster, Math.max(1, map.version()));
        }
        progress.println("writing " + options.to());
        logs.get(0)
                .writeReplicas(
                        control.machine(),
                        control.lastIndex(),
                        new Membership("", map.staying()).controlMembers(),
                        folders(map.staying(), ClusterMap.CONTROL));
        for (int shard = 0; shard < map.replicas().size(); shard++) {
            List<String> holders = map.replicas().get(shard);
            OfflineLog log = logs.get(shard + 1);
            log.writeReplicas(
                    shards.machine(shard),
                    Math.max(1, log.lastIndex()),
                    new LogMembers(holders, List.of()),
                    folders(holders, ClusterMap.log(shard)));
        }
        for (String node : map.staying()) {
            KnownShards.write(folder(node), map.replicas().size());
            for (String name : List.of(TOKEN, ClusterSecret.FILE)) {
                DurableFile.write(
                        folder(node).resolve(name),
                        Files.readString(options.to().resolve(name)));
            }
        }
        return howToStart(map.staying(), cluster);
    }

    private Path folder(String node) {
        return control.cluster().members().size() == 1
                ? options.to()
                : options.to().resolve(node);
    }

    private List<Path> folders(List<String> nodes, String log) {
        return nodes.stream().map(node -> folder(node).resolve(log)).toList();
    }

    private String howToStart(List<String> nodes, String cluster) {
        StringBuilder text = new StringBuilder("Tenants: " + control.tenantCount() + ". ");
        text.append(
                nodes.size() == 1
                        ? "Start the node without cluster.nodes:\n"
                        : "Copy each directory to its node, and start all with exactly these ids in cluster.nodes:\n");
        nodes.forEach(node -> text.append(
                "  ./sluice up --data %s --node-id %s --cluster-name %s%n".formatted(folder(node), node, cluster)));
        int version = Math.max(1, control.cluster().version());
        if (version < FormatVersion.NEWEST) {
            text.append("The start raises the format to %d, unless each node has --cluster-hold-format-version %d.%n"
                    .formatted(FormatVersion.NEWEST, version));
        }
        return text + "Each directory has admin.token and cluster.secret; delete them if your settings name"
                + " others.\nNever start a former node beside the new ones.";
    }

    @Override
    public void close() throws IOException {
        for (OfflineLog log : logs) {
            log.close();
        }
    }
}
