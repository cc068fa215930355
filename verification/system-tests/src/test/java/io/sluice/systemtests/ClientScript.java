package io.sluice.systemtests;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.testsupport.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A script that uses one of the clients in {@code clients/}, and what it says, line by line. */
final class ClientScript implements AutoCloseable {
    private static final Path CLIENTS =
            Path.of("..", "..", "clients").toAbsolutePath().normalize();
    private static final int WAIT_S = 90;

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Process process;
    private final Thread reader;

    /** What a script is written in. */
    enum Language {
        NODE("node/test", "js", "node 26 or newer", List.of("--version"), "node"),
        PYTHON(
                "python/tests",
                "py",
                "python3 with the package websockets (Debian: python3-websockets)",
                List.of("-c", "import websockets"),
                "python3",
                "/usr/bin/python3");

        private final String folder;
        private final String ending;
        private final String needs;
        private final List<String> command;

        Language(String folder, String ending, String needs, List<String> check, String... commands) {
            this.folder = folder;
            this.ending = ending;
            this.needs = needs;
            this.command = List.of(commands).stream()
                    .map(command -> List.of(command.split(" ")))
                    .filter(command -> succeeds(command, check))
                    .findFirst()
                    .orElse(List.of());
        }

        boolean isInstalled() {
            return !command.isEmpty();
        }

        void assumeInstalled() {
            assumeTrue(isInstalled(), "not tested: this machine has no " + needs);
        }

        private static boolean succeeds(List<String> command, List<String> check) {
            try {
                return new ProcessBuilder(joined(command, check))
                                .redirectErrorStream(true)
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .waitFor()
                        == 0;
            } catch (IOException e) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    private static List<String> joined(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    /** @param settings environment variables */
    ClientScript(Language language, String name, Map<String, String> settings) throws IOException {
        this(language, name, settings, line -> {});
    }

    /** @param listener gets each line at once, on another thread */
    ClientScript(Language language, String name, Map<String, String> settings, Consumer<String> listener)
            throws IOException {
        Path script = CLIENTS.resolve(language.folder).resolve(name + "." + language.ending);
        ProcessBuilder builder = new ProcessBuilder(joined(language.command, List.of(script.toString())));
        builder.environment().putAll(settings);
        process = builder.redirectErrorStream(true).start();
        reader = new Thread(() -> read(listener), name + "." + language.ending);
        reader.start();
    }

    private void read(Consumer<String> listener) {
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            out.lines().forEach(listener.andThen(lines::add));
        } catch (IOException | UncheckedIOException e) {
            lines.add("(" + e + ")");
        }
    }

    /** Writes a line to its standard input. */
    synchronized void tell(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the script has ended; it said " + lines, e);
        }
    }

    /** Waits until the script has said so. */
    void await(String line) {
        Eventually.holds(
                () -> lines.contains(line) || !process.isAlive(), () -> "no line " + line + " came, but " + lines);
    }

    /** Everything that it said until it ended. */
    List<String> awaitEnd() throws InterruptedException {
        if (!process.waitFor(WAIT_S, TimeUnit.SECONDS)) {
            throw new AssertionError("the script does not end; it said " + lines);
        }
        reader.join();
        return lines;
    }

    int exitCode() {
        return process.exitValue();
    }

    /** Asks it to end, as Ctrl-C does. */
    void terminate() {
        // Process.destroy() would also close its output, and lose its last lines.
        process.toHandle().destroy();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
