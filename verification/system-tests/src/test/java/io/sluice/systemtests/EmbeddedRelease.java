package io.sluice.systemtests;

import io.sluice.local.LocalNodeSpec;
import io.sluice.local.NodeLauncher;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the nodes of an earlier release in this JVM, so that they load and compile their classes only once. The
 * release's own {@code EmbeddedProcess} starts them, in a class loader that sees only the release's jars and the JDK.
 *
 * <p>Safe for any thread.
 */
final class EmbeddedRelease implements NodeLauncher {
    private static final String SOURCES = "verification/nodes/src/main/java";
    private static final String PROCESS = "io.sluice.app.EmbeddedProcess";
    private static final Map<OldRelease, NodeLauncher> LAUNCHERS = new HashMap<>();

    private final ClassLoader loader;

    private EmbeddedRelease(ClassLoader loader) {
        this.loader = loader;
    }

    /** A release that cannot embed its nodes gets child JVMs. */
    static synchronized NodeLauncher launcher(OldRelease release) throws IOException {
        Path sources = release.folder().resolve(SOURCES);
        Path process = sources.resolve(PROCESS.replace('.', '/') + ".java");
        if (!Files.exists(process)) {
            return NodeLauncher.CHILD;
        }
        if (!LAUNCHERS.containsKey(release)) {
            Path classes = Files.createTempDirectory(Path.of("target"), "embedded-release");
            OldRelease.compile(process, release.nodeClassPath(), sources.toString(), classes);
            // Each node adds an appender for its own log file, so the release's Logback needs none.
            Files.writeString(
                    classes.resolve(System.getProperty("logback.configurationFile", "logback-test.xml")),
                    "<configuration/>");
            List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
            for (String jar : release.nodeClassPath().split(File.pathSeparator, -1)) {
                urls.add(Path.of(jar).toUri().toURL());
            }
            ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            LAUNCHERS.put(release, new EmbeddedRelease(loader));
        }
        return LAUNCHERS.get(release);
    }

    @Override
    public Process launch(LocalNodeSpec spec, Path logFile) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("up", "--data", spec.data().toString()));
        arguments.addAll(spec.flags());
        Thread caller = Thread.currentThread();
        ClassLoader before = caller.getContextClassLoader();
        // The node's threads inherit it, and its libraries find their services through it.
        caller.setContextClassLoader(loader);
        try {
            Method start = loader.loadClass(PROCESS).getMethod("start", List.class, Path.class);
            return (Process) start.invoke(null, arguments, logFile);
        } catch (ReflectiveOperationException e) {
            throw new IOException("the release cannot start a node in this JVM", e);
        } finally {
            caller.setContextClassLoader(before);
        }
    }
}
