package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.protocol.NamePattern;
import io.sluice.protocol.PolicySpec;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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

    PolicySpec spec() {
        return new PolicySpec(name, pattern, applyTo, priority, definition);
    }

    /** Returns whether this valid policy matches fewer of these names than before, and no further one. */
    boolean onlyNarrows(@Nullable DeclaredPolicy before, Set<String> names) {
        if (before == null
                || priority != before.priority
                || !before.spec().targets().containsAll(spec().targets())) {
            return false;
        }
        Set<String> matched = matches(names);
        Set<String> matchedBefore = before.matches(names);
        return matchedBefore.containsAll(matched) && matched.size() < matchedBefore.size();
    }

    private Set<String> matches(Set<String> names) {
        return names.stream().filter(NamePattern.compile(pattern)::isFoundIn).collect(Collectors.toSet());
    }

    /** Only for a valid one. */
    ObjectNode toJson() {
        ObjectNode json = AdminApi.JSON.valueToTree(this);
        return json.set("definition", AdminApi.JSON.valueToTree(spec().definitionJson()));
    }
}
