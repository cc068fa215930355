package io.sluice.queuegroups.machine;

import io.sluice.protocol.FormatVersion;
import java.io.IOException;
import java.io.StringWriter;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The next release, invented: today's sources with one more format version. It brings a command PAINT and a layout
 * of SET_LIMITS. Both have the payload of SET_LIMITS and do the same.
 */
final class NextRelease {
    static final int VERSION = FormatVersion.NEWEST + 1;

    private static final Path SOURCES = Path.of("src", "main", "java");
    private static final Path PROTOCOL = Path.of("..", "protocol", "src", "main", "java");

    private final Path patched;
    private final Path classes;

    /** Compiles it into that folder. */
    NextRelease(Path folder) throws IOException {
        patched = Files.createDirectory(folder.resolve("sources"));
        classes = Files.createDirectory(folder.resolve("classes"));
        patch(PROTOCOL, "FormatVersion.java", "NEWEST = " + FormatVersion.NEWEST, "NEWEST = " + VERSION);
        patch(
                SOURCES,
                "CommandType.java",
                "SET_LIMITS(36, 1, 7)",
                "SET_LIMITS(36, 1, 7, " + VERSION + "), PAINT(127, " + VERSION + ")");
        patch(SOURCES, "CommandCheck.java", "case SET_LIMITS ->", "case SET_LIMITS, PAINT ->");
        patch(
                SOURCES,
                "ShardMachine.java",
                "case TICK ->",
                "case PAINT -> setLimits(MachineLimits.read(command.payload())); case TICK ->");
        compile();
    }

    private void patch(Path root, String file, String today, String next) throws IOException {
        Path source;
        try (Stream<Path> all = Files.walk(root)) {
            source = all.filter(path -> path.endsWith(file)).findFirst().orElseThrow();
        }
        String text = Files.readString(source);
        if (!text.contains(today)) {
            throw new AssertionError(source + " has no '" + today + "' any more: invent the next release anew");
        }
        Path target = patched.resolve(root.relativize(source));
        Files.createDirectories(target.getParent());
        Files.writeString(target, text.replace(today, next));
    }

    private void compile() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        Path test = Path.of("src", "test", "java");
        StringWriter problems = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            Path root = test.resolve(MachineReplica.class.getName().replace('.', '/') + ".java");
            List<String> options = List.of(
                    "-proc:none",
                    "-nowarn",
                    "-Xprefer:source",
                    "-sourcepath",
                    String.join(java.io.File.pathSeparator, patched.toString(), SOURCES.toString(), test.toString()),
                    "-d",
                    classes.toString());
            if (!compiler.getTask(problems, files, null, options, null, files.getJavaFileObjects(root))
                    .call()) {
                throw new AssertionError("the next release does not compile: " + problems);
            }
        }
    }

    /** Of a shard that is empty. */
    Replica replica() throws ReflectiveOperationException, MalformedURLException {
        URL[] urls = {classes.toUri().toURL()};
        return (Replica) new OwnClassesFirst(urls)
                .loadClass(MachineReplica.class.getName())
                .getConstructor()
                .newInstance();
    }

    /** Loads what was compiled in place of today's classes of the same names. */
    private static final class OwnClassesFirst extends URLClassLoader {
        OwnClassesFirst(URL[] urls) {
            super(urls, NextRelease.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                boolean own = findResource(name.replace('.', '/') + ".class") != null
                        && !name.equals(Replica.class.getName());
                if (!own) {
                    return super.loadClass(name, resolve);
                }
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }
}
