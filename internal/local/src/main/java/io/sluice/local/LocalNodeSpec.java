package io.sluice.local;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How to start a {@link LocalNode}. Immutable.
 *
 * @param classPath class path that holds the node ({@code io.sluice.app.Main})
 * @param heap fixed heap, for example {@code 512m}
 * @param data its data folder; the log is written beside it, as {@code <data>.log}
 * @param jvmFlags further flags of the JVM
 * @param flags further flags of {@code up}
 * @param prefix words before the JVM's command line, for example to run it in a network namespace; what they start must
 *     take their place
 */
public record LocalNodeSpec(
        String classPath, String heap, Path data, List<String> jvmFlags, List<String> flags, List<String> prefix) {
    private static final Predicate<String> COLLECTOR =
            Pattern.compile("-XX:\\+Use\\w+GC").asMatchPredicate();

    public LocalNodeSpec {
        jvmFlags = List.copyOf(jvmFlags);
        flags = List.copyOf(flags);
        prefix = List.copyOf(prefix);
    }

    public LocalNodeSpec(String classPath, String heap, Path data, List<String> jvmFlags, List<String> flags) {
        this(classPath, heap, data, jvmFlags, flags, List.of());
    }

    /**
     * A node on free ports, with the class path of this JVM unless the property {@code sluice.node.classpath} names
     * another.
     */
    public static LocalNodeSpec of(Path data, String heap) {
        String classPath = System.getProperty("sluice.node.classpath", System.getProperty("java.class.path"));
        return new LocalNodeSpec(classPath, heap, data, List.of(), freePorts());
    }

    /** Flags that bind every listener to a free port. */
    public static List<String> freePorts() {
        return List.of(
                "--tcp-port", "0", "--http-port", "0", "--raft-port", "0", "--bus-port", "0", "--grid-port", "0");
    }

    public LocalNodeSpec withFlags(List<String> more) {
        List<String> all = new ArrayList<>(flags);
        all.addAll(more);
        return new LocalNodeSpec(classPath, heap, data, jvmFlags, all, prefix);
    }

    public LocalNodeSpec withJvmFlags(List<String> more) {
        List<String> all = new ArrayList<>(jvmFlags);
        all.addAll(more);
        return new LocalNodeSpec(classPath, heap, data, all, flags, prefix);
    }

    List<String> command() {
        List<String> command = new ArrayList<>(prefix);
        command.add(NodeJava.home().resolve("bin/java").toString());
        // So that the node ends with this process, however that ends.
        command.add("-Dsluice.node.parent=" + ProcessHandle.current().pid());
        command.add("-Xms" + heap);
        command.add("-Xmx" + heap);
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(launcherOptions());
        command.addAll(sharedClasses());
        command.addAll(jvmFlags);
        command.addAll(List.of("-cp", classPath, "io.sluice.app.Main", "up", "--data", data.toString()));
        command.addAll(flags);
        return command;
    }

    /** What the launcher gives a node. A JVM refuses two collectors, so one in the flags replaces the launcher's. */
    private List<String> launcherOptions() {
        boolean ownCollector = jvmFlags.stream().anyMatch(COLLECTOR);
        return Stream.of(System.getProperty("sluice.node.options", "").split(" "))
                .filter(option -> !option.isEmpty() && !(ownCollector && COLLECTOR.test(option)))
                .toList();
    }

    /**
     * Flags by which a JVM takes over classes that an earlier node left behind, parsed and checked, in the file that
     * the property {@code sluice.node.archive} names. A JVM that they do not fit starts without them.
     */
    public static List<String> sharedClasses() {
        String archive = System.getProperty("sluice.node.archive", "");
        boolean exists = !archive.isEmpty() && Files.isReadable(Path.of(archive));
        return exists ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off") : List.of();
    }
}
