package io.sluice.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the settings among the variables {@code SLUICE_…}, and refuses those that look like a misspelt one. */
final class EnvironmentSource {
    private static final String PREFIX = Variables.PREFIX;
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

    /** A reference to another variable, which the platform should have replaced by its value. */
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\([A-Za-z_][\\w.-]*\\)|\\{[A-Za-z_][\\w.-]*})");

    /** The defaults of these settings have effects that cannot be undone, so an empty variable stays a mistake. */
    private static final Set<String> IRREVERSIBLE =
            Set.of("node.id", "node.data", "cluster.name", "cluster.holdFormatVersion", "log.shards", "log.replicas");

    private final Map<String, SettingSpec> byVariable = new LinkedHashMap<>();
    private final Map<String, RawValue> into;
    private final List<ConfigProblem> problems;
    private final List<String> warnings;

    EnvironmentSource(
            Iterable<SettingSpec> specs,
            Map<String, RawValue> into,
            List<ConfigProblem> problems,
            List<String> warnings) {
        this.warnings = warnings;
        specs.forEach(spec -> byVariable.put(spec.environmentVariable(), spec));
        this.into = into;
        this.problems = problems;
    }

    void read(Map<String, String> environment) {
        Variables.clean(environment).forEach((variable, value) -> {
            SettingSpec spec = byVariable.get(variable);
            if (spec != null) {
                take(spec, variable, value);
            } else if (variable.startsWith(PREFIX) && !isOfOthers(variable, value)) {
                refuseIfMisspelt(variable);
            }
        });
    }

    private void take(SettingSpec spec, String variable, String value) {
        String source = "environment variable " + variable;
        if (value.isEmpty() && !spec.rule().value().isEmpty() && !IRREVERSIBLE.contains(spec.path())) {
            warnings.add(variable + " is empty, and is ignored");
            return;
        }
        Matcher reference = REFERENCE.matcher(value);
        if (spec.rule().secret()) {
            // Such a secret works, so it is not refused.
            if (reference.matches()) {
                warnings.add(variable + " is an unexpanded reference to another variable, and so is easy to guess:"
                        + " give it the secret itself");
            }
        } else if (reference.find() && !Variables.namesExistingData(variable, value)) {
            String remedy = reference.group() + " was not expanded: write the value itself. In Kubernetes, write"
                    + " $(NAME), and define NAME earlier in the container's env";
            problems.add(new ConfigProblem(spec.path(), '"' + value + '"', source, remedy));
            return;
        }
        into.put(spec.path(), RawValue.split(spec, value, source));
    }

    private static boolean isOfOthers(String variable, String value) {
        return OTHERS.contains(variable) || (variable.endsWith("_PORT") && value.contains("://"));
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
