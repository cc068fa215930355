package io.sluice.tenantmanager.control.rules;

import io.sluice.config.LogSettings;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NodeCommand;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the command by which a starting node registers in the control shard. It also refuses any
 * command that needs a newer format version than all nodes allow. Each method returns a refusal or null.
 */
public final class ClusterRules {
    private ClusterRules() {}

    /**
     * Refuses a command that some node could not read from the control log.
     *
     * @param since the {@link FormatVersion} that a node must know for it
     */
    public static @Nullable Refused refuseNewer(int since, ClusterMap cluster) {
        if (since <= Math.max(1, cluster.version())) {
            return null;
        }
        String behind = cluster.members().stream()
                .filter(member -> member.version() < since)
                .map(ClusterMap.Member::id)
                .collect(Collectors.joining(", "));
        return new Refused(
                ControlResult.Reason.UNAVAILABLE,
                "",
                "this needs format version " + since + ", which is not yet allowed by " + behind + ": "
                        + FormatVersion.REMEDY);
    }

    /** Registers a node. The first such command forms the cluster, with the nodes and the shard count that it names. */
    public static @Nullable Refused enter(ChangeSet pending, NodeCommand.EnterNode enter) {
        ClusterMap before = pending.state().cluster();
        ClusterMap after = before;
        if (!before.isFormed()) {
            boolean invalid = enter.nodes().isEmpty()
                    || enter.shardCount() < 1
                    || enter.shardCount() > LogSettings.MAX_SHARDS
                    || enter.replicaCount() < 1;
            if (invalid) {
                return Refused.invalid("nodes", "a cluster has nodes, and 1 to " + LogSettings.MAX_SHARDS + " shards");
            }
            after = before.formed(enter.nodes(), enter.shardCount(), enter.replicaCount());
            pending.changes.add(
                    Change.create("cluster of " + enter.nodes() + " with " + after.replicas() + " for shards"));
        }
        if (after.removed().contains(enter.node())) {
            return Refused.conflict(
                    "", "node " + enter.node() + " was removed from the cluster: POST /v1/cluster/nodes adds it again");
        }
        if (enter.newSecret()) {
            after = after.withoutSecrets();
            pending.changes.add(Change.create("secret of the cluster"));
        }
        Refused unreadable = EncryptionRules.check(pending.encryption, enter);
        Refused refused = unreadable != null ? unreadable : ClusterSecretRules.check(after, enter);
        if (refused != null) {
            return refused;
        }
        if (after.number(enter.node()) == 0) {
            after = after.with(enter.node());
            pending.changes.add(Change.create("node " + enter.node()));
        }
        after = after.started(enter.node(), enter.version(), enter.secretIds());
        if (before.version() > 0 && after.version() > before.version()) {
            pending.changes.add(
                    Change.update("format version", String.valueOf(before.version()), String.valueOf(after.version())));
        }
        if (!after.equals(before)) {
            pending.cluster = after;
        }
        return null;
    }
}
