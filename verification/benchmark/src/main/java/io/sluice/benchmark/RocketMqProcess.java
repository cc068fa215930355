package io.sluice.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A program of {@code peers} on RocketMQ's jars, which answers lines. It ends with this process at the latest. */
final class RocketMqProcess implements AutoCloseable {
    private static final Path JARS = Path.of("target/rocketmq");

    private final String program;
    private final Path home;
    private final Process process;
    private final BufferedReader output;

    /** @param program {@code RocketMqNode} or {@code RocketMqLoad}, whose comments explain arguments and lines */
    RocketMqProcess(Options options, String program, List<String> arguments) throws IOException {
        if (!Files.isDirectory(JARS)) {
            throw new IOException("there is no " + JARS + ": run ./mvnw -f verification/benchmark/peers/rocketmq.xml");
        }
        this.program = program;
        home = Files.createTempDirectory(Files.createDirectories(options.folder()), "rocketmq-");
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + options.heap(),
                "-Xmx" + options.heap(),
                "-XX:+UseG1GC",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-Duser.home=" + home.toAbsolutePath(),
                "-cp",
                JARS.resolve("*").toString(),
                "verification/benchmark/peers/" + program + ".java");
        builder.command().addAll(arguments);
        process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        output = process.inputReader(UTF_8);
    }

    /** Sends a line, and returns what follows {@code word} in the response. */
    String ask(String line, String word) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        return await(word);
    }

    /** Returns the rest of the next line that begins with this word. */
    String await(String word) throws IOException {
        return output.lines()
                .filter(line -> line.startsWith(word))
                .findFirst()
                .orElseThrow(() -> new IOException(program + " has ended: see its output above"))
                .substring(word.length())
                .strip();
    }

    ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        Server.delete(home);
    }
}
