package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.protocol.PolicySpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A policy in a file, with the fields and defaults of the admin API. */
record DeclaredPolicy(String name, String pattern, String applyTo, int priority, Map<String, String> definition) {
    /**
     * Policies are made in this order, and deleted in the reverse one. Otherwise a weaker policy would hold for a
     * moment, and its bounds could drop messages.
     */
    static final Comparator<DeclaredPolicy> STRONGEST_FIRST =
            Comparator.comparingInt(DeclaredPolicy::priority).reversed().thenComparing(DeclaredPolicy::name);

    DeclaredPolicy {
        name = Objects.requireNonNullElse(name, "");
        Objects.requireNonNull(pattern);
        applyTo = Objects.requireNonNullElse(applyTo, "all");
        definition = new TreeMap<>(Map.copyOf(definition));
    }

    /**
     * Returns the new and changed policies, {@linkplain #STRONGEST_FIRST strongest first}. Among neighbours with the
     * same definition, the new ones come first: they may take queues over, and it does not matter which one applies.
     */
    static List<DeclaredPolicy> changesInOrder(Collection<DeclaredPolicy> wanted, Map<String, DeclaredPolicy> now) {
        List<DeclaredPolicy> ordered = new ArrayList<>();
        for (DeclaredPolicy each : wanted.stream().sorted(STRONGEST_FIRST).toList()) {
            int at = ordered.size();
            while (!now.containsKey(each.name)
                    && at > 0
                    && now.containsKey(ordered.get(at - 1).name)
                    && ordered.get(at - 1).definition.equals(each.definition)) {
                at--;
            }
            if (!each.equals(now.get(each.name))) {
                ordered.add(at, each);
            }
        }
        return ordered;
    }

    PolicySpec spec() {
        return new PolicySpec(name, pattern, applyTo, priority, definition);
    }

    /** Only for a valid one. */
    ObjectNode toJson() {
        ObjectNode json = AdminApi.JSON.valueToTree(this);
        return json.set("definition", AdminApi.JSON.valueToTree(spec().definitionJson()));
    }
}
