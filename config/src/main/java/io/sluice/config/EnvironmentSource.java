package io.sluice.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the settings among the variables {@code SLUICE_…}, and refuses those that look like a misspelt one. */
final class EnvironmentSource {
    private static final String PREFIX = "SLUICE_";
    private static final int LETTERS_OFF = 3;

    /** Variables of the launcher and the command line. */
    private static final Set<String> OTHERS = Set.of(
            "SLUICE_HEAP",
            "SLUICE_JAVA_OPTS",
            "SLUICE_CONFIG",
            "SLUICE_SERVER",
            "SLUICE_URL",
            "SLUICE_TCP",
            "SLUICE_TENANT",
            "SLUICE_KEY",
            "SLUICE_CONTEXT",
            "SLUICE_CONTEXTS");

    /** Kubernetes sets these in every pod for a service whose name starts with sluice. */
    private static final Pattern OF_KUBERNETES =
            Pattern.compile("SLUICE_.*(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    private final Map<String, SettingSpec> byVariable = new LinkedHashMap<>();
    private final Map<String, Raw> into;
    private final List<ConfigProblem> problems;

    EnvironmentSource(Iterable<SettingSpec> specs, Map<String, Raw> into, List<ConfigProblem> problems) {
        specs.forEach(spec -> byVariable.put(spec.environmentVariable(), spec));
        this.into = into;
        this.problems = problems;
    }

    void read(Map<String, String> environment) {
        environment.forEach((variable, value) -> {
            SettingSpec spec = byVariable.get(variable);
            if (spec != null) {
                into.put(spec.path(), Raw.split(spec, value, "environment variable " + variable));
            } else if (variable.startsWith(PREFIX) && !isOfOthers(variable, value)) {
                refuseIfMisspelt(variable);
            }
        });
    }

    private static boolean isOfOthers(String variable, String value) {
        return OTHERS.contains(variable)
                || OF_KUBERNETES.matcher(variable).matches()
                || (variable.endsWith("_PORT") && value.contains("://"));
    }

    /** Scripts may have variables of their own, such as SLUICE_VERSION. */
    private void refuseIfMisspelt(String variable) {
        String meant = Stream.concat(
                        byFlag(variable), Spelling.nearest(variable, byVariable.keySet(), LETTERS_OFF).stream())
                .findFirst()
                .orElse("");
        boolean ofASection = byVariable.values().stream()
                .map(spec -> PREFIX + spec.path().split("\\.")[0].toUpperCase(Locale.ROOT) + "_")
                .anyMatch(variable::startsWith);
        if (!meant.isEmpty() || ofASection) {
            String remedy =
                    meant.isEmpty() ? "`sluice config print` shows all settings" : "did you mean " + meant + "?";
            problems.add(new ConfigProblem(variable, "", "environment variable", "is not a setting; " + remedy));
        }
    }

    /** Some flags have a short form, which variables have not. */
    private Stream<String> byFlag(String variable) {
        String flag = "--"
                + variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
        return byVariable.values().stream()
                .filter(spec -> spec.flags().contains(flag))
                .map(SettingSpec::environmentVariable);
    }
}
