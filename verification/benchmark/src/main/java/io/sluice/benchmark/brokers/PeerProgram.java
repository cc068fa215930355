package io.sluice.benchmark.brokers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.nodes.Server;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A program of {@code peers} on a peer's jars, which answers lines. It ends with this process at the latest. */
public final class PeerProgram implements AutoCloseable {
    private static final Path SOURCES = Path.of("verification/benchmark/peers");

    private final String program;
    private final Path home;
    private final Process process;
    private final BufferedReader output;

    /** @param name of the peer's POM, and of the directory of its jars */
    public record Peer(String name, List<String> jvmFlags) {}

    /** @param program a class such as {@code RocketMqNode}, whose comment explains arguments and lines */
    public PeerProgram(Options options, Peer peer, String program, List<String> arguments) throws IOException {
        Path jars = Path.of("target", peer.name);
        if (!Files.isDirectory(jars)) {
            throw new IOException("there is no " + jars + ": run ./mvnw -f " + SOURCES.resolve(peer.name + ".xml"));
        }
        this.program = program;
        home = Files.createTempDirectory(Files.createDirectories(options.folder()), peer.name + "-");
        String classPath = home + File.pathSeparator + jars.resolve("*");
        compile(classPath);
        ProcessBuilder builder = new ProcessBuilder(
                tool("java"),
                "-Xms" + options.heap(),
                "-Xmx" + options.heap(),
                "-XX:+UseG1GC",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Duser.home=" + home.toAbsolutePath(),
                "-cp",
                classPath);
        builder.command().addAll(peer.jvmFlags);
        builder.command().add(program);
        builder.command().addAll(arguments);
        process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        output = process.inputReader(UTF_8);
    }

    /** Compiles beforehand, so that the compiler does not run in the JVM that is measured. */
    private void compile(String classPath) throws IOException {
        Path source = SOURCES.resolve(program + ".java");
        ProcessBuilder javac = new ProcessBuilder(tool("javac"), "-proc:none", "-d", home.toString());
        javac.command().addAll(List.of("-cp", classPath, "-sourcepath", SOURCES.toString(), source.toString()));
        if (javac.inheritIO().start().onExit().join().exitValue() != 0) {
            Server.delete(home);
            throw new IOException(source + " does not compile: see the output above");
        }
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Sends a line, and returns what follows {@code word} in the response. */
    public String ask(String line, String word) throws IOException {
        tell(line);
        return await(word);
    }

    public void tell(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Returns the rest of the next line that begins with this word. */
    public String await(String word) throws IOException {
        return output.lines()
                .filter(line -> line.startsWith(word))
                .findFirst()
                .orElseThrow(() -> new IOException(program + " has ended: see its output above"))
                .substring(word.length())
                .strip();
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Server.delete(home);
    }
}
