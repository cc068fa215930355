package io.sluice.benchmark.brokers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.drivers.MqttSocket;
import io.sluice.local.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Mosquitto on a loopback port, with its messages in memory and no bound on its queues. */
public record Mosquitto(Process process, MqttSocket.Broker broker) implements AutoCloseable {
    /** @param inFlight unacknowledged messages of one subscriber */
    public static Mosquitto start(Path program, Path folder, int inFlight) throws IOException {
        if (!Files.isExecutable(program)) {
            throw new IOException(
                    "there is no " + program + ": install Debian's mosquitto, or name it with --mosquitto");
        }
        int port = FreePorts.choose(1).get(0);
        Path settings = Files.write(
                Files.createDirectories(folder).resolve("mosquitto.conf"),
                List.of(
                        "listener " + port + " 127.0.0.1",
                        "allow_anonymous true",
                        "set_tcp_nodelay true",
                        "max_queued_messages 1000000",
                        "max_inflight_messages " + inFlight,
                        "log_type error",
                        "log_type information"));
        Process process = new ProcessBuilder(program.toString(), "-c", settings.toString())
                .redirectErrorStream(true)
                .start();
        List<String> lines = new ArrayList<>();
        BufferedReader log = process.inputReader(UTF_8);
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            if (line.endsWith(" running")) {
                return new Mosquitto(process, new MqttSocket.Broker(port, "bench", "none"));
            }
            lines.add(line);
        }
        throw new IOException("Mosquitto did not start: " + lines);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
