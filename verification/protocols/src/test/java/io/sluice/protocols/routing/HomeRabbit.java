package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.FreePorts;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The RabbitMQ of {@code build/tools.sh rabbitmq}, with its management API and its shovel. */
final class HomeRabbit implements AutoCloseable {
    private final List<Integer> ports = FreePorts.choose(4);
    private final Path folder;
    private final Process process;
    private int vhostCount;

    /** Returns before the broker serves; {@link #newVhost} waits for that. */
    HomeRabbit(Path folder) throws IOException {
        this.folder = folder;
        this.process = script().redirectOutput(Path.of("target", "rabbitmq.log").toFile())
                .start();
    }

    private ProcessBuilder script(String... arguments) {
        List<String> command = new ArrayList<>(List.of("../benchmark/peers/rabbitmq.sh", folder.toString()));
        ports.subList(0, 3).forEach(port -> command.add(port.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("MANAGEMENT_PORT", ports.get(3).toString());
        return builder;
    }

    Vhost newVhost() throws Exception {
        Vhost vhost = new Vhost("v" + ++vhostCount, "test", "test", ports.get(0), ports.get(3));
        Eventually.holds("the start of RabbitMQ", () -> {
            assertThat(process.isAlive()).as("RabbitMQ runs").isTrue();
            return Files.readString(Path.of("target", "rabbitmq.log")).contains("completed with");
        });
        Eventually.gets(() -> vhost.call("PUT", "vhosts/VHOST", "{}").statusCode() < 300);
        vhost.put("permissions/VHOST/test", JsonObject.of("configure", ".*", "write", ".*", "read", ".*"));
        return vhost;
    }

    /** Runs {@code rabbitmqctl}, and returns what it prints. */
    String control(String... arguments) throws Exception {
        Process control = script(arguments).start();
        control.getOutputStream().close();
        String output = new String(control.getInputStream().readAllBytes(), UTF_8);
        assertThat(control.waitFor()).as(output).isZero();
        return output;
    }

    /** In order: after a kill, chance decides which acks a classic queue remembers. */
    void restart() throws Exception {
        control("eval", "rabbit:stop(), rabbit:start().");
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
