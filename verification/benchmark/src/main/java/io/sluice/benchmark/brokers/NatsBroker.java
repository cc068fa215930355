package io.sluice.benchmark.brokers;

import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.nodes.Server;
import io.sluice.local.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** NATS servers with JetStream on loopback. Each tenant has an account with the user and password {@code tNUMBER}. */
public final class NatsBroker implements AutoCloseable {
    private final Path folder;
    private final List<Integer> ports;
    private final List<Process> servers = new ArrayList<>();
    private final Thread stopAtExit = new Thread(() -> servers.forEach(Process::destroyForcibly));

    /** Returns before the servers accept clients. */
    public NatsBroker(Path program, Options options, int nodeCount, int tenantCount) throws IOException {
        if (!Files.isExecutable(program)) {
            throw new IOException("there is no " + program + ": install Debian's nats-server, or name it with --nats");
        }
        this.folder = Files.createTempDirectory(Files.createDirectories(options.folder()), "nats-")
                .toAbsolutePath();
        List<Integer> all = FreePorts.choose(2 * nodeCount);
        this.ports = all.subList(0, nodeCount);
        Runtime.getRuntime().addShutdownHook(stopAtExit);
        for (int node = 0; node < nodeCount; node++) {
            Path settings = Files.writeString(
                    folder.resolve("n" + node + ".conf"),
                    settings(node, all.subList(nodeCount, all.size()), tenantCount));
            servers.add(new ProcessBuilder(program.toString(), "-c", settings.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(
                            options.folder().resolve("nats-" + node + ".log").toFile())
                    .start());
        }
    }

    private String settings(int node, List<Integer> routePorts, int tenantCount) {
        String accounts = IntStream.range(0, tenantCount)
                .mapToObj(tenant ->
                        "t%1$s { jetstream: enabled, users: [{user: t%1$s, password: t%1$s}] }\n".formatted(tenant))
                .collect(Collectors.joining());
        String routes = routePorts.stream()
                .map(port -> "\"nats://127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(", "));
        String cluster = "cluster { name: bench, listen: \"127.0.0.1:%s\", routes: [%s] }\n"
                .formatted(routePorts.get(node), routes);
        return "server_name: n%s\nlisten: \"127.0.0.1:%s\"\njetstream { store_dir: \"%s\" }\naccounts {\n%s}\n%s"
                .formatted(
                        node, ports.get(node), folder.resolve("n" + node), accounts, ports.size() > 1 ? cluster : "");
    }

    public int nodeCount() {
        return ports.size();
    }

    /** @param node any number, which wraps around */
    public int port(int node) {
        return ports.get(node % ports.size());
    }

    public List<ProcessHandle> processes() {
        return servers.stream().map(Process::toHandle).toList();
    }

    @Override
    public void close() throws IOException {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
        Runtime.getRuntime().removeShutdownHook(stopAtExit);
        Server.delete(folder);
    }
}
