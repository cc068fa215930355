package io.sluice.tenantmanager;

import io.sluice.archive.Item;
import io.sluice.log.api.LogSeed;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.Restore;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes the first entries of a new cluster's control log, when an archive is imported while no node runs. The control
 * log is the Raft log that stores the definitions of tenants and the cluster's nodes. The caller adds the archive's
 * plans, tenants and audit records, and then calls {@link #finish}, which registers the nodes.
 *
 * <p><em>Invariants:</em> each entry is first applied to a private {@link ControlMachine}, and is written only if that
 * state machine accepts it. <em>Confined to:</em> one thread.
 */
public final class ControlSeed {
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private final EntryCodec codec = new EntryCodec();
    private final KeyMaterial material = new KeyMaterial();
    private final Set<Long> accounts = new HashSet<>();
    private final LogSeed log;
    private final long timeMs;
    private final int shardCount;
    private int idCount;

    /**
     * The ids that a restored tenant was given. The caller needs them to write the tenant's data shards.
     *
     * @param controlIndex the index of the entry that defines the tenant
     */
    public record Ids(long tenantId, long controlIndex, Map<String, GroupIds> groups) {}

    /** The ids of a restored group, and of its queues by name. */
    public record GroupIds(long groupId, int shard, Map<String, Long> queues) {}

    /** Creates a seed that writes all entries with the time {@code timeMs}. */
    public ControlSeed(LogSeed log, long timeMs, int shardCount) {
        this.log = log;
        this.timeMs = timeMs;
        this.shardCount = shardCount;
    }

    public void add(Item.Plan plan) throws IOException {
        append(new Restore(List.of(new Plan(plan.name(), limits(plan.limits()))), List.of(), List.of()));
    }

    public void add(Item.Audit audit) throws IOException {
        AuditRecord record = new AuditRecord(
                audit.sequence(),
                audit.timeMs(),
                audit.who(),
                audit.from(),
                audit.action(),
                audit.target(),
                audit.what(),
                audit.result());
        append(new Restore(List.of(), List.of(), List.of(record)));
    }

    /**
     * Appends a tenant and returns its new ids. Its groups and queues are marked as ready, so the caller must define
     * them in the data shards.
     */
    public Ids add(Item.Tenant tenant) throws IOException {
        if (state.tenant(tenant.name()) != null) {
            throw new IOException("tenant " + tenant.name() + " is defined twice");
        }
        long index = log.nextIndex();
        TenantRecord record = record(tenant);
        append(new Restore(List.of(), List.of(record), List.of()));
        Map<String, GroupIds> groups = new TreeMap<>();
        for (GroupRecord group : record.groups().values()) {
            Map<String, Long> queues = new TreeMap<>();
            group.queues().forEach((name, queue) -> queues.put(name, queue.id()));
            groups.put(group.name(), new GroupIds(group.id(), group.shard(), queues));
        }
        return new Ids(record.id(), index, groups);
    }

    /**
     * Appends the entries that register the nodes, checks the invariants of the control state, and finishes the log.
     *
     * @param nodes the sorted ids of the cluster's nodes
     * @param summary the description of the import in the audit log
     */
    public void finish(List<String> nodes, int replicaCount, String summary) throws IOException {
        append(new ControlCommand.Note("import archive", "cluster", summary));
        for (String node : nodes) {
            append(new NodeCommand.EnterNode(
                    node, FormatVersion.NEWEST, nodes, shardCount, replicaCount, List.of(), /* newSecret= */ false));
        }
        state.verify();
        log.finish();
    }

    private TenantRecord record(Item.Tenant tenant) throws IOException {
        long id = nextId();
        TreeMap<String, Key> keys = new TreeMap<>();
        for (Item.Key key : tenant.keys()) {
            Key.Secret secret = new Key.Secret(
                    nextId(), key.hash(), key.createdMs(), /* endsMs= */ 0, /* madeBy= */ "", /* sealed= */ null);
            keys.put(
                    key.name(),
                    new Key(
                            key.name(),
                            key.permissions(),
                            key.createdMs(),
                            key.hash(),
                            secret,
                            /* old= */ null,
                            /* signing= */ null,
                            /* expiry= */ null,
                            /* device= */ null));
        }
        TreeMap<String, GroupRecord> groups = new TreeMap<>();
        for (Item.Group group : tenant.groups()) {
            groups.put(group.name(), record(group));
        }
        return new TenantRecord(
                id,
                newAccount(),
                tenant.name(),
                tenant.displayName(),
                tenant.plan(),
                limits(tenant.limits()),
                tenant.weight(),
                tenant.suspended(),
                keys,
                groups,
                tenant.createdMs(),
                tenant.changedMs(),
                /* ownership= */ null,
                /* createdFormat= */ null);
    }

    private GroupRecord record(Item.Group group) throws IOException {
        long id = nextId();
        TreeMap<String, QueueRecord> queues = new TreeMap<>();
        for (Item.Queue queue : group.queues()) {
            QueueOptions options = QueueOptions.DEFAULT.with(queue.options());
            queues.put(
                    queue.name(),
                    new QueueRecord(
                            nextId(), queue.name(), options, new TreeMap<>(), log.nextIndex(), /* ready= */ true));
        }
        int shard = Math.floorMod(group.shard(), shardCount);
        return new GroupRecord(id, group.name(), GroupForm.ofLabel(group.form()), shard, /* ready= */ true, queues);
    }

    /** Returns a new id, built as {@link ControlMachine} builds it: the entry's log index, then a 16-bit counter. */
    private long nextId() throws IOException {
        if (idCount > 0xFFFF) {
            throw new IOException("a tenant has more than 65,535 keys, groups and queues");
        }
        return log.nextIndex() << 16 | idCount++;
    }

    private long newAccount() {
        long account = material.account();
        return accounts.add(account) ? account : newAccount();
    }

    private static LimitSettings limits(Item.Limits limits) throws IOException {
        TreeMap<LimitName, Amount> amounts = new TreeMap<>();
        for (Map.Entry<String, Item.Amount> amount : limits.amounts().entrySet()) {
            LimitName name = LimitName.ofLabel(amount.getKey());
            if (name == null) {
                throw new IOException("unknown limit '" + amount.getKey() + "'");
            }
            amounts.put(
                    name,
                    new Amount(amount.getValue().value(), amount.getValue().burst()));
        }
        return new LimitSettings(amounts, limits.rejectOverRate());
    }

    private void append(ControlCommand command) throws IOException {
        ByteBuffer entry = codec.encode(new ControlEntry(timeMs, AuditRecord.NODES, "", "", command));
        if (machine.apply(log.nextIndex(), codec.decode(entry)).result() instanceof ControlResult.Refused refused) {
            throw new IOException(command.action() + " was refused: " + refused.message());
        }
        log.append(entry);
        idCount = 0;
    }
}
