package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.FreePorts;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.spi.FileLayer;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Connections between replicas that close while something is under way on them. */
@VertxTest
@Execution(ExecutionMode.CONCURRENT)
final class ClosedConnectionTest {
    @TempDir
    Path folder;

    private final Map<String, Relay> relays = new LinkedHashMap<>();
    private final Map<String, Disk> disks = new LinkedHashMap<>();
    private final Map<String, LogNode> nodes = new LinkedHashMap<>();
    private final Map<String, ReplicatedLog> logs = new LinkedHashMap<>();
    private final Map<String, ListMachine> machines = new LinkedHashMap<>();
    private final List<String> written = new ArrayList<>();
    private final Appends appends = new Appends(() -> logs.get(leader()));

    /** The real disk, but for writes that take as long as the test wants. */
    private static final class Disk {
        private volatile CountDownLatch stall = new CountDownLatch(0);

        FileLayer layer() {
            return slow(FileLayer.class, FileLayer.disk());
        }

        private <T> T slow(Class<T> type, Object real) {
            InvocationHandler handler = (proxy, method, arguments) -> {
                if (method.getName().equals("force")) {
                    stall.await();
                }
                try {
                    Object result = method.invoke(real, arguments);
                    return result instanceof FileLayer.LogFile file ? slow(FileLayer.LogFile.class, file) : result;
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            };
            return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }
    }

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        Map<String, Integer> ports = new LinkedHashMap<>();
        for (String id : List.of("n1", "n2", "n3")) {
            ports.put(id, FreePorts.choose(1).get(0));
            relays.put(id, new Relay(vertx, ports.get(id)));
        }
        List<String> peers = relays.entrySet().stream()
                .map(relay -> relay.getKey() + "=127.0.0.1:" + relay.getValue().port())
                .toList();
        for (String id : ports.keySet()) {
            Disk disk = new Disk();
            disks.put(id, disk);
            LogNodeOptions options = LogNodeOptions.of(
                            id,
                            "closed",
                            "127.0.0.1",
                            ports.get(id),
                            folder.resolve(id),
                            SingleNodeTest.settings(256 << 10))
                    .withPeers(peers)
                    .withFiles(disk.layer());
            LogNode node = LogNodes.start(options, new NoMeters(), (name, cause) -> {
                throw new IllegalStateException(cause);
            });
            nodes.put(id, node);
            machines.put(id, new ListMachine());
        }
        // A log is formed while all are there.
        Map<String, CompletableFuture<ReplicatedLog>> opening = new LinkedHashMap<>();
        nodes.keySet()
                .forEach(id ->
                        opening.put(id, CompletableFuture.supplyAsync(() -> open(id), one -> new Thread(one).start())));
        opening.forEach((id, log) -> logs.put(id, log.join()));
    }

    private ReplicatedLog open(String id) {
        try {
            return nodes.get(id).open("shard-0", machines.get(id));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void stop() {
        disks.values().forEach(disk -> disk.stall.countDown());
        nodes.values().forEach(LogNode::close);
    }

    private String leader() throws Exception {
        return Elections.awaitLeader(logs.keySet(), logs::get);
    }

    private void append(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            String text = "entry " + written.size();
            appends.untilConfirmed(text, 0);
            written.add(text);
        }
    }

    private List<String> applied(String id) {
        return appends.appliedBy(machines.get(id));
    }

    @Test
    void aFollowerKeepsUpThoughTheConnectionItIsToAnswerOnClosesWhileItWrites() throws Exception {
        append(20);
        String leader = leader();
        String follower = logs.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
        Eventually.holds(() -> applied(follower).equals(written));
        CountDownLatch stall = new CountDownLatch(1);
        disks.get(follower).stall = stall;
        append(3);
        int before = relays.get(follower).passedCount();
        relays.get(follower).closeAll();
        Eventually.holds(() -> relays.get(follower).passedCount() > before);
        append(3);
        stall.countDown();
        for (int i = 0; i < 60; i++) {
            append(1);
            Eventually.holds(() -> applied(follower).equals(written));
        }
        Eventually.holds(() -> logs.get(leader).leader().equals(leader()));
        assertThat(applied(follower)).isEqualTo(written);
    }
}
