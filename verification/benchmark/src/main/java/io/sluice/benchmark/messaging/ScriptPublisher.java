package io.sluice.benchmark.messaging;

import io.sluice.benchmark.load.Pair;
import io.sluice.local.LocalNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child process that publishes numbered messages to {@code bench/q} with the client for Node.js or Python. */
final class ScriptPublisher implements AutoCloseable {
    private static final String FOLDER = "verification/benchmark/peers/";

    /** Debian's package {@code python3-websockets} is only for this interpreter. */
    private static final Path DEBIAN_PYTHON = Path.of("/usr/bin/python3");

    private final Process process;
    private final Writer orders;
    private final BufferedReader answers;

    /** @param language {@code node} or {@code python} */
    ScriptPublisher(String language, LocalNode node, String tenant, String key, Pair.Messages messages)
            throws IOException {
        String python = Files.isExecutable(DEBIAN_PYTHON) ? DEBIAN_PYTHON.toString() : "python3";
        List<String> command = new ArrayList<>(
                language.equals("node")
                        ? List.of("node", FOLDER + "publish.mjs")
                        : List.of(python, "-B", FOLDER + "publish.py"));
        command.addAll(List.of("" + messages.sizeBytes(), "" + messages.keyCount()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        int http = URI.create(node.http()).getPort();
        builder.environment().put("SLUICE_URL", "sluice://" + tenant + ":" + key + "@" + node.tcp() + "?http=" + http);
        process = builder.start();
        orders = process.outputWriter(StandardCharsets.UTF_8);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Publishes as fast as it can, and waits for the confirms. Returns how many there were since its start. */
    long flood(long ms) throws IOException {
        orders.write(ms + "\n");
        orders.flush();
        String count = answers.readLine();
        if (count == null) {
            throw new IOException("the publishing script has ended: its error is above");
        }
        return Long.parseLong(count);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
