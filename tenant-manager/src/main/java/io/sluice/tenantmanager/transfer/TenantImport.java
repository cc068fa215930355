package io.sluice.tenantmanager.transfer;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.archive.ArchiveReader;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.StagedTenant;
import io.sluice.tenantmanager.control.tenants.TenantKeys;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.ExpiryReports;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Creates a new tenant from an archive that {@link TenantExport} wrote. It first <em>stages</em> the tenant: the
 * control shard stores its definitions, but clients cannot see it yet. It then sends the queue groups to the data
 * shards, and finally makes the tenant visible. <em>Confined to:</em> one thread, which it blocks; used once.
 */
final class TenantImport {
    /** Fits the smallest {@code log.maxEntryBytes}. */
    private static final int KEY_BATCH_BYTES = 64 * 1024;

    private static final long TIMEOUT_MS = 30_000;

    private final ControlService control;
    private final DataShards shards;
    private final TenantManifest manifest;
    private final ArchivedGroups groups;
    private final ImportStep.BeginImport begin;

    /**
     * The API keys that are appended to the control log in batches of their own, because the tenant with all its keys
     * might not fit into one log entry.
     */
    private final List<Key> separateKeys;

    private final KeyMaterial material = new KeyMaterial();
    private final List<String> notes = new ArrayList<>();

    /** Reads the archive's manifest, and checks that the control shard would accept the tenant. */
    TenantImport(
            ControlService control,
            DataShards shards,
            String node,
            ArchiveReader archive,
            ImportOrder order,
            ImportMemory memory)
            throws IOException {
        if (order.holdExpiry() && !control.state().has(FormatFeature.EXPIRY_HOLDS)) {
            throw new TransferRefused(new Refused(ControlResult.Reason.CONFLICT, "", ExpiryReports.NEEDS_FORMAT));
        }
        this.control = control;
        this.shards = shards;
        this.manifest = TenantManifest.read(archive, control.state().cluster().version());
        memory.partEnded();
        this.groups = new ArchivedGroups(archive, shards, control.nowMs(), order.holdExpiry(), memory);
        TenantKeys keys = manifest.tenant().keyTable();
        this.separateKeys = FormatFeature.DEVICE_KEYS.isIn(
                        control.state().cluster().version())
                ? keys.values().stream().filter(key -> key.signing() == null).toList()
                : List.of();
        TenantRecord tenant =
                control.state().has(FormatFeature.KAFKA) ? manifest.tenant().withLastingIds() : manifest.tenant();
        this.begin = new ImportStep.BeginImport(
                Objects.requireNonNullElse(order.name(), manifest.tenant().name()),
                tenant.withKeys(keys.without(separateKeys), tenant.changedMs()),
                node,
                shards.count());
        // The preview includes all API keys, because they need memory too.
        Waits.done(Future.succeededFuture(
                control.preview(new ImportStep.BeginImport(name(), manifest.tenant(), node, shards.count()))));
    }

    String name() {
        return begin.target();
    }

    /** Performs a dry run: reads and validates the rest of the archive, and changes nothing. */
    TransferSummary check() throws IOException {
        groups.read(manifest, manifest.tenant(), (group, command) -> {});
        finishing(manifest.tenant().id());
        return manifest.summary(name(), notes, groups.expiry()).without(groups.orphanedResults());
    }

    /** Performs the import. After a failure, {@link TenantTransfers} cancels the staged tenant. */
    TransferSummary run(Function<ControlCommand, Future<ControlResult>> log) throws IOException {
        long index = Waits.done(log.apply(begin)).index();
        TenantRecord copy = control.state().imports().stream()
                .map(StagedTenant::tenant)
                .filter(tenant -> ControlState.indexOf(tenant.id()) == index)
                .findAny()
                .orElseThrow(() -> TransferRefused.unavailable("a later import under the same name replaced this one"));
        sendKeys(copy.id(), log);
        groups.read(manifest, copy, this::send);
        ControlResult.Done done = Waits.done(log.apply(finishing(copy.id())));
        if (!Waits.on(
                "the shards", control.awaitTasks(done.tasks(), TIMEOUT_MS).eventually(control::awaitOtherNodes))) {
            notes.add("some queues are not ready yet: GET /v1/pending says what they wait for");
        }
        return manifest.summary(name(), notes, groups.expiry()).without(groups.orphanedResults());
    }

    private void sendKeys(long tenantId, Function<ControlCommand, Future<ControlResult>> log) throws IOException {
        ObjectMapper mapper = EntryCodec.mapper();
        int end = 0;
        while (end < separateKeys.size()) {
            int first = end;
            int bytes = 0;
            while (end < separateKeys.size() && bytes < KEY_BATCH_BYTES) {
                bytes += mapper.writeValueAsBytes(separateKeys.get(end++)).length;
            }
            Waits.done(log.apply(new ImportStep.ImportKeys(name(), tenantId, separateKeys.subList(first, end))));
        }
    }

    /**
     * Sends a command to a group's shard. These commands are idempotent, so one that gets no response, for example
     * during an election, is retransmitted.
     */
    private void send(GroupRecord group, ShardCommand command) throws IOException {
        String shard = "shard " + group.shard();
        Optional<ShardEvent.Failed> failed =
                Waits.retrying(TIMEOUT_MS, () -> Waits.on(shard, shards.tell(group.shard(), command)));
        if (failed.isPresent()) {
            throw new TransferRefused(new Refused(
                    ControlResult.Reason.CONFLICT,
                    "",
                    shard + " refused group '" + group.name() + "': "
                            + failed.get().message()));
        }
    }

    private ImportStep.FinishImport finishing(long tenantId) {
        Plan plan = control.state().plan(manifest.plan().name());
        if (!manifest.plan().equals(plan)) {
            notes.add("plan '" + manifest.plan().name() + "' "
                    + (plan == null ? "is new here" : "has other limits here, which apply"));
        }
        if (manifest.tenant().suspended()) {
            notes.add("the tenant is suspended, as it was: resume it");
        }
        List<Key> keys = begin.tenant().keys().values().stream()
                .map(key -> resealed(key, tenantId))
                .toList();
        return new ImportStep.FinishImport(
                name(),
                tenantId,
                keys,
                manifest.plan(),
                manifest.trust(),
                material.make().hash());
    }

    private Key resealed(Key key, long tenantId) {
        Key.Signing signing = key.signing();
        if (signing == null) {
            return key;
        }
        String oldId = signing.accessKeyId();
        String newId = control.state().hasAccessKeyId(oldId) ? material.accessKeyId() : oldId;
        if (!newId.equals(oldId)) {
            notes.add("signing key '" + key.name() + "' gets a new access key id, since " + oldId + " is in use");
        }
        Key copy = new Key(
                key.name(),
                key.permissions(),
                key.createdMs(),
                key.seed(),
                key.secret(),
                key.old(),
                new Key.Signing(newId, signing.group()),
                key.expiry(),
                key.device());
        for (Key.Secret secret : key.secrets().toList()) {
            String text = control.secrets().open(manifest.tenant().id(), oldId, String.valueOf(secret.sealed()));
            if (text != null) {
                copy = copy.sealedAs(secret.id(), control.secrets().seal(tenantId, newId, text));
            } else if (secret.equals(key.secret())) {
                notes.add("signing key '" + key.name()
                        + "' was encrypted by another cluster: rotate it before you use it");
            }
        }
        return copy;
    }
}
