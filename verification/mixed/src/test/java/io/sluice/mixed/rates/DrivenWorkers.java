package io.sluice.mixed.rates;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.run.Target;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Workers of the client for Node.js or Python, in one process of that client's script {@code driven}. */
final class DrivenWorkers implements Workforce {
    static final List<String> NODE = List.of("node", "../../clients/node/test/driven.js");
    static final List<String> PYTHON = List.of("/usr/bin/python3", "-B", "../../clients/python/tests/driven.py");

    private static final int WAIT_S = 30;

    private final List<String> command;
    private final Map<String, BlockingQueue<List<String>>> lines = new ConcurrentHashMap<>();
    private @Nullable Process process;
    private @Nullable PrintStream input;

    DrivenWorkers(List<String> command) {
        this.command = command;
    }

    /** The script ends in order at the end of its input, if the machine has what it needs. */
    static boolean runs(List<String> command) throws InterruptedException {
        try {
            Process probe = new ProcessBuilder(command).start();
            probe.getOutputStream().close();
            return probe.waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    @Override
    public Client connect(Client.Door door, String id) throws IOException {
        if (process == null) {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("SLUICE_TENANT", door.login().tenant());
            builder.environment().put("SLUICE_KEY", door.login().secret());
            Process started = builder.start();
            process = started;
            input = new PrintStream(started.getOutputStream(), true, UTF_8);
            new Thread(() -> started.inputReader(UTF_8).lines().forEach(this::heard), "driven").start();
        }
        return new Worker(id, URI.create(door.nodes().node(door.node()).http()).getPort());
    }

    private void heard(String line) {
        List<String> words = List.of(line.split(" "));
        if (words.size() > 1) {
            said(words.get(0), words.get(1)).add(words);
        }
    }

    private BlockingQueue<List<String>> said(String id, String word) {
        return lines.computeIfAbsent(id + " " + word, any -> new LinkedBlockingQueue<>());
    }

    @Override
    public void finish(Client worker) {
        Worker driven = (Worker) worker;
        input.println(driven.id + " decide " + driven.decision);
        driven.decision = "forget";
    }

    @Override
    public void close() {
        if (input != null) {
            input.close();
        }
    }

    private final class Worker implements Client {
        private final String id;
        private final int port;
        private String decision = "forget";

        Worker(String id, int port) {
            this.id = id;
            this.port = port;
        }

        @Override
        public boolean publish(Target target, String key, String body) throws InterruptedException {
            input.println(String.join(" ", id, "publish", target.toString(), key, body));
            return said(id, "stored").poll(WAIT_S, TimeUnit.SECONDS) != null;
        }

        @Override
        public void subscribe(Target target, String subscription) throws Exception {
            input.println(id + " worker " + port + " " + target + " " + PREFETCH);
            if (said(id, "ready").poll(WAIT_S, TimeUnit.SECONDS) == null) {
                throw new IOException("the worker does not start: " + lines);
            }
        }

        @Override
        public @Nullable Delivery next(int waitMs) throws InterruptedException {
            List<String> got = said(id, "got").poll(waitMs, TimeUnit.MILLISECONDS);
            return got == null
                    ? null
                    : new Delivery(got.get(2), "", how -> decision = how == Settlement.ACK ? "ack" : "nack");
        }

        @Override
        public void close(boolean abruptly) {
            input.println(id + " close");
        }
    }
}
