package io.sluice.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Several nodes that form a cluster, as child processes of this one, on loopback unless told otherwise: each can be
 * killed, frozen and started again on its data.
 *
 * <p>Nodes are counted from 0 here; node 0 is {@code n1}. Ports stay the same over restarts, and all have one admin
 * token and one secret. Safe for any thread, but for two calls about the same node at a time.
 */
public final class LocalCluster implements AutoCloseable {
    /** Stands for each node's own id in the flags that all have in common. */
    public static final String NODE_ID = "{node.id}";

    private static final int PORTS_PER_NODE = 5;
    private static final List<String> PORT_FLAGS =
            List.of("--tcp-port", "--http-port", "--raft-port", "--bus-port", "--grid-port");
    private static final String NODES_FLAG = "--cluster-nodes";
    /** Any process can take a free port in the seconds before its node binds it. */
    private static final int MAX_START_ATTEMPTS = 3;

    private static final Duration STOP = Duration.ofSeconds(30);

    private final List<LocalNodeSpec> specs;
    private final List<LocalNode> nodes = new ArrayList<>();
    private final Duration ready;
    private final NodeLauncher launcher;

    private LocalCluster(List<LocalNodeSpec> specs, Duration ready, NodeLauncher launcher) {
        this.specs = new ArrayList<>(specs);
        this.ready = ready;
        this.launcher = launcher;
    }

    /**
     * How to start the nodes. Immutable.
     *
     * @param node what all have in common; each of several has its own folder in the data folder. {@link #NODE_ID} in
     *     flags is the node's id. An adapter's port is that of the first node, and 10 higher for each further one
     * @param count nodes, 1 or at least 3
     * @param firstPort node {@code i} takes the five ports from {@code firstPort + 10 × i} on; 0 for any free ones
     * @param places where each node runs; empty for all on loopback
     */
    public record Spec(LocalNodeSpec node, int count, int firstPort, List<Place> places) {
        public Spec {
            places = List.copyOf(places);
            if (!places.isEmpty() && places.size() != count) {
                throw new IllegalArgumentException("places: one for each of " + count + " nodes, not " + places.size());
            }
        }

        public Spec(LocalNodeSpec node, int count, int firstPort) {
            this(node, count, firstPort, List.of());
        }

        /** With the class path of this JVM, on free ports. */
        public static Spec of(Path data, String heap, int count) {
            String classPath = System.getProperty("sluice.node.classpath", System.getProperty("java.class.path"));
            return new Spec(new LocalNodeSpec(classPath, heap, data, List.of(), List.of()), count, 0);
        }

        public Spec withFlags(List<String> more) {
            return new Spec(node.withFlags(more), count, firstPort, places);
        }

        public Spec withJvmFlags(List<String> more) {
            return new Spec(node.withJvmFlags(more), count, firstPort, places);
        }

        public Spec withPlaces(List<Place> each) {
            return new Spec(node, count, firstPort, each);
        }

        private Place place(int index) {
            return places.isEmpty() ? Place.LOOPBACK : places.get(index);
        }
    }

    /**
     * Where a node runs.
     *
     * @param host address that it binds to and that others reach it at
     * @param prefix see {@link LocalNodeSpec#prefix}
     * @param name by which the other nodes find it. Nodes with a name other than their address all have the same ports
     *     for each other, as pods do
     */
    public record Place(String host, List<String> prefix, String name) {
        public static final Place LOOPBACK = new Place("127.0.0.1", List.of());

        public Place {
            prefix = List.copyOf(prefix);
        }

        public Place(String host, List<String> prefix) {
            this(host, prefix, host);
        }

        /**
         * Addresses beyond loopback need the setting {@code cluster.insecure}: these nodes have no TLS between them.
         */
        public List<String> flags() {
            return host.equals(LOOPBACK.host)
                    ? List.of()
                    : List.of("--gateway-host", host, "--cluster-host", host, "--cluster-insecure", "true");
        }
    }

    /**
     * Starts all nodes at once and waits until each serves.
     *
     * @throws IOException when one ends, or none makes progress for {@code ready}, or none logs progress for five
     *     times as long; then none is left running. The message names the node and its log
     */
    public static LocalCluster start(Spec spec, Duration ready) throws IOException {
        return start(spec, ready, NodeLauncher.CHILD);
    }

    /** As {@link #start(Spec, Duration)}, with another launcher for this start and all later ones. */
    public static LocalCluster start(Spec spec, Duration ready, NodeLauncher launcher) throws IOException {
        for (int attempt = 1; ; attempt++) {
            LocalCluster cluster = new LocalCluster(specs(spec), ready, launcher);
            try {
                cluster.nodes.addAll(NodeStart.all(cluster.specs, ready, launcher));
                return cluster;
            } catch (IOException e) {
                if (spec.firstPort() != 0 || attempt == MAX_START_ATTEMPTS || !NodeStart.foundPortTaken(e)) {
                    throw e;
                }
                launcher.report("a port of a node is in use, so the nodes start again on other free ports");
            }
        }
    }

    private static List<LocalNodeSpec> specs(Spec spec) throws IOException {
        SecretFile.createDirectories(spec.node().data());
        Path tokenFile = spec.node().data().resolve("admin.token");
        SecretFile.provide(tokenFile, "sla_");
        String token = Files.readString(tokenFile);
        Path secret = spec.node().data().resolve("cluster.secret");
        SecretFile.provideClusterSecret(secret);
        List<Integer> ports = ports(spec);
        String members = IntStream.range(0, spec.count())
                .mapToObj(i -> "n%d=%s:%d:%d:%d"
                        .formatted(
                                i + 1,
                                spec.place(i).name(),
                                ports.get(PORTS_PER_NODE * i + 2),
                                ports.get(PORTS_PER_NODE * i + 4),
                                ports.get(PORTS_PER_NODE * i + 3)))
                .collect(Collectors.joining(","));
        List<LocalNodeSpec> specs = new ArrayList<>();
        for (int i = 0; i < spec.count(); i++) {
            String id = "n" + (i + 1);
            Path data =
                    spec.count() == 1 ? spec.node().data() : spec.node().data().resolve(id);
            writeToken(data, token);
            List<String> flags = new ArrayList<>(
                    List.of("--node-id", id, NODES_FLAG, members, "--cluster-secret-key", secret.toString()));
            for (int p = 0; p < PORTS_PER_NODE; p++) {
                flags.add(PORT_FLAGS.get(p));
                flags.add(String.valueOf(ports.get(PORTS_PER_NODE * i + p)));
            }
            flags.addAll(spec.place(i).flags());
            LocalNodeSpec all = spec.node();
            List<String> prefix = spec.place(i).prefix();
            List<String> common = AdapterFlags.ofNode(all.flags(), i).stream()
                    .map(flag -> flag.replace(NODE_ID, id))
                    .toList();
            specs.add(new LocalNodeSpec(all.classPath(), all.heap(), data, all.jvmFlags(), common, prefix)
                    .withFlags(flags));
        }
        return specs;
    }

    private static List<Integer> ports(Spec spec) throws IOException {
        List<Integer> ports = new ArrayList<>(
                spec.firstPort() == 0 ? FreePorts.choose(PORTS_PER_NODE * spec.count()) : portsFrom(spec));
        for (int i = 0; i < spec.count(); i++) {
            boolean isNamed = !spec.place(i).name().equals(spec.place(i).host());
            for (int p = PORT_FLAGS.indexOf("--raft-port"); isNamed && p < PORTS_PER_NODE; p++) {
                ports.set(PORTS_PER_NODE * i + p, ports.get(p));
            }
        }
        return ports;
    }

    private static List<Integer> portsFrom(Spec spec) {
        return IntStream.range(0, PORTS_PER_NODE * spec.count())
                .mapToObj(n -> spec.firstPort() + 10 * (n / PORTS_PER_NODE) + n % PORTS_PER_NODE)
                .toList();
    }

    private static void writeToken(Path data, String token) throws IOException {
        SecretFile.createDirectories(data);
        Path file = data.resolve("admin.token");
        if (!Files.exists(file)) {
            SecretFile.write(file, token);
        }
    }

    /**
     * Makes a further node that knows all others; {@link #start(int)} starts it. The cluster has to be told of it.
     *
     * @return its place
     */
    public int add() throws IOException {
        return add(Place.LOOPBACK);
    }

    /** As {@link #add()}, in a place like that of the others. */
    public int add(Place place) throws IOException {
        LocalNodeSpec first = specs.get(0);
        String id = "n" + (specs.size() + 1);
        Path data = first.data().resolveSibling(id);
        writeToken(data, Files.readString(first.data().resolve("admin.token")));
        List<Integer> ports = FreePorts.choose(PORTS_PER_NODE);
        List<String> flags = AdapterFlags.withFreePorts(first.flags());
        set(flags, "--node-id", id);
        for (int p = 0; p < PORTS_PER_NODE; p++) {
            set(flags, PORT_FLAGS.get(p), String.valueOf(ports.get(p)));
        }
        List<String> placed = place.flags();
        for (int i = 0; i < placed.size(); i += 2) {
            set(flags, placed.get(i), placed.get(i + 1));
        }
        String others = flags.get(flags.indexOf(NODES_FLAG) + 1);
        set(
                flags,
                NODES_FLAG,
                "%s,%s=%s:%d:%d:%d".formatted(others, id, place.host(), ports.get(2), ports.get(4), ports.get(3)));
        specs.add(new LocalNodeSpec(first.classPath(), first.heap(), data, first.jvmFlags(), flags, place.prefix()));
        return specs.size() - 1;
    }

    /** Forgets the node that was added last, and deletes what it had; it must have ended. */
    public void removeLast() throws IOException {
        int last = specs.size() - 1;
        wipe(last);
        synchronized (nodes) {
            nodes.remove(last).close();
        }
        specs.remove(last);
    }

    /** Deletes what a node has in its folder, as if its disk had been replaced; it must have ended. */
    public void wipe(int index) throws IOException {
        Path folder = specs.get(index).data();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(folder)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void set(List<String> flags, String name, String value) {
        flags.set(flags.indexOf(name) + 1, value);
    }

    /** Where the other nodes reach a node. */
    public int raftPort(int index) {
        return port(index, "--raft-port");
    }

    public int busPort(int index) {
        return port(index, "--bus-port");
    }

    public int gridPort(int index) {
        return port(index, "--grid-port");
    }

    private int port(int index, String flag) {
        List<String> flags = specs.get(index).flags();
        return Integer.parseInt(flags.get(flags.indexOf(flag) + 1));
    }

    /** Nodes that were ever started, but for those that were removed. */
    public int size() {
        return nodes().size();
    }

    /** All nodes as they were last started. */
    public List<LocalNode> nodes() {
        synchronized (nodes) {
            return List.copyOf(nodes);
        }
    }

    /** The node as it was last started; it may have been killed since. */
    public LocalNode node(int index) {
        synchronized (nodes) {
            return nodes.get(index);
        }
    }

    /** 0-based place of a node by its id. */
    public int index(String id) {
        return Integer.parseInt(id.substring(1)) - 1;
    }

    /** {@code host:port} of the gateways' TCP listeners. */
    public List<String> tcp() {
        return nodes().stream().map(LocalNode::tcp).toList();
    }

    /** The {@link LocalNode#address} of each node. */
    public List<String> addresses(String scheme) {
        return nodes().stream().map(node -> node.address(scheme)).toList();
    }

    /** Ends a node at once (SIGKILL). */
    public void kill(int index) {
        node(index).kill();
    }

    /** Ends a node in order (SIGTERM). @return its exit code, or -1 when it had to be killed */
    public int stop(int index) {
        return node(index).stop(STOP);
    }

    /** Starts a node again, on its data and ports; it must have ended. */
    public void start(int index) throws IOException {
        start(index, List.of());
    }

    /** As {@link #start(int)}, with further flags this time. */
    public void start(int index, List<String> flags) throws IOException {
        start(index, spec -> spec.withFlags(flags));
    }

    /** As {@link #start(int)}, in another way this time. */
    public void start(int index, UnaryOperator<LocalNodeSpec> change) throws IOException {
        LocalNode again = LocalNode.start(change.apply(specs.get(index)), ready, launcher);
        synchronized (nodes) {
            if (index == nodes.size()) {
                nodes.add(again);
            } else {
                nodes.set(index, again);
            }
        }
    }

    /** Stops a node in its tracks (SIGSTOP) until {@link #thaw}. */
    public void freeze(int index) throws IOException {
        signal(index, "STOP");
    }

    public void thaw(int index) throws IOException {
        signal(index, "CONT");
    }

    private void signal(int index, String name) throws IOException {
        Process sent = new ProcessBuilder(
                        "kill", "-" + name, String.valueOf(node(index).pid()))
                .inheritIO()
                .start();
        try {
            if (!sent.waitFor(10, TimeUnit.SECONDS) || sent.exitValue() != 0) {
                throw new IOException("cannot send SIG" + name + " to node " + index);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** Ends all nodes in order, at the same time. */
    @Override
    public void close() {
        List<LocalNode> all = nodes();
        all.stream().filter(LocalNode::alive).forEach(LocalNode::end);
        all.forEach(LocalNode::close);
    }
}
