package io.sluice.benchmark.brokers;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.benchmark.drivers.RabbitLogin;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Nodes of RabbitMQ with their defaults, on loopback. They end with this process at the latest. */
public final class RabbitBroker implements AutoCloseable {
    private static final Path SCRIPT = Path.of("verification/benchmark/peers/rabbitmq.sh");
    private static final long START_NS = TimeUnit.MINUTES.toNanos(2);

    private final Path folder;
    private final int port;
    private final int nodeCount;
    private final Process process;

    /** Returns when all nodes serve. */
    public RabbitBroker(Options options, int nodeCount) throws Exception {
        if (!Files.isDirectory(Path.of("target/tools/rabbitmq"))) {
            throw new IOException(
                    "there is no target/tools/rabbitmq: run build/tools.sh rabbitmq, and this in the checkout's root");
        }
        List<Integer> ports = FreePorts.choose(1 + 2 * nodeCount);
        this.folder = Files.createTempDirectory(Files.createDirectories(options.folder()), "rabbitmq-");
        this.port = ports.get(0);
        this.nodeCount = nodeCount;
        ProcessBuilder script = new ProcessBuilder(
                        SCRIPT.toString(), folder.toString(), "" + port, "" + ports.get(1), "" + ports.get(2))
                .redirectErrorStream(true)
                .redirectOutput(options.folder().resolve("rabbitmq.log").toFile());
        List<Integer> others = ports.subList(3, ports.size());
        script.environment()
                .put("MORE_PORTS", others.stream().map(String::valueOf).collect(Collectors.joining(" ")));
        this.process = script.start();
        connect(url(0)).close();
        // A node opens its port after it has joined the others.
        for (int i = 0; i < others.size(); i += 2) {
            connect(url(others.get(i), 0)).close();
        }
    }

    public int nodeCount() {
        return nodeCount;
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    /** @param vhost 0 to 7 */
    public String url(int vhost) {
        return url(port, vhost);
    }

    private static String url(int port, int vhost) {
        return "amqp://test:test@127.0.0.1:" + port + "/t" + vhost;
    }

    /** To any broker, which may still be starting. */
    public static Connection connect(String url) throws Exception {
        ConnectionFactory factory = RabbitLogin.factory(url);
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
