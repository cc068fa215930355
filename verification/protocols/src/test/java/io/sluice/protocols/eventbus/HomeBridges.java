package io.sluice.protocols.eventbus;

import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Vert.x's TCP and SockJS bridges on loopback, in a JVM that ends with this one at the latest. */
final class HomeBridges implements AutoCloseable {
    private static final Path JARS = Path.of("../../target/vertx-bridges");

    private final List<Integer> ports = FreePorts.choose(2);
    private final Process process;

    HomeBridges() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        JARS.resolve("*").toString(),
                        "../benchmark/peers/VertxBridges.java",
                        "" + ports.get(0),
                        "" + ports.get(1))
                .redirectError(Path.of("target", "vertx-bridges.log").toFile())
                .start();
        if (process.inputReader(StandardCharsets.UTF_8).lines().noneMatch("ready"::equals)) {
            throw new IOException("Vert.x's bridges did not start: see target/vertx-bridges.log");
        }
    }

    int port(BridgeSocket.Wire wire) {
        return ports.get(wire == BridgeSocket.Wire.TCP ? 0 : 1);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
