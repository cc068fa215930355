package io.sluice.tenantmanager.service.upkeep;

import io.sluice.config.HeapAccount;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases soft-deleted <em>items</em> for good, when their grace period has ended or their heap or disk is needed. Once
 * a second, {@link EraseChoice} chooses the queues, groups and subscriptions, and {@link KeyEraseChoice} the API keys.
 * This class then proposes the commands to the control log. It does so only while this node leads the control shard.
 * Safe for any thread.
 */
public final class ItemEraser implements AutoCloseable {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.ItemEraser");
    private static final long SCAN_INTERVAL_MS = 1_000;
    private static final int MAX_PER_COMMAND = 100;
    private static final int MAX_AT_ONCE = 2_000;
    private static final long UNKNOWN_DISK_BYTES = Long.MAX_VALUE / 2;

    /**
     * Soft-deleted items may always use 1/32 of the heap that is available to tenants, so that a nearly full heap does
     * not end the grace period of small queues.
     */
    private static final int HEAP_PARTS_ALWAYS_KEPT = 32;

    private final TenantManagerEnvironment parts;
    private final ControlState state;
    private final LongSupplier nowMs;
    private final Function<ControlCommand, Future<?>> propose;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final long timer;
    private volatile boolean leads;

    private record Batch(long tenantId, String reason) {}

    /** @param propose appends a command to the control log */
    public ItemEraser(
            TenantManagerEnvironment parts,
            ControlState state,
            LongSupplier nowMs,
            Function<ControlCommand, Future<?>> propose) {
        this.parts = parts;
        this.state = state;
        this.nowMs = nowMs;
        this.propose = propose;
        this.timer = parts.vertx().setPeriodic(SCAN_INTERVAL_MS, id -> scan());
    }

    public void lead(boolean now) {
        leads = now;
    }

    /** Returns whether a soft-deleted item with these contents would survive the next round of erasures. */
    public Future<Boolean> hasCapacityFor(TenantRecord tenant, KeptContents contents) {
        if (contents.messages() == 0) {
            return Future.succeededFuture(true);
        }
        DeletedItem added = hypotheticalItem(tenant, contents);
        return parts.vertx()
                .executeBlocking(() -> !choose(List.of(added), tenantsById()).containsKey(added), false);
    }

    /**
     * Returns the tenant's earlier deletions with messages that would be erased to free capacity for one with these
     * contents.
     */
    public Future<List<DeletedItem>> displacedBy(TenantRecord tenant, KeptContents contents) {
        if (contents.messages() == 0
                || state.offboarding().items().of(tenant.id()).isEmpty()) {
            return Future.succeededFuture(List.of());
        }
        DeletedItem added = hypotheticalItem(tenant, contents);
        return parts.vertx()
                .executeBlocking(
                        () -> {
                            Map<Long, TenantRecord> tenants = tenantsById();
                            Map<DeletedItem, String> anyway = choose(List.of(), tenants);
                            return choose(List.of(added), tenants).keySet().stream()
                                    .filter(item -> item.tenantId() == tenant.id() && item.id() != added.id())
                                    .filter(item -> item.mayHaveMessages() && !anyway.containsKey(item))
                                    .toList();
                        },
                        false);
    }

    private static DeletedItem hypotheticalItem(TenantRecord tenant, KeptContents contents) {
        return new DeletedItem(
                Long.MAX_VALUE, tenant.id(), "", List.of(), /* deletedMs= */ 0, "", Long.MAX_VALUE, contents, null);
    }

    private void scan() {
        Offboarding kept = state.offboarding();
        if (!leads || (kept.items().isEmpty() && kept.keys().isEmpty()) || !busy.compareAndSet(false, true)) {
            return;
        }
        parts.vertx()
                .executeBlocking(this::commands, false)
                .compose(commands ->
                        Future.join(commands.stream().map(propose::apply).toList()))
                .onFailure(failure -> LOG.warn(
                        "erasing deleted queues will be retried: {}. If this continues, check that a"
                                + " majority of the nodes runs",
                        failure.toString()))
                .onComplete(ended -> busy.set(false));
    }

    private List<ControlCommand> commands() {
        Map<Long, TenantRecord> tenants = tenantsById();
        Map<Batch, List<DeletedItem>> batches = new LinkedHashMap<>();
        choose(List.of(), tenants).entrySet().stream()
                .limit(MAX_AT_ONCE)
                .forEach(each -> batches.computeIfAbsent(
                                new Batch(each.getKey().tenantId(), each.getValue()), any -> new ArrayList<>())
                        .add(each.getKey()));
        List<ControlCommand> commands = keyCommands(tenants);
        batches.forEach((batch, items) -> {
            TenantRecord tenant = tenants.get(batch.tenantId);
            for (int from = 0; tenant != null && from < items.size(); from += MAX_PER_COMMAND) {
                commands.add(command(
                        tenant, items.subList(from, Math.min(items.size(), from + MAX_PER_COMMAND)), batch.reason));
            }
        });
        return commands;
    }

    private List<ControlCommand> keyCommands(Map<Long, TenantRecord> tenants) {
        List<ControlCommand> commands = new ArrayList<>();
        long heapBytes = parts.heap().capacityBytes() / HEAP_PARTS_ALWAYS_KEPT;
        KeyEraseChoice.of(state.offboarding().keys().all(), nowMs.getAsLong(), heapBytes)
                .forEach((tenantId, byReason) -> byReason.forEach((reason, ids) -> {
                    TenantRecord tenant = tenants.get(tenantId);
                    if (tenant != null && commands.size() < MAX_PER_COMMAND) {
                        List<Long> some = ids.stream().limit(MAX_AT_ONCE).toList();
                        commands.add(new KeptKeyCommand.EraseKeys(tenant.name(), tenantId, some, reason));
                    }
                }));
        return commands;
    }

    private static ControlCommand command(TenantRecord tenant, List<DeletedItem> items, String reason) {
        if (!reason.equals(EraseChoice.DUE)) {
            items.stream()
                    .filter(DeletedItem::mayHaveMessages)
                    .forEach(item -> LOG.warn(
                            "erasing deleted {} of tenant {} early: {}. It can no longer be undeleted"
                                    + " (docs/reference/deletion.md)",
                            item.describe(),
                            tenant.name(),
                            reason));
        }
        return new SoftDeleteCommand.EraseItems(
                tenant.name(), tenant.id(), items.stream().map(DeletedItem::id).toList(), reason);
    }

    /** Returns the active and the soft-deleted tenants. */
    private Map<Long, TenantRecord> tenantsById() {
        Map<Long, TenantRecord> tenants = new HashMap<>();
        state.tenants().values().forEach(tenant -> tenants.put(tenant.id(), tenant));
        state.offboarding().kept().forEach((id, deleted) -> tenants.put(id, deleted.record()));
        return tenants;
    }

    private Map<DeletedItem, String> choose(List<DeletedItem> added, Map<Long, TenantRecord> tenants) {
        List<DeletedItem> items = new ArrayList<>(state.offboarding().items().all());
        items.addAll(added);
        List<ClusterView.Node> nodes = parts.cluster().nodes().stream()
                .filter(node -> node.alive() && node.freeDiskBytes() >= 0)
                .toList();
        HeapAccount heap = parts.heap();
        // The heap account reflects a deletion or an erasure a moment later than the control state.
        long keptBytes = Math.max(
                heap.heldBytes(HeapAccount.KEPT) - state.offboarding().keys().heapBytes(),
                items.stream().mapToLong(EraseChoice::heapBytes).sum());
        long spareBytes = heap.uncrowdedBytes() - Math.max(0, heap.usedBytes() - keptBytes);
        return EraseChoice.of(
                items,
                nowMs.getAsLong(),
                new EraseChoice.Capacity(
                        Math.max(heap.capacityBytes() / HEAP_PARTS_ALWAYS_KEPT, spareBytes),
                        nodes.stream()
                                .mapToLong(ClusterView.Node::freeDiskBytes)
                                .reduce(UNKNOWN_DISK_BYTES, Math::min),
                        nodes.stream().anyMatch(ClusterView.Node::diskShort),
                        id -> storageQuota(tenants.get(id)),
                        this::isDeletedAndShortLived));
    }

    private boolean isDeletedAndShortLived(long tenantId) {
        DeletedTenant deleted = state.offboarding().kept().get(tenantId);
        return deleted != null && deleted.wasShortLived();
    }

    private long storageQuota(@Nullable TenantRecord tenant) {
        return tenant == null
                ? -1
                : Math.min(UNKNOWN_DISK_BYTES, state.effectiveLimits(tenant).quota(LimitName.STORAGE_BYTES));
    }

    @Override
    public void close() {
        leads = false;
        parts.vertx().cancelTimer(timer);
    }
}
