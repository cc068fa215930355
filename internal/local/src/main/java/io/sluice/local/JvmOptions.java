package io.sluice.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** JVM options for the nodes of tests. */
public final class JvmOptions {
    /** Starts quickly and needs little, for a JVM that lives for seconds. */
    public static final List<String> BRIEF = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private JvmOptions() {}

    /**
     * For a cluster, the launcher's options followed by those in the property {@code sluice.cluster.options}. For one
     * node, or where no launcher is named, options for a quick start.
     */
    public static List<String> forNodes(int count) throws IOException {
        List<String> launched = count > 1 ? ofLauncher() : List.of();
        if (launched.isEmpty()) {
            return BRIEF;
        }
        Stream<String> more =
                Stream.of(System.getProperty("sluice.cluster.options", "").split(" "));
        return Stream.concat(launched.stream(), more.filter(option -> !option.isEmpty()))
                .toList();
    }

    /**
     * The options that the script in the property {@code sluice.launcher} gives a node on this Java. Empty without that
     * property.
     */
    public static List<String> ofLauncher() throws IOException {
        String launcher = System.getProperty("sluice.launcher", "");
        if (launcher.isEmpty()) {
            return List.of();
        }
        ProcessBuilder builder = new ProcessBuilder("sh", launcher, "jvm-options").redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", NodeJava.home().toString());
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(
                    "'" + launcher + " jvm-options' failed: " + said + "; correct the property sluice.launcher");
        }
        return List.of(said.split(" "));
    }
}
