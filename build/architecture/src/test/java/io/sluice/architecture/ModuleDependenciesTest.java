package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The POM of each module depends only on the modules that {@link Module} lets it import. Tests may depend on any. */
final class ModuleDependenciesTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)");
    private static final Pattern OWN_ARTIFACT = Pattern.compile("</parent>\\s*<artifactId>([^<]+)");
    private static final Pattern OUR_DEPENDENCY = Pattern.compile(
            "(?s)<dependency>(?:(?!<groupId>).)*<groupId>io\\.sluice<.*?<artifactId>([^<]+)(.*?)</dependency>");

    /** The parent POM gives this artifact the scope {@code test}. */
    private static final String TEST_SUPPORT = "sluice-test-support";

    private final Map<String, Module> byArtifact = new HashMap<>();
    private final Map<Module, String> poms = new HashMap<>();

    ModuleDependenciesTest() throws IOException {
        for (MatchResult entry : find(MODULE, Files.readString(ROOT.resolve("pom.xml")))) {
            // This helper of tests shares the package of app, in order to start nodes in a test's JVM.
            if (entry.group(1).equals("verification/nodes")) {
                continue;
            }
            Path directory = ROOT.resolve(entry.group(1));
            String pom = Files.readString(directory.resolve("pom.xml"));
            Module.in(directory).ifPresent(module -> {
                byArtifact.put(find(OWN_ARTIFACT, pom).get(0).group(1), module);
                poms.put(module, pom);
            });
        }
    }

    @Test
    void pomsDependOnlyOnTheModulesBelowThem() {
        List<String> forbidden = new ArrayList<>();
        poms.forEach((module, pom) -> forbidden.addAll(forbidden(module, pom)));

        assertThat(poms).containsKeys(Module.APP, Module.CLIENT, Module.FORMAT0);
        assertThat(forbidden).as("dependencies that Module does not allow").isEmpty();
    }

    @Test
    void findsADependencyOnAModuleAbove() {
        String pom = dependency("protocol", "compile")
                + dependency("config", "compile")
                + dependency("app", "runtime")
                + dependency("nodes", "provided")
                + dependency("log", "test");

        assertThat(forbidden(Module.CLIENT, pom))
                .containsExactly(
                        "io.sluice.client -> sluice-config",
                        "io.sluice.client -> sluice-app",
                        "io.sluice.client -> sluice-nodes");
    }

    @Test
    void theTestKitMayStartANodeButNotCompileAgainstIt() {
        assertThat(forbidden(Module.TESTKIT, dependency("app", "provided"))).isEmpty();
        assertThat(forbidden(Module.TESTKIT, dependency("app", "compile"))).hasSize(1);
    }

    private List<String> forbidden(Module module, String pom) {
        return find(OUR_DEPENDENCY, pom).stream()
                .filter(dependency -> !isAllowed(module, dependency.group(1), dependency.group(2)))
                .map(dependency -> module + " -> " + dependency.group(1))
                .toList();
    }

    private boolean isAllowed(Module module, String artifact, String details) {
        Module target = byArtifact.get(artifact);
        if (details.contains("<scope>test<") || artifact.equals(TEST_SUPPORT)) {
            return true;
        }
        if (target == Module.APP) {
            return module.startsNodes()
                    && (details.contains("<scope>runtime<") || details.contains("<scope>provided<"));
        }
        return target != null && module.mayImport(target);
    }

    private static String dependency(String module, String scope) {
        return "<dependency><groupId>io.sluice</groupId><artifactId>sluice-" + module + "</artifactId><scope>" + scope
                + "</scope></dependency>";
    }

    private static List<MatchResult> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }
}
