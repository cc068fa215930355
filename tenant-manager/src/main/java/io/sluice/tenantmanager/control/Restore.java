package io.sluice.tenantmanager.control;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The control command that puts an archive's plans, tenants and audit records into the control state, without
 * validation. It is written during an offline import by {@code ControlSeed}, which derives the ids from this entry's
 * log index. It creates no tasks for the data shards, because the import writes their definitions itself.
 *
 * <p>It leaves no audit record of its own. The audit log has a size limit, so one record for each tenant would evict
 * the restored records.
 */
public record Restore(List<Plan> plans, List<TenantRecord> tenants, List<AuditRecord> audit) implements ControlCommand {
    @Override
    public String action() {
        return "restore";
    }

    @Override
    public String target() {
        return "";
    }

    @Override
    public int since() {
        return 2;
    }

    ControlMachine.Applied apply(ControlState state, long index) {
        plans.forEach(state::put);
        List<String> names = new ArrayList<>();
        for (TenantRecord tenant : tenants) {
            state.put(tenant);
            state.placed(tenant.groups().size());
            names.add(tenant.name());
        }
        audit.forEach(state::restore);
        return new ControlMachine.Applied(
                new ControlResult.Done(/* created= */ true, null, List.of(), List.of(), index), names);
    }
}
