package io.sluice.tenantmanager.api;

import java.util.List;
import java.util.Map;

/**
 * One tenant as the control shard has it now. Immutable.
 *
 * @param account 12 digits that name the tenant to clients of AWS protocols; never changed
 * @param weight share in the fair append, 1–100
 * @param groups by name
 * @param rules the limits in force beside {@code limits}
 */
public record TenantView(
        long tenantId,
        String name,
        String account,
        boolean suspended,
        int weight,
        Limits limits,
        Map<String, GroupView> groups,
        List<ScopedLimit> rules) {}
