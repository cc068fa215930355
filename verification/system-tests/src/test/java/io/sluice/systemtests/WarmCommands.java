package io.sluice.systemtests;

import io.sluice.cli.Main;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Puts a {@code ./sluice} into a folder that runs all its commands in one child JVM. A JVM for each command would take
 * seconds. A command prints only when it ends, and only one at a time may print messages.
 */
final class WarmCommands implements AutoCloseable {
    /** These print to the standard output of their process. */
    private static final Set<String> PRINT_MESSAGES = Set.of("consume", "receive", "request");

    private static final String MESSAGES = ".messages";
    private static final String CALLS = ".calls";
    /** Without a URL, the test's node takes the place of the default ports. */
    private static final String LAUNCHER = """
            #!/bin/sh
            [ -n "$SLUICE_URL" ] || export SLUICE_SERVER="$NODE_HTTP" SLUICE_TCP="$NODE_TCP"
            call=$(mktemp -d .call-XXXXXX)
            mkfifo "$call/status"
            printf '%s\\0' "$@" >"$call/arguments"
            env | grep '^SLUICE_' >"$call/environment"
            cat >"$call/in"
            echo "$call" >.calls
            read -r status <"$call/status"
            cat "$call/out"
            cat "$call/err" >&2
            exit "$status"
            """;

    private static final InheritableThreadLocal<InputStream> INPUT = new InheritableThreadLocal<>();

    private final Path folder;
    private final Process process;

    WarmCommands(Path folder) throws Exception {
        this.folder = folder;
        Path launcher = Files.writeString(folder.resolve("sluice"), LAUNCHER);
        Process pipe = new ProcessBuilder("mkfifo", folder.resolve(CALLS).toString()).start();
        if (pipe.waitFor() != 0 || !launcher.toFile().setExecutable(true)) {
            throw new IOException("cannot make a pipe and a script in " + folder);
        }
        Path testClasses = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> line = NodeProcess.jvm("256m");
        line.add(line.remove(line.size() - 1) + ":" + testClasses);
        line.add(getClass().getName());
        process = new ProcessBuilder(line)
                .directory(folder.toFile())
                .redirectOutput(folder.resolve(MESSAGES).toFile())
                .redirectError(folder.resolve(".errors").toFile())
                .start();
    }

    Path folder() {
        return folder;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] args) throws IOException {
        var unused = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
        System.setIn(new InputOfCall());
        // Opened for writing too, so that the pipe does not end with each call.
        try (RandomAccessFile calls = new RandomAccessFile(CALLS, "rw")) {
            for (String call = calls.readLine(); call != null; call = calls.readLine()) {
                Path files = Path.of(call);
                new Thread(() -> answer(files)).start();
            }
        }
    }

    private static void answer(Path call) {
        try {
            Files.writeString(call.resolve("status"), run(call) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int run(Path call) throws IOException {
        String[] words = Files.readString(call.resolve("arguments")).split("\0", -1);
        Map<String, String> environment = Files.readAllLines(call.resolve("environment")).stream()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        int printedBytes = (int) Files.size(Path.of(MESSAGES));
        try (InputStream in = Files.newInputStream(call.resolve("in"));
                PrintWriter out = new PrintWriter(Files.newBufferedWriter(call.resolve("out")));
                PrintWriter err = new PrintWriter(Files.newBufferedWriter(call.resolve("err")))) {
            INPUT.set(in);
            int exitCode = Main.execute(environment, out, err, Arrays.copyOf(words, words.length - 1));
            if (PRINT_MESSAGES.contains(words[0])) {
                byte[] all = Files.readAllBytes(Path.of(MESSAGES));
                out.print(new String(all, printedBytes, all.length - printedBytes, StandardCharsets.UTF_8));
            }
            return exitCode;
        }
    }

    /** The standard input of the command whose thread reads it. */
    private static final class InputOfCall extends FilterInputStream {
        InputOfCall() {
            super(InputStream.nullInputStream());
        }

        @Override
        public int read() throws IOException {
            return INPUT.get().read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return INPUT.get().read(bytes, offset, length);
        }
    }
}
