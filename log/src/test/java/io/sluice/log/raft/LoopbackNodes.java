package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.local.FreePorts;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogHealth;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.ReplicatedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;

/** Nodes n1, n2 … of one cluster in this JVM, each with the log {@code shard-0}, over real sockets and files. */
final class LoopbackNodes implements AutoCloseable {
    static final String LOG = "shard-0";

    final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    /** How long each force takes longer, in ms, on which node. */
    final Map<String, Long> slow = new ConcurrentSkipListMap<>();
    /** Each force on a node waits for its future. */
    final Map<String, CompletableFuture<Void>> stalled = new ConcurrentSkipListMap<>();

    /** Nodes whose machines may not lead. */
    final List<String> stillStarting = new CopyOnWriteArrayList<>();

    /** Machines that are started on these nodes apply nothing until their future is complete. */
    final Map<String, CompletableFuture<Void>> replaying = new ConcurrentSkipListMap<>();

    /** Nodes that were told of their removal. */
    final List<String> removed = new CopyOnWriteArrayList<>();

    private final Path folder;
    private final LogMembers members;
    private final List<String> peers = new ArrayList<>();
    private final Appends appends = new Appends(() -> log(leader()));
    private final Map<String, LogNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<String, ReplicatedLog> logs = new ConcurrentSkipListMap<>();
    private final Map<String, ListMachine> machines = new ConcurrentSkipListMap<>();

    LoopbackNodes(Path folder, int count, LogMembers members) throws IOException {
        this.folder = folder;
        this.members = members;
        peers.addAll(freePeers(count));
    }

    /** Opens in a thread of its own: a log that is not formed yet waits for its peers. */
    CompletableFuture<ReplicatedLog> start(String id, boolean replace) throws IOException {
        return start(id, replace, peers.size());
    }

    /** @param known so many nodes are in its configuration */
    CompletableFuture<ReplicatedLog> start(String id, boolean replace, int known) throws IOException {
        int port = Integer.parseInt(peers.get(id.charAt(1) - '1').split(":")[1]);
        LogNodeOptions options = LogNodeOptions.of(
                        id,
                        clusterName(folder),
                        "127.0.0.1",
                        port,
                        folder.resolve(id),
                        SingleNodeTest.settings(256 << 10))
                .withPeers(peers.subList(0, known))
                .withReplace(replace)
                .withFiles(SlowDisk.forcing(() -> forceDelayMs(id)));
        LogNode node = LogNodes.start(options, new NoMeters(), (name, cause) -> fatal.add(cause));
        nodes.put(id, node);
        node.onRemoved((log, why) -> removed.add(id));
        ListMachine machine = new ListMachine();
        machine.mayLead = !stillStarting.contains(id);
        machine.mayApply = replaying.getOrDefault(id, CompletableFuture.completedFuture(null));
        machines.put(id, machine);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        ReplicatedLog log = node.open(LOG, members, machine);
                        logs.put(id, log);
                        return log;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task, "open-" + id).start());
    }

    private long forceDelayMs(String id) {
        stalled.getOrDefault(id, CompletableFuture.completedFuture(null)).join();
        return slow.getOrDefault(id, 0L);
    }

    void startAll(String... ids) throws Exception {
        List<CompletableFuture<ReplicatedLog>> starting = new ArrayList<>();
        for (String id : ids) {
            starting.add(start(id, false));
        }
        for (CompletableFuture<ReplicatedLog> one : starting) {
            one.get(30, SECONDS);
        }
    }

    void stop(String id) {
        logs.remove(id);
        machines.remove(id);
        LogNode node = nodes.remove(id);
        if (node != null) {
            node.close();
        }
    }

    /** The disk of a stopped node is gone. */
    void wipe(String id) throws IOException {
        delete(folder.resolve(id));
    }

    /** A part of its log is gone. */
    void wipe(String id, String part) throws IOException {
        delete(file(id, part));
    }

    static void delete(Path gone) throws IOException {
        try (Stream<Path> files = Files.walk(gone)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    Path file(String id, String name) {
        return folder.resolve(id).resolve(LOG).resolve(name);
    }

    ReplicatedLog log(String id) {
        return logs.get(id);
    }

    boolean isJoining(String id) {
        return nodes.get(id).isJoining(LOG);
    }

    LogHealth health(String id) {
        return nodes.get(id).health();
    }

    ListMachine machine(String id) {
        return machines.get(id);
    }

    List<String> applied(String id) {
        return appends.appliedBy(machines.get(id));
    }

    String leader() throws InterruptedException {
        return Elections.awaitLeader(logs.entrySet(), Map.Entry::getValue).getKey();
    }

    String follower() throws InterruptedException {
        String leader = leader();
        return logs.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    void handOver(String id) {
        Elections.handOver(() -> log(leader()), log(id));
    }

    /** Appends until confirmed. */
    void append(String text) throws Exception {
        appends.untilConfirmed(text, 0);
    }

    @Override
    public void close() {
        stalled.values().forEach(disk -> disk.complete(null));
        replaying.values().forEach(replay -> replay.complete(null));
        List.copyOf(nodes.keySet()).forEach(this::stop);
    }

    /** JRaft finds replicas by name in the whole JVM, so tests that run side by side need different names. */
    static String clusterName(Path folder) {
        return UUID.nameUUIDFromBytes(folder.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Starts n1 to n3 at once, as a new log needs. Fails as soon as one fails: the others would wait for it. */
    static void startThree(ThrowingConsumer<String> start) {
        CompletableFuture<Void> failed = new CompletableFuture<>();
        CompletableFuture<?>[] starting = Stream.of("n1", "n2", "n3")
                .map(id -> CompletableFuture.runAsync(() -> start.accept(id), task -> new Thread(task).start())
                        .whenComplete((started, failure) -> {
                            if (failure != null) {
                                failed.completeExceptionally(failure);
                            }
                        }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.anyOf(failed, CompletableFuture.allOf(starting))
                .orTimeout(60, SECONDS)
                .join();
    }

    /** Nodes {@code n1}, {@code n2} … on free ports, as the setting {@code cluster.nodes} lists them. */
    static List<String> freePeers(int count) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int port : FreePorts.choose(count)) {
            peers.add("n" + (peers.size() + 1) + "=127.0.0.1:" + port);
        }
        return peers;
    }
}
