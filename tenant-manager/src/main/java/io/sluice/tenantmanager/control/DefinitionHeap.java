package io.sluice.tenantmanager.control;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DefinitionSizes;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits the JVM heap that tenants' definitions (groups, queues, labels and API keys) take. It keeps their estimated
 * size up to date in the node's {@link HeapAccount}, and refuses a command whose new definitions would not fit. To
 * <em>charge</em> bytes is to add them to a tenant's count in that account.
 *
 * <p>Before a command is appended to the control log, {@link #reserve} charges its growth as a <em>reservation</em>, so
 * that concurrent commands cannot exceed the limit together. {@link #logged} and {@link #counted} release the
 * reservation once the control state and the data shards have charged the real use. Small commands skip all this while
 * less than a quarter of the heap limit is used. Safe for any thread.
 */
public final class DefinitionHeap {
    /** The tenant id under which heap is reserved for tenants that are being created, and have no id yet. */
    private static final long NEW_TENANTS = 0;
    /** A tenant id to which nothing is ever charged. */
    private static final long NOBODY = -1;
    /**
     * An existing tenant may grow by this much, which is less than a queue, even over its heap limit, provided that the
     * change {@link #cannotAddUp}. Such a tenant must still be able to set a queue's limit, or to replace an API key.
     */
    private static final int ALWAYS_ALLOWED_BYTES = 2_000;

    private static final int FEW_QUEUES = 100;

    private final ControlState state;
    private final ControlMachine machine;
    private final HeapAccount account;
    /** The current charge of each tenant, by name. Confined to the apply thread. */
    private final Map<String, Charge> charges = new HashMap<>();
    /** The reserved bytes, by tenant id. */
    private final Map<Long, Long> reservations = new ConcurrentHashMap<>();
    /** The current charge for soft-deleted queues, groups and API keys. Confined to the apply thread. */
    private long keptCharge;

    private record Charge(long tenantId, long bytes) {}

    /**
     * The heap that a command would add.
     *
     * @param refused why the command must not be logged, or null
     */
    public record Growth(
            long tenantId,
            long controlBytes,
            long shardBytes,
            @Nullable Refused refused) {
        private static final Growth NONE = new Growth(NOBODY, /* controlBytes= */ 0, /* shardBytes= */ 0, null);
    }

    public DefinitionHeap(ControlState state, ControlMachine machine, HeapAccount account) {
        this.state = state;
        this.machine = machine;
        this.account = account;
    }

    /** Updates the charges of tenants that were changed, created or deleted. Called on the apply thread. */
    public void count(Collection<String> names) {
        long keptNow = state.offboarding().items().heapBytes()
                + state.offboarding().keys().heapBytes();
        account.charge(HeapAccount.KEPT, HeapUse.QUEUES, keptNow - keptCharge);
        keptCharge = keptNow;
        for (String name : names) {
            TenantRecord tenant = state.tenant(name);
            Charge before = charges.remove(name);
            if (before != null) {
                account.charge(before.tenantId, HeapUse.QUEUES, -before.bytes);
            }
            if (tenant != null) {
                long bytes = DefinitionSizes.inControl(tenant)
                        + state.shares().of(tenant.id()).heapBytes()
                        + DefinitionSizes.inControl(state.identities().trustOf(name));
                charges.put(name, new Charge(tenant.id(), bytes));
                account.charge(tenant.id(), HeapUse.QUEUES, bytes);
            }
        }
    }

    /** Updates all charges after the state was replaced. Called on the apply thread. */
    public void countAll() {
        count(List.copyOf(charges.keySet()));
        count(state.tenants().keySet());
    }

    /**
     * Returns the heap that the tenant takes while it is soft-deleted, without its clients and its in-memory groups.
     *
     * @param reportedBytes its heap in the shards, if this node does not replicate all of them; else 0
     */
    public long keptBytes(TenantRecord tenant, long reportedBytes) {
        // A reservation is released a little after the shards have charged the new definitions. It is subtracted so
        // that they do not count twice.
        long heldBytes = account.heldBytes(tenant.id()) - reservations.getOrDefault(tenant.id(), 0L);
        for (HeapUse passing : List.of(HeapUse.CLIENTS, HeapUse.BUFFERS, HeapUse.MEMORY_GROUPS)) {
            heldBytes -= account.heldBytes(tenant.id(), passing);
        }
        long controlBytes = DefinitionSizes.inControl(tenant);
        // The account includes the definitions in the control state only while the tenant lives.
        long shardBytes = state.tenant(tenant.id()) == null ? heldBytes : heldBytes - controlBytes;
        return controlBytes + Math.max(Math.max(shardBytes, reportedBytes), DefinitionSizes.inShards(tenant));
    }

    /** Returns the bytes reserved for new tenants. Once they exist, that heap is also charged to their own ids. */
    public long advancedForNewTenantsBytes() {
        return reservations.getOrDefault(NEW_TENANTS, 0L);
    }

    /** Computes the heap that a command would add, and whether that fits. Charges nothing. */
    public Growth growth(ControlCommand command) {
        if (command instanceof ImportStep.BeginImport begin) {
            return growth(begin.tenant().withName(begin.target()));
        }
        long named = NamedQueues.of(command).count();
        boolean ample = account.usedBytes() < account.capacityBytes() / 4 && !account.isAnyFullElsewhere();
        if (!mayGrow(command) || (ample && named <= 1 && !(command instanceof ControlCommand.AddDeviceKeys))) {
            return Growth.NONE;
        }
        ControlResult preview = machine.preview(command);
        if (preview instanceof Refused refused) {
            // The preview refused the command, but it might succeed when it is applied, after another command that is
            // in flight. It would then use heap without a reservation, so a large command is refused now if heap is
            // short.
            return ample || named <= FEW_QUEUES
                    ? Growth.NONE
                    : new Growth(NOBODY, /* controlBytes= */ 0, /* shardBytes= */ 0, refused);
        }
        return growth(Objects.requireNonNull(((Done) preview).tenant()));
    }

    private static boolean mayGrow(ControlCommand command) {
        return command instanceof ControlCommand.PutTenant
                || command instanceof ControlCommand.PutGroup
                || command instanceof ControlCommand.PutQueue
                || command instanceof SoftDeleteCommand.UndeleteItem
                || command instanceof KeptKeyCommand.UndeleteKey
                || command instanceof ControlCommand.AddDeviceKeys
                || command instanceof ControlCommand.AddKey;
    }

    private Growth growth(TenantRecord after) {
        TenantRecord before = state.tenant(after.name());
        long controlBytes = DefinitionSizes.inControl(after) - (before == null ? 0 : DefinitionSizes.inControl(before));
        long shardBytes = DefinitionSizes.inShards(after) - (before == null ? 0 : DefinitionSizes.inShards(before));
        long bytes = controlBytes + shardBytes;
        if (bytes <= 0 || (bytes <= ALWAYS_ALLOWED_BYTES && before != null && cannotAddUp(before, after))) {
            return Growth.NONE;
        }
        if (account.refusal(before == null ? NOBODY : before.id(), HeapUse.QUEUES, bytes) == null) {
            return new Growth(
                    before == null ? NEW_TENANTS : before.id(),
                    Math.max(0, controlBytes),
                    Math.max(0, shardBytes),
                    null);
        }
        String message = "the nodes have no memory for " + after.queueCount() + " queues of tenant '" + after.name()
                + "' with their subscriptions, labels and keys: delete some, or have the operator raise SLUICE_HEAP"
                + (before == null ? "" : account.deletionAdvice(before.id()));
        return new Growth(NOBODY, /* controlBytes= */ 0, /* shardBytes= */ 0, Refused.quota("queues", message));
    }

    /**
     * Returns whether the change is one that cannot accumulate, unlike many small additions of labels, subscriptions or
     * API keys.
     */
    private static boolean cannotAddUp(TenantRecord before, TenantRecord after) {
        return DefinitionSizes.textBytes(after) <= DefinitionSizes.textBytes(before)
                && (after.keys().size() <= Bounds.FEW_KEYS_PER_TENANT
                        || after.keyTable().totals().heapBytes()
                                <= before.keyTable().totals().heapBytes());
    }

    /** Like {@link #growth}, and reserves the result. */
    public Growth reserve(ControlCommand command) {
        // A command that cannot grow skips the lock, which may be taken for the slow preview of a large tenant.
        return mayGrow(command) || command instanceof ImportStep.BeginImport ? reserveUnderLock(command) : Growth.NONE;
    }

    private synchronized Growth reserveUnderLock(ControlCommand command) {
        Growth growth = growth(command);
        changeReservation(growth.tenantId, growth.controlBytes + growth.shardBytes);
        return growth;
    }

    /** Releases the heap that was reserved for the control state, once the command has been applied or has failed. */
    public void logged(Growth growth) {
        changeReservation(growth.tenantId, -growth.controlBytes);
    }

    /** Releases the heap that was reserved for the shards, once they have charged the new definitions themselves. */
    public void counted(Growth growth) {
        changeReservation(growth.tenantId, -growth.shardBytes);
    }

    private void changeReservation(long tenantId, long bytes) {
        if (bytes != 0) {
            reservations.merge(tenantId, bytes, (sum, added) -> sum + added == 0 ? null : sum + added);
            account.charge(tenantId, HeapUse.QUEUES, bytes);
        }
    }
}
