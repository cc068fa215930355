package io.sluice.protocols.mqtt;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.local.FreePorts;
import io.sluice.protocols.Account;
import io.sluice.testsupport.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Mosquitto on a loopback port. It takes any login, and keeps its sessions over a restart. */
final class HomeMosquitto implements AutoCloseable {
    final int port;
    private final ProcessBuilder command;
    private Process process;

    /** @param more lines of its configuration */
    HomeMosquitto(Path folder, String more) throws IOException {
        Path program = Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
                .map(each -> Path.of(each, "mosquitto"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
        assumeTrue(program != null, "needs Mosquitto: install Debian's mosquitto");
        port = FreePorts.choose(1).get(0);
        Path settings = Files.write(
                folder.resolve("mosquitto.conf"),
                List.of(
                        "listener " + port + " " + Account.HOST,
                        "user " + System.getProperty("user.name"),
                        "allow_anonymous true",
                        "set_tcp_nodelay true",
                        "persistence true",
                        "persistence_location " + folder + "/",
                        more));
        command = new ProcessBuilder(program.toString(), "-c", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(new File("target/mosquitto.log"));
        start();
    }

    void start() throws IOException {
        process = command.start();
        Eventually.gets(() -> {
            new Socket(Account.HOST, port).close();
            return true;
        });
    }

    /** In order, since it saves its sessions only then. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
