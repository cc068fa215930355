package io.sluice.tenantmanager;

import io.sluice.archive.BackupIds;
import io.sluice.archive.BackupManifest;
import io.sluice.log.api.LogStateMachine;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DefinedLink;
import io.sluice.queuegroups.api.DefinedStream;
import io.sluice.queuegroups.api.SurvivingGroup;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.MembershipReset;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.RecordBackup;
import io.sluice.tenantmanager.control.rules.DefinedLinks;
import io.sluice.tenantmanager.control.rules.DefinedStreams;
import io.sluice.tenantmanager.control.rules.DefinitionAlignment;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.SigningSecrets;
import io.sluice.tenantmanager.directory.TenantDirectory;
import io.sluice.tenantmanager.service.ControlShard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Loads, inspects and changes the {@link ControlState} (tenants, definitions and nodes) while no node runs. It is used
 * by a <em>restore</em>, which starts from a backup, and by a <em>recovery</em>, which starts from the logs of
 * surviving nodes. The caller first replays the control log into {@link #machine}. The changes made here are not
 * appended to that log, so the caller must write a new snapshot afterwards.
 *
 * <p><em>Confined to:</em> one thread.
 */
public final class OfflineControl {
    private final ControlState state = new ControlState();
    private final ClusterKeys keys;
    private final LogStateMachine machine;

    /** @param keys the cluster's secret that the new nodes will use */
    public OfflineControl(ClusterKeys keys) {
        this.keys = keys;
        TenantDirectory directory = new TenantDirectory(state, new SigningSecrets(keys), state::timeMs);
        this.machine = new ControlShard(state, new ControlMachine(state), directory);
    }

    /** Returns the state machine into which the caller replays the control log. */
    public LogStateMachine machine() {
        return machine;
    }

    public ClusterMap cluster() {
        return state.cluster();
    }

    public long lastIndex() {
        return state.lastIndex();
    }

    public long timeMs() {
        return state.timeMs();
    }

    public int tenantCount() {
        return state.tenants().size();
    }

    /**
     * Returns whether the new cluster secret includes the key with which each former node encrypted. A secret may list
     * several keys, and a node encrypts with the first.
     */
    public boolean hasFormerSecret() {
        return cluster().members().stream()
                .flatMap(member -> member.secretIds().stream().limit(1))
                .allMatch(keys.ids()::contains);
    }

    /** Returns whether the new secret can decrypt every storage key, and so all messages that are encrypted at rest. */
    public boolean canDecrypt() {
        List<String> ids = keys.ids();
        return state.encryption().keys().values().stream().allMatch(key -> ids.contains(key.clusterKey()));
    }

    /** Returns the names of the live and soft-deleted tenants that have no storage key, by tenant id. */
    public Map<Long, String> tenantsWithoutStorageKey() {
        Map<Long, String> names = new HashMap<>();
        state.tenants().values().forEach(tenant -> names.put(tenant.id(), tenant.name()));
        state.offboarding()
                .kept()
                .forEach((id, kept) -> names.put(id, kept.record().name() + " (deleted)"));
        state.encryption().keys().keySet().forEach(names::remove);
        return names;
    }

    /**
     * Replaces the cluster's nodes, and spreads the shards over the new ones.
     *
     * @param origin the source of the restore, for the audit log
     */
    public void resetMembership(List<String> nodes, int replicaCount, String origin, long nowMs) {
        MembershipReset.apply(
                state,
                nodes,
                replicaCount,
                keys.ids(),
                new ControlCommand.Note("restore cluster", "cluster", origin),
                nowMs);
    }

    /**
     * Reconciles the queue definitions of the control state with those found in the data shards. They may differ
     * because each log may have lost a different number of its last entries. Call it after {@link #resetMembership}.
     *
     * <p>This method changes only the control state, in which it replaces the open shard tasks. The shards execute the
     * new tasks once the cluster runs. The tasks create the groups and queues that a shard lacks, and delete those that
     * the control state does not define, <em>with their messages</em>.
     *
     * @return a description of each loss, for the operator
     */
    public List<String> align(List<SurvivingGroup> found) {
        return DefinitionAlignment.align(state, found);
    }

    /** Returns the streams of all tenants, including soft-deleted ones. */
    public List<DefinedStream> streams() {
        return DefinedStreams.of(state);
    }

    /** Returns the links, which copy a stream into another tenant's queue, that have ever started to copy. */
    public List<DefinedLink> links() {
        return new DefinedLinks(state).all();
    }

    /** Lowers each link's start offsets to the end offsets of its source stream, which are given by queue id. */
    public void lowerLinkStarts(Map<Long, Long> ends) {
        new DefinedLinks(state).lowerStarts(ends);
    }

    /**
     * Records the backup from which this state was restored as the cluster's most recent backup. Does nothing until the
     * cluster enables {@code BACKUP_RECORDS}.
     */
    public void restoredFrom(String id, BackupManifest source) {
        if (state.has(FormatFeature.BACKUP_RECORDS)) {
            state.lastBackup(new RecordBackup(id, source.takenMs(), source.bytes()));
        }
    }

    /**
     * Appends a branch name to the id of the last backup, if there is one. Later backups inherit the name, which tells
     * them apart from the backups of the original cluster.
     */
    public void branchOff(String branch) {
        RecordBackup last = state.lastBackup();
        if (last != null) {
            state.lastBackup(new RecordBackup(BackupIds.inherited(last.id(), branch), last.takenMs(), last.bytes()));
        }
    }

    /**
     * Describes the soft-deleted tenants, queue groups, queues, subscriptions and API keys whose grace period has ended
     * at that time.
     */
    public List<String> overdueDeletions(long nowMs) {
        Map<Long, String> names = new HashMap<>();
        state.tenants().values().forEach(tenant -> names.put(tenant.id(), "tenant " + tenant.name()));
        Stream<String> tenants = state.offboarding().kept().values().stream()
                .filter(kept -> kept.purgeMs() <= nowMs)
                .map(kept -> "tenant " + kept.record().name());
        Stream<String> items = state.offboarding().items().all().stream()
                .filter(item -> item.eraseMs() <= nowMs)
                .map(item -> item.describe() + " of " + names.getOrDefault(item.tenantId(), "a deleted tenant"));
        Stream<String> keys = state.offboarding().keys().all().stream()
                .filter(kept -> kept.eraseMs() <= nowMs)
                .map(kept ->
                        "key " + kept.key().name() + " of " + names.getOrDefault(kept.tenantId(), "a deleted tenant"));
        return Stream.concat(Stream.concat(tenants, items), keys).toList();
    }

    /** Extends every grace period by the time since the last entry, so that the downtime does not count. */
    public void extendGrace(long nowMs) {
        long awayMs = Math.max(0, nowMs - state.timeMs());
        List.copyOf(state.offboarding().kept().values())
                .forEach(kept -> state.offboarding().keep(kept.keptLonger(awayMs)));
        state.offboarding().items().keepLonger(awayMs);
        state.offboarding().keys().keepLonger(awayMs);
    }

    /**
     * Raises the cluster's format version, and returns whether it was lower. Call it after {@link #resetMembership}.
     */
    public boolean raiseVersion(int version) {
        boolean lower = cluster().version() < version;
        if (lower) {
            cluster()
                    .members()
                    .forEach(member -> state.cluster(cluster().started(member.id(), version, member.secretIds())));
        }
        return lower;
    }
}
