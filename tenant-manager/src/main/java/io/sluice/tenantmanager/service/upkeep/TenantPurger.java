package io.sluice.tenantmanager.service.upkeep;

import io.sluice.config.HeapAccount;
import io.sluice.tenantmanager.control.DefinitionHeap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GraceTerms;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.ContentCounter;
import io.sluice.tenantmanager.service.upkeep.PurgeChoice.Kept;
import io.sluice.tenantmanager.service.upkeep.PurgeChoice.Purge;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * <em>Purges</em> soft-deleted tenants, which erases them for good, when their grace period has ended or their heap or
 * disk is needed. Once a second, {@link PurgeChoice} chooses the tenants, and this class proposes the commands to the
 * control log. It does so only while this node leads the control shard. Any node can call {@link #forecast} before a
 * deletion. Safe for any thread.
 */
public final class TenantPurger implements AutoCloseable {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.TenantPurger");
    private static final long SCAN_INTERVAL_MS = 1_000;
    private static final int MAX_AT_ONCE = 32;
    private static final int MAX_NAMED = 10;
    private static final long UNKNOWN_DISK_BYTES = Long.MAX_VALUE / 2;

    private final TenantManagerEnvironment parts;
    private final String self;
    private final ControlState state;
    private final LongSupplier nowMs;
    private final Function<ControlCommand, Future<ControlResult>> propose;
    private final DefinitionHeap memory;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final long timer;
    private volatile boolean leads;

    /** The outcome of a tenant's deletion. */
    public enum Fate {
        /** The tenant is soft-deleted with its grace period. It can still be among those that are purged next. */
        KEPT,
        /** The tenant has no messages, and there is no capacity to retain it, so it is purged at once. */
        PURGED,
        /**
         * The deletion is refused. There is no capacity for the grace period that it asks for, or the chosen grace
         * periods of other tenants leave none for its messages.
         */
        REFUSED
    }

    /**
     * The predicted outcome of a deletion.
     *
     * @param reason why the tenant itself does not fit; empty if it does
     * @param purges names the tenants that would be purged early, with reasons; empty if there are none
     */
    public record Forecast(Fate fate, String reason, String purges) {}

    /**
     * @param self id of this node; empty if it is alone
     * @param propose appends a command to the control log
     */
    public TenantPurger(
            TenantManagerEnvironment parts,
            String self,
            ControlState state,
            DefinitionHeap memory,
            LongSupplier nowMs,
            Function<ControlCommand, Future<ControlResult>> propose) {
        this.parts = parts;
        this.self = self;
        this.state = state;
        this.nowMs = nowMs;
        this.propose = propose;
        this.memory = memory;
        this.timer = parts.vertx().setPeriodic(SCAN_INTERVAL_MS, id -> scan());
    }

    public void lead(boolean now) {
        leads = now;
    }

    /** Forecasts which tenants would be purged early for lack of capacity if this tenant were deleted now. */
    public Future<Forecast> forecast(TenantRecord tenant, @Nullable TenantContents contents, GraceTerms terms) {
        DeletedTenant deleted = new DeletedTenant(
                tenant,
                nowMs.getAsLong(),
                "",
                Long.MAX_VALUE,
                contents,
                ClientTrust.NONE,
                null,
                /* dedicatedShard= */ -1,
                /* pinned= */ false,
                terms);
        return parts.vertx().executeBlocking(() -> forecast(deleted), false);
    }

    private Forecast forecast(DeletedTenant deleted) {
        List<Kept> kept = measureKept();
        Kept added = measure(deleted);
        PurgeChoice.Capacity capacity = capacity(kept, deleted);
        List<Purge> early = PurgeChoice.of(kept, added, nowMs.getAsLong(), capacity).stream()
                .filter(Purge::isEarly)
                .toList();
        Optional<Purge> own = early.stream()
                .filter(each -> each.kept().id() == deleted.record().id())
                .findAny();
        if (own.isEmpty()) {
            return new Forecast(Fate.KEPT, "", describe(early));
        }
        boolean empty = own.get().kept().messages() == 0;
        Fate fate = empty ? Fate.PURGED : Fate.KEPT;
        if (deleted.hasChosenGrace()
                || (!empty && PurgeChoice.fitsWithoutGuaranteed(kept, added, nowMs.getAsLong(), capacity))) {
            fate = Fate.REFUSED;
        }
        return new Forecast(fate, own.get().reason(), describe(early));
    }

    /** Names the tenants with the most messages first. */
    private static String describe(List<Purge> purges) {
        String names = purges.stream()
                .sorted(Comparator.comparingLong((Purge each) -> each.kept().messages())
                        .reversed())
                .limit(MAX_NAMED)
                .map(each -> each.kept().tenant().record().name() + " (" + each.reason() + ")")
                .collect(Collectors.joining(", "));
        return purges.size() > MAX_NAMED ? names + " and " + (purges.size() - MAX_NAMED) + " more" : names;
    }

    private void scan() {
        if (!leads || state.offboarding().kept().isEmpty() || !busy.compareAndSet(false, true)) {
            return;
        }
        parts.vertx()
                .executeBlocking(() -> choose().stream().limit(MAX_AT_ONCE).toList(), false)
                .compose(chosen ->
                        Future.join(chosen.stream().map(this::purge).toList()).map(chosen.size()))
                .onComplete(count -> {
                    busy.set(false);
                    if (count.failed()) {
                        LOG.warn(
                                "the purge of a deleted tenant will be retried: {}. If this continues,"
                                        + " check that a majority of the nodes runs",
                                count.cause().toString());
                    } else if (count.result() == MAX_AT_ONCE) {
                        scan();
                    }
                });
    }

    private List<Purge> choose() {
        List<Kept> kept = measureKept();
        return PurgeChoice.of(kept, null, nowMs.getAsLong(), capacity(kept, null));
    }

    private List<Kept> measureKept() {
        return state.offboarding().kept().values().stream().map(this::measure).toList();
    }

    private PurgeChoice.Capacity capacity(List<Kept> kept, @Nullable DeletedTenant added) {
        List<ClusterView.Node> nodes = parts.cluster().nodes().stream()
                .filter(node -> node.alive() && node.freeDiskBytes() >= 0)
                .toList();
        HeapAccount heap = parts.heap();
        long livingBytes = heap.usedBytes()
                - heap.heldBytes(HeapAccount.KEPT)
                - memory.advancedForNewTenantsBytes()
                - kept.stream().mapToLong(each -> heap.heldBytes(each.id())).sum()
                - (added == null ? 0 : heap.heldBytes(added.record().id()));
        return new PurgeChoice.Capacity(
                heap.capacityBytes() - livingBytes,
                Runtime.getRuntime().maxMemory(),
                nodes.stream().mapToLong(ClusterView.Node::freeDiskBytes).reduce(UNKNOWN_DISK_BYTES, Math::min),
                nodes.stream().anyMatch(ClusterView.Node::diskShort));
    }

    private Kept measure(DeletedTenant deleted) {
        // This node's account has only the shards that it replicates.
        boolean local = deleted.record().groups().values().stream()
                .filter(group -> GroupStorage.of(group.shard()) == GroupStorage.DISK)
                .allMatch(group -> replicates(group.shard()));
        long reportedBytes =
                local || deleted.terms() == null ? 0 : deleted.terms().heapBytes();
        return new Kept(
                deleted, state.offboarding().messagesOf(deleted), memory.keptBytes(deleted.record(), reportedBytes));
    }

    private boolean replicates(int shard) {
        List<List<String>> replicas = state.cluster().replicas();
        return self.isEmpty() || shard >= replicas.size() || replicas.get(shard).contains(self);
    }

    private Future<ControlResult> purge(Purge choice) {
        TenantRecord tenant = choice.kept().tenant().record();
        LOG.atLevel(choice.isEarly() ? Level.WARN : Level.INFO)
                .log("purging deleted tenant {} (account {}): {}", tenant.name(), tenant.account(), choice.reason());
        return new ContentCounter(state, parts.shards())
                .count(tenant)
                .map(contents -> new OffboardingCommand.PurgeTenant(
                        tenant.name(),
                        tenant.account(),
                        choice.kept().deletedMs(),
                        choice.reason(),
                        contents.orElse(null)))
                .compose(propose);
    }

    @Override
    public void close() {
        leads = false;
        parts.vertx().cancelTimer(timer);
    }
}
