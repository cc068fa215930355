package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.local.JvmOptions;
import io.sluice.testsupport.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A running client outside the JVM, mostly a script in {@code src/test/clients}. Its test is skipped where the client
 * is not installed.
 *
 * <p>Its environment has TENANT, KEY, AMQP_URL and MQTT_URL (with both in them), AMQP_NODES, MQTT_NODES and KAFKA_NODES
 * ({@code host:port} of all nodes, with commas), WS_URL and CA_FILE; on the one node also AMQPS_URL and MQTTS_URL.
 */
public final class ClientScript implements AutoCloseable {
    private static final Path SCRIPTS = Path.of("src", "test", "clients").toAbsolutePath();
    private static final Path PACKAGES =
            Path.of("../../target/tools/protocols/node_modules").toAbsolutePath();
    private static final Path DEBIAN_MODULES = Path.of("/usr/lib/python3/dist-packages");
    private static final int PATIENCE_S = 150;

    private final Path folder = Files.createTempDirectory("sluice-script-");
    private final Path log = folder.resolve("output");
    private Process process;

    private ClientScript() throws IOException {}

    /** A script of one file that may import the packages of {@code package.json}. */
    public static ClientScript node(Account account, String script, String... arguments) throws IOException {
        assumeTrue(Files.exists(PACKAGES), "not tested: build/tools.sh has not installed the clients for Node.js");
        ClientScript client = new ClientScript();
        // Node.js looks for packages beside the script.
        Files.createSymbolicLink(client.folder.resolve("node_modules"), PACKAGES);
        Path copy = Files.copy(
                SCRIPTS.resolve(script), client.folder.resolve(Path.of(script).getFileName()));
        return client.start(account, List.of("node", copy.toString()), arguments);
    }

    /** @param module that it needs of Debian's Python, for example {@code pika} */
    public static ClientScript python(Account account, String module, String script, String... arguments)
            throws IOException {
        assumeTrue(
                Files.exists(DEBIAN_MODULES.resolve(module)),
                "not tested: Debian's Python has no " + module + "; .ci/run names its package");
        return new ClientScript()
                .start(
                        account,
                        List.of(
                                "/usr/bin/python3",
                                "-uB",
                                SCRIPTS.resolve(script).toString()),
                        arguments);
    }

    /** A Java program of one file. @param peer whose jars {@code build/tools.sh} installs, such as {@code rocketmq} */
    public static ClientScript java(
            Account account, String peer, List<String> options, String script, List<String> arguments)
            throws IOException {
        Path jars = Path.of("../../target", peer).toAbsolutePath();
        assumeTrue(Files.isDirectory(jars), "not tested: build/tools.sh has not installed the jars of " + peer);
        ClientScript client = new ClientScript();
        String classPath = client.compile(SCRIPTS.resolve(script), jars);
        List<String> command = new ArrayList<>(briefJava());
        command.addAll(List.of("-Xmx256m", "-Duser.home=" + client.folder));
        command.addAll(options);
        command.addAll(List.of(
                "-cp", classPath, Path.of(script).getFileName().toString().replace(".java", "")));
        return client.start(account, command, arguments.toArray(String[]::new));
    }

    /** Runs {@code java} with these arguments. */
    public static ClientScript java(Account account, List<String> arguments) throws IOException {
        return new ClientScript().start(account, briefJava(), arguments.toArray(String[]::new));
    }

    private static List<String> briefJava() {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return Stream.concat(Stream.of(java.toString()), JvmOptions.BRIEF.stream())
                .toList();
    }

    /** Returns the program's class path. A child JVM would spend seconds on loading a compiler of its own. */
    private String compile(Path source, Path jars) throws IOException {
        String classes = Files.createDirectory(folder.resolve("classes")).toString();
        String libraries;
        try (Stream<Path> files = Files.list(jars)) {
            libraries = files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .collect(Collectors.joining(File.pathSeparator));
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {"-proc:none", "-source", "17", "-d", classes, "-cp", libraries, source.toString()};
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
        assertThat(exitCode).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return classes + File.pathSeparator + libraries;
    }

    /** A program in {@code /usr/bin}. */
    public static ClientScript program(Account account, String name, String... arguments) throws IOException {
        Path program = Path.of("/usr/bin", name);
        assumeTrue(Files.isExecutable(program), "not tested: there is no " + program + "; .ci/run names its package");
        return new ClientScript().start(account, List.of(program.toString()), arguments);
    }

    private ClientScript start(Account account, List<String> command, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(command.stream(), Stream.of(arguments)).toList());
        Map<String, String> variables = builder.environment();
        variables.putAll(Map.of(
                "TENANT",
                account.name(),
                "KEY",
                account.key(),
                "WS_URL",
                account.node().ws()));
        variables.put("CA_FILE", NodeTls.CA_FILE.toString());
        for (String scheme : List.of("amqp", "amqps", "mqtt", "mqtts", "kafka")) {
            if (account.node().readyLine().contains('"' + scheme + '"')) {
                String prefix = scheme.toUpperCase(Locale.ROOT);
                variables.put(prefix + "_URL", account.url(scheme));
                variables.put(
                        prefix + "_NODES", String.join(",", account.cluster().addresses(scheme)));
            }
        }
        process = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return this;
    }

    /** What it has written so far, errors included. */
    public String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Waits until it has written this. */
    public void await(String text) throws IOException {
        try {
            Eventually.gets(() -> !process.isAlive() || output().contains(text));
        } finally {
            assertThat(output()).contains(text);
        }
    }

    /** Writes a line to its input. */
    public void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Waits for the exit code 0, closes, and returns the output. */
    public String finish() throws IOException, InterruptedException {
        try {
            process.getOutputStream().close();
            boolean succeeded = process.waitFor(PATIENCE_S, TimeUnit.SECONDS) && process.exitValue() == 0;
            assertThat(succeeded)
                    .withFailMessage("the client failed or hangs:%n%s", output())
                    .isTrue();
            return output();
        } finally {
            close();
        }
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
