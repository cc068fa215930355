package io.sluice.config;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds typing errors in the variables of commands, which would otherwise use another server or tenant in silence.
 * Other unknown names pass: they may be settings of a node.
 */
public final class MisspeltVariables {
    private static final List<String> KNOWN = List.of(
            "SLUICE_SERVER",
            "SLUICE_ADMIN_TOKEN",
            "SLUICE_TCP",
            "SLUICE_TENANT",
            "SLUICE_KEY",
            "SLUICE_CONTEXT",
            "SLUICE_CONTEXTS");

    /** A name like these may be a script's own, such as SLUICE_URI, so it is not refused. */
    private static final List<String> WARNED =
            List.of("SLUICE_URL", "SLUICE_ADMIN_TOKEN_FILE", "SLUICE_HEAP", "SLUICE_JAVA_OPTS", "SLUICE_CONFIG");

    private MisspeltVariables() {}

    /** Describes the first of these names that is one letter away from a known variable that is not set. */
    public static Optional<String> find(Set<String> names) {
        return describe(names, KNOWN).findFirst();
    }

    /** Describes the names that resemble other variables, and do not stop a command. */
    public static List<String> warnings(Set<String> names) {
        return describe(names, WARNED).toList();
    }

    private static Stream<String> describe(Set<String> names, List<String> variables) {
        return names.stream()
                .filter(name -> name.startsWith("SLUICE_") && !variables.contains(name))
                .sorted()
                .flatMap(name -> variables.stream()
                        .filter(known -> !names.contains(known))
                        .filter(known -> shortened(known).stream().anyMatch(shortened(name)::contains))
                        .map(known -> name + " (environment variable): is not known; did you mean " + known + "?"));
    }

    /** The name, and the name without each of its letters. */
    private static Set<String> shortened(String name) {
        Set<String> forms = new HashSet<>(Set.of(name));
        for (int i = 0; i < name.length(); i++) {
            forms.add(name.substring(0, i) + name.substring(i + 1));
        }
        return forms;
    }
}
