package io.sluice.cli.cluster;

import io.sluice.cli.ca.AuthorityFiles;
import io.sluice.cli.ca.NodeNames;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.BrokerProtocol;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.sluice.local.NodeLauncher;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs several nodes on this machine that form a cluster, until it is told to stop. */
@Command(name = "cluster", description = "Run a cluster of several nodes on this machine.")
public final class ClusterCommand implements Callable<Integer> {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(120);
    private static final int MAX_PORT = 65_535;
    private static final int PORT_STEP = 10;
    private static final int PORTS_PER_NODE = 5;
    private static final int MAX_NODES = 15;

    @Parameters(
            arity = "0..1",
            defaultValue = "3",
            paramLabel = "NODES",
            description = "number of nodes (default: ${DEFAULT-VALUE})")
    private int count;

    @Option(
            names = "--port",
            defaultValue = "7610",
            description = "first port; node n1 uses this port and the next four, and each further node's ports are 10"
                    + " higher; 0 for any free ports (default: ${DEFAULT-VALUE})")
    private int firstPort;

    @Option(names = "--data", defaultValue = "data/cluster", description = "data directory (default: ${DEFAULT-VALUE})")
    private Path data;

    @Option(
            names = "--node-flag",
            paramLabel = "FLAG",
            description = "a flag for each node, for example --node-flag=--log-shards=4; can be repeated")
    private List<String> flags = List.of();

    @Option(
            names = "--tls",
            description = "use mutual TLS between the nodes, with a CA and certificates that are created in DATA/ca")
    private boolean tls;

    @Spec
    private CommandSpec spec;

    /** Adds an option such as {@code --mqtt-port} for each protocol. Picocli calls this when it builds the command. */
    @Spec
    void addPortOptions(CommandSpec command) {
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            command.addOption(OptionSpec.builder(protocol.portFlag())
                    .type(Integer.class)
                    .paramLabel("PORT")
                    .description("port of node n1 for " + protocol.title()
                            + ", 10 higher for each further node; 0 for any free ports")
                    .build());
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (count < 1 || count == 2 || count > MAX_NODES) {
            throw new ParameterException(
                    spec.commandLine(),
                    count == 2
                            ? "two nodes are less available than one, because neither can continue"
                                    + " without the other: give 3 or more"
                            : "give 1 node, or 3 to " + MAX_NODES);
        }
        if (firstPort != 0) {
            requireFreePorts();
        }
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        err.println("starting " + (count == 1 ? "a node" : count + " nodes") + " in " + data + " …");
        NodeLauncher launcher = NodeLauncher.CHILD.reportingTo(err::println);
        try (LocalCluster cluster = LocalCluster.start(clusterSpec(), READY_TIMEOUT, launcher)) {
            for (int i = 0; i < count; i++) {
                out.println(cluster.node(i).readyLine());
            }
            out.flush();
            err.println("admin token in " + data.resolve("admin.token") + "; Ctrl-C stops all nodes");
            err.flush();
            watch(cluster, err);
        }
        throw new CliException("no node runs any more; their logs are beside their directories in " + data);
    }

    /** Tells of each node that ends; returns when none is left. */
    private void watch(LocalCluster cluster, PrintWriter err) throws InterruptedException {
        boolean[] told = new boolean[count];
        int left = count;
        while (left > 0) {
            for (int i = 0; i < count; i++) {
                LocalNode node = cluster.node(i);
                if (!told[i] && !node.alive()) {
                    told[i] = true;
                    left--;
                    err.println("node n" + (i + 1) + " ended; its log is " + node.logFile());
                    err.flush();
                }
            }
            Thread.sleep(200);
        }
    }

    private LocalCluster.Spec clusterSpec() throws IOException {
        String heap = System.getenv().getOrDefault("SLUICE_HEAP", "512m");
        LocalNodeSpec node = LocalCluster.Spec.of(data.toAbsolutePath(), heap, count)
                .node()
                .withFlags(tls ? tlsFlags() : List.of())
                .withFlags(protocolPortFlags())
                .withFlags(flags);
        return new LocalCluster.Spec(node, count, firstPort);
    }

    /** Returns the options of {@link #addPortOptions} that the user gave, as flags for the nodes. */
    private List<String> protocolPortFlags() {
        List<String> given = new ArrayList<>();
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            Integer port = spec.findOption(protocol.portFlag()).getValue();
            if (port != null) {
                given.add(protocol.portFlag() + "=" + port);
            }
        }
        return given;
    }

    /** Other ports in silence would leave the next command talking to whatever has the usual ones. */
    private void requireFreePorts() {
        int last = firstPort + PORT_STEP * (count - 1) + PORTS_PER_NODE - 1;
        if (firstPort < 0 || last > MAX_PORT) {
            throw new ParameterException(
                    spec.commandLine(), "--port: must be 0 to " + (MAX_PORT - last + firstPort) + ", is " + firstPort);
        }
        IntStream.range(0, count)
                .flatMap(i -> IntStream.range(0, PORTS_PER_NODE).map(p -> firstPort + PORT_STEP * i + p))
                .filter(port -> !isFree(port))
                .findFirst()
                .ifPresent(port -> {
                    throw new CliException(
                            "port " + port + " is in use, perhaps by another node: stop that process, or choose other"
                                    + " ports, for example --port " + (firstPort + 1_000) + " (0 for any free ones)");
                });
    }

    private List<String> tlsFlags() throws IOException {
        Path ca = data.toAbsolutePath().resolve("ca");
        List<NodeNames> names = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new NodeNames("n" + i, List.of("127.0.0.1", "localhost")))
                .toList();
        try {
            new AuthorityFiles(ca).provide(names);
        } catch (GeneralSecurityException | IllegalStateException e) {
            throw new CliException("certificates in " + ca + ": " + e.getMessage());
        }
        String node = ca.resolve(LocalCluster.NODE_ID).toString();
        return List.of(
                "--cluster-tls-ca",
                ca.resolve("ca.pem").toString(),
                "--cluster-tls-cert",
                node + ".pem",
                "--cluster-tls-key",
                node + ".key");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
