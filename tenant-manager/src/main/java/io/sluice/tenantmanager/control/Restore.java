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
 * The command that puts an archive's plans, tenants and audit records into the control state unchanged. Its sender has
 * validated them, has given them ids of this entry, and writes the definitions to the data shards itself.
 *
 * <p>It leaves no audit record of its own, because one for each tenant would evict the restored records.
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
