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
 * Charges the heap of tenants' definitions to the heap account, and refuses a command whose definitions would not fit.
 *
 * <p>A command's growth is charged as an <em>advance</em> before it is logged, so that concurrent commands cannot
 * exceed the limit together. The advance ends when the control state and the shards have charged the real use. Safe for
 * any thread.
 */
public final class DefinitionHeap {
    /** The account that is charged with the advances for tenants that are being created. */
    private static final long NEW_TENANTS = 0;
    /** An account to which nothing is ever charged. */
    private static final long NOBODY = -1;
    /**
     * A growth up to this size, which is less than a queue, is allowed. A tenant over its heap limit must be able to
     * set a queue's limit, or to replace an API key.
     */
    private static final int ALWAYS_ALLOWED_BYTES = 2_000;

    private static final int FEW_QUEUES = 100;

    private final ControlState state;
    private final ControlMachine machine;
    private final HeapAccount account;
    /** The current charge of each tenant, by name. Confined to the apply thread. */
    private final Map<String, Charge> charges = new HashMap<>();
    /** The part of the account that is charged in advance, by tenant id. */
    private final Map<Long, Long> advances = new ConcurrentHashMap<>();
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
        // An advance outlasts the shards' own count of new definitions, so they would count twice.
        long heldBytes = account.heldBytes(tenant.id()) - advances.getOrDefault(tenant.id(), 0L);
        for (HeapUse passing : List.of(HeapUse.CLIENTS, HeapUse.BUFFERS, HeapUse.MEMORY_GROUPS)) {
            heldBytes -= account.heldBytes(tenant.id(), passing);
        }
        long controlBytes = DefinitionSizes.inControl(tenant);
        // The account includes the definitions in the control state only while the tenant lives.
        long shardBytes = state.tenant(tenant.id()) == null ? heldBytes : heldBytes - controlBytes;
        return controlBytes + Math.max(Math.max(shardBytes, reportedBytes), DefinitionSizes.inShards(tenant));
    }

    /** Returns the advances for tenants that were just created. The same heap is also charged to their own ids. */
    public long advancedForNewTenantsBytes() {
        return advances.getOrDefault(NEW_TENANTS, 0L);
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
            // The command might still succeed in the log, after another command that is in flight.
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

    /** Like {@link #growth}, and charges the result as an advance. */
    public Growth reserve(ControlCommand command) {
        // Other commands must not wait for the preview of a large tenant.
        return mayGrow(command) || command instanceof ImportStep.BeginImport ? reserveAlone(command) : Growth.NONE;
    }

    private synchronized Growth reserveAlone(ControlCommand command) {
        Growth growth = growth(command);
        advance(growth.tenantId, growth.controlBytes + growth.shardBytes);
        return growth;
    }

    /** Ends the advance for the control state, once the command has been applied or has failed. */
    public void logged(Growth growth) {
        advance(growth.tenantId, -growth.controlBytes);
    }

    /** Ends the advance for the shards, once they have charged the new definitions themselves. */
    public void counted(Growth growth) {
        advance(growth.tenantId, -growth.shardBytes);
    }

    private void advance(long tenantId, long bytes) {
        if (bytes != 0) {
            advances.merge(tenantId, bytes, (sum, added) -> sum + added == 0 ? null : sum + added);
            account.charge(tenantId, HeapUse.QUEUES, bytes);
        }
    }
}
