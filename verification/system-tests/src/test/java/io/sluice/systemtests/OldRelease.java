package io.sluice.systemtests;

import io.sluice.local.JvmOptions;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNodeSpec;
import io.sluice.local.NodeLauncher;
import io.sluice.nodes.EmbeddedNodes;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An earlier release, built from the git history by {@code build/old-release.sh}. The tests of the main job do
 * not use it, so that a plain build needs no history.
 *
 * @param folder its sources, with {@code ./sluice} and the built jars
 */
record OldRelease(Path folder) {
    private static final Path SCRIPT = Path.of("..", "..", "build", "old-release.sh");
    private static final Duration READY = Duration.ofSeconds(120);

    /** The first call of a user for a format builds the release, which may take minutes. */
    static OldRelease ofFormat(int format) throws IOException, InterruptedException {
        return new OldRelease(Path.of(script(String.valueOf(format))));
    }

    /** The release's checkout, without building it. */
    static Path sources(int format) throws IOException, InterruptedException {
        return Path.of(script("--sources", String.valueOf(format)));
    }

    /** The format of the newest release, unless {@code -Dsluice.old.format} names another. */
    static int testedFormat() throws IOException, InterruptedException {
        return Integer.getInteger("sluice.old.format", Integer.parseInt(script("--newest")));
    }

    /** Adds the flags that {@link Stored} needs, if the release of that format knows them. */
    static String[] flags(int format, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        if (format >= 3) {
            all.addAll(List.of("--amqp-port", "0", "--mqtt-port", "0", TestCluster.LEADERS_STAY));
        }
        if (format >= 4) {
            all.addAll(List.of("--kafka-port", "0"));
        }
        if (format >= 6) {
            all.addAll(List.of("--rocketmq-port", "0", "--pulsar-port", "0"));
        }
        return all.toArray(String[]::new);
    }

    /** Adds the flags that only the writing of {@link Stored} needs. */
    static String[] writerFlags(int format, String... flags) {
        List<String> more = format >= 6 ? StoredHistory.WRITER_FLAGS : List.of();
        return Stream.concat(Stream.of(flags), more.stream()).toArray(String[]::new);
    }

    private static String script(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, SCRIPT.toString());
        Process script = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<String> lines = script.inputReader(StandardCharsets.UTF_8).lines().toList();
        if (script.waitFor() != 0) {
            throw new IOException(String.join("\n", lines));
        }
        return lines.get(lines.size() - 1);
    }

    /** Holds {@code io.sluice.app.Main} and its libraries. */
    String nodeClassPath() {
        return jarsOf("app");
    }

    /** Holds the Java client, {@code io.sluice.cli.Main} and their libraries. */
    String clientClassPath() {
        return jarsOf("cli");
    }

    /** The words of a shell that start a JVM for a short program. */
    static String java(String classPath) throws IOException {
        return "'%s' %s -cp '%s' "
                .formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        String.join(" ", JvmOptions.forNodes(1)),
                        classPath);
    }

    /** Compiles a program in this JVM, with the classes of the source path that it uses. */
    static void compile(Path program, String classPath, String sourcePath, Path classes) {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said);
        String[] arguments = {
            "-proc:none",
            "-encoding",
            "UTF-8",
            "-cp",
            classPath,
            "-sourcepath",
            sourcePath,
            "-d",
            classes.toString(),
            program.toString()
        };
        if (ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments) != 0) {
            throw new AssertionError(said.toString());
        }
    }

    private String jarsOf(String module) {
        File[] jars = folder.resolve(module).resolve("target/dist/lib").toFile().listFiles();
        return Stream.of(jars).map(File::getPath).sorted().collect(Collectors.joining(File.pathSeparator));
    }

    /** The same node, run by this release: for {@code LocalNode.start} and {@code LocalCluster.start(index, …)}. */
    LocalNodeSpec node(LocalNodeSpec spec) {
        return withClassPath(spec, nodeClassPath());
    }

    /** The same node, run by the present build. */
    static LocalNodeSpec present(LocalNodeSpec spec) {
        return withClassPath(spec, LocalNodeSpec.of(spec.data(), spec.heap()).classPath());
    }

    private static LocalNodeSpec withClassPath(LocalNodeSpec spec, String classPath) {
        return new LocalNodeSpec(classPath, spec.heap(), spec.data(), spec.jvmFlags(), spec.flags(), spec.prefix());
    }

    /**
     * Starts one node or a cluster of this release. {@code start(index)} restarts a node with this release, and
     * {@code start(index, OldRelease::present)} upgrades it to a node in this JVM. Format 0 has no flags for a
     * cluster's secret: start its nodes with {@link #node}.
     */
    LocalCluster start(int count, Path data, String... flags) throws IOException {
        return start(NodeLauncher.CHILD, count, data, flags);
    }

    /** As {@link #start(int, Path, String...)}, but the nodes of this release also run in this JVM. */
    LocalCluster embed(int count, Path data, String... flags) throws IOException {
        return start(EmbeddedRelease.launcher(this), count, data, flags);
    }

    private LocalCluster start(NodeLauncher old, int count, Path data, String... flags) throws IOException {
        LocalNodeSpec node =
                new LocalNodeSpec(nodeClassPath(), "256m", data, JvmOptions.forNodes(count), List.of(flags));
        return LocalCluster.start(
                new LocalCluster.Spec(node, count, 0),
                READY,
                (spec, log) ->
                        (spec.classPath().equals(node.classPath()) ? old : EmbeddedNodes.LAUNCHER).launch(spec, log));
    }
}
