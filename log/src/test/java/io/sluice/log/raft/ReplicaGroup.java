package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.LogSettings;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Three replicas of one log in this JVM, over real sockets and files, of which any may be stopped and started. */
final class ReplicaGroup implements AutoCloseable {
    static final String LOG = "shard-0";

    final Map<String, Replica> running = new ConcurrentSkipListMap<>();
    final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    final List<String> written = new ArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final Appends appends = new Appends(() -> leader().log());
    private final Path folder;
    private final LogSettings settings;

    /** One that runs. */
    record Replica(LogNode node, ReplicatedLog log, ListMachine machine) {}

    ReplicaGroup(Path folder, LogSettings settings) throws IOException {
        this.folder = folder;
        this.settings = settings;
        peers.addAll(LoopbackNodes.freePeers(3));
        LoopbackNodes.startThree(this::start);
    }

    /** @param snapshotLogBytes distance of snapshots, and twice that as long as someone is behind */
    static LogSettings settings(long snapshotLogBytes, long catchUpLogBytes, long snapshotBytesPerSecond) {
        return new LogSettings(
                /* shards= */ 1,
                /* segmentBytes= */ 256 << 10,
                /* spareSegments= */ 2,
                /* maxEntryBytes= */ 64 << 10,
                /* batchBytes= */ 64 << 10,
                /* inFlightEntries= */ 2,
                /* tailCacheBytes= */ 64 << 10,
                snapshotLogBytes,
                catchUpLogBytes,
                snapshotBytesPerSecond,
                /* relocateBelowPercent= */ 30,
                /* relocateBytesPerSecond= */ 1 << 20,
                /* reserveBytes= */ 0,
                /* replicas= */ 3);
    }

    Path folder(String id) {
        return folder.resolve(id).resolve(LOG);
    }

    Replica start(String id) throws IOException {
        int port = Integer.parseInt(peers.get(id.charAt(1) - '1').split(":")[1]);
        LogNodeOptions options = LogNodeOptions.of(
                        id, LoopbackNodes.clusterName(folder), "127.0.0.1", port, folder.resolve(id), settings)
                .withPeers(peers);
        LogNode node = LogNodes.start(options, new NoMeters(), (name, cause) -> fatal.add(cause));
        ListMachine machine = new ListMachine();
        try {
            Replica replica = new Replica(node, node.open(LOG, machine), machine);
            running.put(id, replica);
            return replica;
        } catch (IOException e) {
            node.close();
            throw e;
        }
    }

    void stop(String id) {
        running.remove(id).node().close();
    }

    String leaderId() throws Exception {
        return Elections.awaitLeader(running.entrySet(), each -> each.getValue().log())
                .getKey();
    }

    Replica leader() throws Exception {
        return running.get(leaderId());
    }

    String followerId() throws Exception {
        String leader = leaderId();
        return running.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    void append(String text, int bytes) throws Exception {
        appends.untilConfirmed(text, bytes);
        written.add(text);
    }

    void append(String text, int bytes, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            append(text + " " + written.size(), bytes);
        }
    }

    void snapshot(String id) throws Exception {
        running.get(id).log().snapshot().toCompletableFuture().get(30, SECONDS);
    }

    /** Until a replica has applied everything, and then that it can read every body that its state refers to. */
    void assertWhole(String id) throws Exception {
        Replica replica = running.get(id);
        Eventually.holds(() -> appends.appliedBy(replica.machine()).equals(written));
        assertThat(appends.appliedBy(replica.machine())).isEqualTo(written);
        List<Long> pinned = List.copyOf(replica.machine().pinned.keySet());
        // The duplicate of a repeated append is pinned too.
        assertThat(pinned).hasSize((int) List.copyOf(replica.machine().applied).stream()
                .filter(text -> text.startsWith("pin"))
                .count());
        for (long index : pinned) {
            ByteBuffer body = replica.log().reader().read(index);
            assertThat(body.remaining()).isEqualTo(replica.machine().pinned.get(index));
            assertThat(StandardCharsets.UTF_8.decode(body).toString()).startsWith("pin");
        }
    }

    @Override
    public void close() {
        running.values().forEach(replica -> replica.node().close());
    }
}
