package io.sluice.benchmark;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One RabbitMQ node with its defaults, on loopback. It ends with this process at the latest. */
final class RabbitBroker implements AutoCloseable {
    private static final Path SCRIPT = Path.of("verification/benchmark/peers/rabbitmq.sh");
    private static final long START_NS = TimeUnit.MINUTES.toNanos(2);

    private final Path folder;
    private final int port;
    private final Process process;

    /** Returns before the broker serves; {@link #connect} waits for that. */
    RabbitBroker(Options options) throws IOException {
        if (!Files.isDirectory(Path.of("target/tools/rabbitmq"))) {
            throw new IOException(
                    "there is no target/tools/rabbitmq: run build/tools.sh, and this in the root of the checkout");
        }
        List<Integer> ports = FreePorts.choose(3);
        this.folder = Files.createTempDirectory(Files.createDirectories(options.folder()), "rabbitmq-");
        this.port = ports.get(0);
        this.process = new ProcessBuilder(
                        SCRIPT.toString(), folder.toString(), "" + port, "" + ports.get(1), "" + ports.get(2))
                .redirectErrorStream(true)
                .redirectOutput(options.folder().resolve("rabbitmq.log").toFile())
                .start();
    }

    ProcessHandle process() {
        return process.toHandle();
    }

    /** @param vhost 0 to 7 */
    String url(int vhost) {
        return "amqp://test:test@127.0.0.1:" + port + "/t" + vhost;
    }

    /** To any broker, which may still be starting. */
    static Connection connect(String url) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(url);
        factory.setAutomaticRecoveryEnabled(false);
        long startNs = System.nanoTime();
        while (true) {
            try {
                return factory.newConnection();
            } catch (IOException e) {
                if (System.nanoTime() - startNs > START_NS) {
                    throw e;
                }
                Thread.sleep(200);
            }
        }
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
        Server.delete(folder);
    }
}
