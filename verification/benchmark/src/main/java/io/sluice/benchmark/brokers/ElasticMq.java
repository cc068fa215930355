package io.sluice.benchmark.brokers;

import io.sluice.benchmark.measure.Options;
import io.sluice.local.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** ElasticMQ in a JVM of its own. It keeps messages in memory, as it does unless told otherwise. */
public final class ElasticMq implements AutoCloseable {
    private static final long READY_NS = TimeUnit.SECONDS.toNanos(60);

    private final Process process;
    private final int port;

    private ElasticMq(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** @param jars folder with it and all that it needs */
    public static ElasticMq start(Path jars, Options options) throws IOException, InterruptedException {
        if (!Files.isDirectory(jars)) {
            throw new IOException(
                    jars + " is not a directory: ./mvnw -f verification/benchmark/peers/elasticmq.xml creates"
                            + " target/elasticmq");
        }
        int port = FreePorts.choose(1).get(0);
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms" + options.heap(),
                        "-Xmx" + options.heap(),
                        "-Drest-sqs.bind-hostname=127.0.0.1",
                        "-Drest-sqs.bind-port=" + port,
                        "-Dnode-address.host=127.0.0.1",
                        "-Dnode-address.port=" + port,
                        "-Drest-stats.enabled=false",
                        "-cp",
                        jars.resolve("*").toString(),
                        "org.elasticmq.server.Main"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        ElasticMq started = new ElasticMq(process, port);
        started.awaitReady();
        return started;
    }

    private void awaitReady() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (!listens()) {
            if (!process.isAlive() || System.nanoTime() - startNs > READY_NS) {
                close();
                throw new IOException("ElasticMQ did not start");
            }
            Thread.sleep(100);
        }
    }

    private boolean listens() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    public URI endpoint() {
        return URI.create("http://127.0.0.1:" + port);
    }

    public long cpuNs() {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
