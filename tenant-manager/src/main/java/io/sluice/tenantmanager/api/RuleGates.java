package io.sluice.tenantmanager.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A tenant's {@link RuleGate}s (the token buckets of its limit rules) for either publishing or delivering, by the name
 * of their scope. Immutable.
 */
public record RuleGates(Map<String, List<RuleGate>> byScope) {
    public static final RuleGates NONE = new RuleGates(Map.of());

    public boolean isEmpty() {
        return byScope.isEmpty();
    }

    /** Returns the gates of one scope; see {@link LimitScopes}. */
    public List<RuleGate> of(String scope) {
        return byScope.getOrDefault(scope, List.of());
    }

    /**
     * Returns the gates of the tenant, the API key and the group. The caller adds the gates of each message's queue.
     */
    public List<RuleGate> aboveQueues(String key, String group) {
        List<RuleGate> gates = new ArrayList<>(of(LimitScopes.TENANT));
        gates.addAll(of(LimitScopes.KEY + key));
        gates.addAll(of(LimitScopes.GROUP + group));
        return gates;
    }
}
