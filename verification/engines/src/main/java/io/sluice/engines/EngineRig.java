package io.sluice.engines;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The folder, the processes and the progress of one engine's run. A process logs to a file with its name. */
final class EngineRig implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long POLL_MS = 300;

    private final Path folder;
    private final Map<String, Process> running = new LinkedHashMap<>();
    private final long startNs = System.nanoTime();

    /** Below the ports of outgoing connections, which could take a node's port while it restarts. */
    private int nextPort = ThreadLocalRandom.current().nextInt(10_000, 15_000);

    EngineRig(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    static void require(boolean holds, String fault) {
        if (!holds) {
            throw new IllegalStateException(fault);
        }
    }

    int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (BindException taken) {
            return freePort();
        }
    }

    void say(String step) {
        System.out.printf(
                "%-12s %3d s  %s%n",
                folder.getFileName(),
                Duration.ofNanos(System.nanoTime() - startNs).toSeconds(),
                step);
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    /** Writes a properties file, and returns its path. */
    String store(String name, Properties settings) throws IOException {
        Path file = file(name + ".properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        return file.toString();
    }

    void start(String name, List<String> command) throws IOException {
        running.put(
                name,
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(file(name + ".log").toFile())
                        .start());
    }

    /** Starts a JVM with the jars of {@code kafka.xml} or {@code flink.xml}, as {@code pom} says. */
    void java(String name, String pom, String... arguments) throws IOException {
        Path built = Path.of("target", "engines", pom).toAbsolutePath();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-cp",
                built.resolve("classes") + File.pathSeparator + built.resolve("lib/*")));
        command.addAll(List.of(arguments));
        start(name, command);
    }

    /** Ends a process as {@code kill -9} does. Fails if it has ended by itself. */
    void kill(String name) {
        require(running.get(name).isAlive(), name + " ended before it was killed");
        destroy(name);
    }

    void requireAllAlive() {
        running.forEach((name, process) -> require(process.isAlive(), name + " has ended"));
    }

    private void destroy(String name) {
        running.remove(name).destroyForcibly().onExit().join();
    }

    void awaitSuccess(String name) throws InterruptedException {
        Process process = running.get(name);
        require(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0, name + " failed");
        running.remove(name);
    }

    boolean logged(String name, String text) throws IOException {
        return Files.readString(file(name + ".log"), StandardCharsets.ISO_8859_1)
                .contains(text);
    }

    /** Fails if a process ends, or the time runs out, before the condition holds. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        say("waiting until " + what);
        long endNs = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            for (var process : running.entrySet()) {
                require(process.getValue().isAlive() || condition.call(), process.getKey() + " ended before " + what);
            }
            require(System.nanoTime() < endNs, "timed out before " + what);
            Thread.sleep(POLL_MS);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::destroy);
    }
}
