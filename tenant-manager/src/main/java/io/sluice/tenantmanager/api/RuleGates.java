package io.sluice.tenantmanager.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A tenant's {@link RuleGate}s for publishing, or for delivering. Immutable. */
public record RuleGates(Map<String, List<RuleGate>> byScope) {
    public static final RuleGates NONE = new RuleGates(Map.of());

    public boolean isEmpty() {
        return byScope.isEmpty();
    }

    /** See {@link LimitScopes}. */
    public List<RuleGate> of(String scope) {
        return byScope.getOrDefault(scope, List.of());
    }

    /** Those of a key's messages, apart from the gates of their queues. */
    public List<RuleGate> aboveQueues(String key, String group) {
        List<RuleGate> gates = new ArrayList<>(of(LimitScopes.TENANT));
        gates.addAll(of(LimitScopes.KEY + key));
        gates.addAll(of(LimitScopes.GROUP + group));
        return gates;
    }
}
