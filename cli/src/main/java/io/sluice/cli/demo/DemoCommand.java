package io.sluice.cli.demo;

import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.LoginHints;
import io.sluice.config.BrokerProtocol;
import io.sluice.config.TextFiles;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.sluice.local.NodeLauncher;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs the main job on a node of its own, then leaves the node running. */
@Command(
        name = "demo",
        description = "Run a node with two tenants and real clients, where one tenant is a noisy neighbour.")
public final class DemoCommand implements Callable<Integer> {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final List<Integer> DEFAULT_PORTS = List.of(7610, 7611, 7612, 7613, 7614);

    @Option(names = "--exit", description = "stop the node afterwards; the exit code is 0 only if all checks passed")
    private boolean exit;

    @Option(names = "--data", defaultValue = "data/demo", description = "data directory (default: ${DEFAULT-VALUE})")
    private Path data;

    @Option(names = "--seconds", defaultValue = "5", description = "duration of each phase (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        out.println("starting a node …");
        out.flush();
        try (LocalNode node =
                LocalNode.start(nodeSpec(), READY_TIMEOUT, NodeLauncher.CHILD.reportingTo(out::println))) {
            Demo.Ending ending = new Demo(node, out, Math.max(1, seconds)).run();
            where(node, out);
            if (exit) {
                return ending.kept() ? 0 : 1;
            }
            out.println(nextSteps(node, ending.key()));
            out.println("the node keeps running; Ctrl-C stops it");
            out.flush();
            while (node.alive()) {
                Thread.sleep(500);
            }
            throw new CliException("the node ended; its log is " + node.logFile());
        }
    }

    private LocalNodeSpec nodeSpec() {
        String heap = System.getenv().getOrDefault("SLUICE_HEAP", "512m");
        LocalNodeSpec free = LocalNodeSpec.of(data.toAbsolutePath(), heap);
        boolean usual = DEFAULT_PORTS.stream().allMatch(DemoCommand::isFree);
        LocalNodeSpec node =
                usual ? new LocalNodeSpec(free.classPath(), heap, free.data(), List.of(), List.of()) : free;
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            int port = usual && isFree(protocol.usualPort()) ? protocol.usualPort() : 0;
            node = node.withFlags(List.of(protocol.portFlag() + "=" + port));
        }
        return node;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /** Signed in by what stands behind the #, which browsers never send. */
    private static String console(LocalNode node) throws IOException {
        String token = TextFiles.read(node.data().resolve("admin.token")).strip();
        return node.http() + "/console/#token=" + token;
    }

    private static String nextSteps(LocalNode node, String key) {
        String tokenFile = node.data().resolve("admin.token").toString().replace("'", "'\\''");
        return """

                Next, open the console in a browser, or try these in a second terminal:

                  export SLUICE_TENANT=acme SLUICE_KEY=%s
                  export SLUICE_TCP=%s SLUICE_SERVER=%s
                  export SLUICE_ADMIN_TOKEN="$(cat '%s')"
                  ./sluice publish orders/created 'order 4711'
                  ./sluice queue list acme
                  ./sluice consume orders/created --count 1
                  ./sluice limits set acme publish.messagesPerSecond=100
                  seq 500 | ./sluice publish orders/created
                  ./sluice queue purge acme orders/created --yes
                  ./sluice limits set acme publish.messagesPerSecond=none

                docs/concepts/overview.md explains the terms, and examples/ has a program for each protocol.
                """.formatted(key, node.tcp(), node.http(), tokenFile);
    }

    private static void where(LocalNode node, PrintWriter out) throws IOException {
        out.println();
        out.println("gateway      " + node.tcp() + " (TCP), " + node.ws() + " (WebSocket)");
        for (BrokerProtocol protocol : BrokerProtocol.values()) {
            out.println("             " + LoginHints.forAnyTenant(protocol, node.address(protocol.scheme())));
        }
        out.println("admin API    " + node.http() + "/v1/tenants   described at " + node.http() + "/v1/openapi.yaml");
        out.println("metrics      " + node.http() + "/metrics   health at " + node.http() + "/healthz, " + node.http()
                + "/readyz");
        out.println("console      " + console(node));
        out.println("admin token  " + node.data().resolve("admin.token"));
        out.println("data dir     " + node.data() + "   log " + node.logFile());
        out.flush();
    }
}
