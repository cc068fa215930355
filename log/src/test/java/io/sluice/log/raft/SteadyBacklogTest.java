package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.LogSettings;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogBackup;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.log.spi.FileLayer;
import io.sluice.metrics.Meters;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what a real log does to its segment files while snapshots and backups link them. */
final class SteadyBacklogTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int ENTRIES_A_ROUND = 5;
    private static final int BACKLOG_ENTRIES = 2 * ENTRIES_A_ROUND;
    private static final long ROOM_BYTES = 1L << 40;

    @TempDir
    Path folder;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<String, Long> metrics = new ConcurrentHashMap<>();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final ArrayDeque<Long> backlog = new ArrayDeque<>();
    private final CompletableFuture<Boolean> deleted = new CompletableFuture<>();
    private LogNode node;
    private ReplicatedLog log;

    @AfterEach
    void close() {
        node.close();
        assertThat(fatal).isEmpty();
    }

    @Test
    void makesAndDeletesNoFileOverSnapshotsBackupsAndARestart() throws Exception {
        open();
        for (int i = 0; i < 3; i++) {
            round();
        }
        // The log has its peak while a backup holds the whole backlog.
        backUpDuring(5);
        assertThat(metrics.get("made")).isEqualTo(calls.size()).isGreaterThan(10);
        Set<Object> files = segmentFiles();
        calls.clear();
        metrics.clear();

        backUpDuring(3);
        node.close();
        open();
        round();
        backUpDuring(3);

        assertThat(calls).isEmpty();
        // Consensus and backups delete their links past the file layer.
        assertThat(segmentFiles()).isEqualTo(files);
        assertThat(metrics).containsOnlyKeys("recycled");
        assertThat(metrics.get("recycled")).isGreaterThan(15);
        assertThat(log.status().spareCount()).isGreaterThan(5);
        assertThat(log.status().freeDiskBytes())
                .isEqualTo(ROOM_BYTES + (long) log.status().spareCount() * SEGMENT_BYTES);
    }

    @Test
    void aRunningNodeCutsSurplusOffStepByStep() throws Exception {
        open();
        node.close();
        Path spare = folder.resolve("shard-0/segments/7.spare");
        try (FileLayer.LogFile file = FileLayer.disk().create(spare)) {
            file.write(ByteBuffer.allocate(1), 2 * SpareSpace.STEP_BYTES);
        }
        open();
        deleted.get(60, SECONDS);
        assertThat(calls)
                .filteredOn(call -> call.endsWith(spare.toString()))
                .containsExactly("truncate " + spare, "truncate " + spare, "delete " + spare);
    }

    private void open() throws Exception {
        LogSettings settings = SingleNodeTest.settings(SEGMENT_BYTES);
        LogNodeOptions options = LogNodeOptions.of("n1", "test", "127.0.0.1", 0, folder, settings)
                .withFiles(countingFiles());
        node = LogNodes.start(options, countingMeters(), (name, cause) -> fatal.add(cause));
        ListMachine machine = new ListMachine();
        log = node.open("shard-0", machine);
        machine.awaitLeading();
    }

    /** Also checks that the backup's files stay as they were, although the log releases all of them. */
    private void backUpDuring(int rounds) throws Exception {
        round();
        LogBackup backup = node.backup("shard-0");
        backup.pause();
        backup.resume();
        Map<String, String> checksums = new HashMap<>();
        for (String file : backup.linkFiles().fileBytes().keySet()) {
            checksums.put(file, backup.checksum(file));
        }
        assertThat(checksums.keySet()).anyMatch(file -> file.startsWith("segments/"));
        for (int i = 0; i < rounds; i++) {
            round();
        }
        assertThat(folder.resolve("shard-0/segments")).isDirectoryContaining("glob:**.released.tmp");
        for (String file : checksums.keySet()) {
            assertThat(backup.checksum(file)).isEqualTo(checksums.get(file));
        }
        backup.release();
        round();
    }

    private void round() throws Exception {
        for (int i = 0; i < ENTRIES_A_ROUND; i++) {
            backlog.add(append("pin" + " ".repeat(25_000)));
            if (backlog.size() > BACKLOG_ENTRIES) {
                append("free " + backlog.poll());
            }
        }
        log.snapshot().toCompletableFuture().get(60, SECONDS);
    }

    private long append(String text) throws Exception {
        return log.append(StandardCharsets.UTF_8.encode(text))
                .toCompletableFuture()
                .get(60, SECONDS);
    }

    private Set<Object> segmentFiles() throws IOException {
        Set<Object> inodes = new HashSet<>();
        try (Stream<Path> files = Files.list(folder.resolve("shard-0/segments"))) {
            for (Path file : files.filter(any -> !any.endsWith("range")).toList()) {
                inodes.add(Files.getAttribute(file, "unix:ino"));
            }
        }
        return inodes;
    }

    private FileLayer countingFiles() {
        return proxy(FileLayer.class, (proxy, method, args) -> {
            String call = method.getName() + " " + args[0];
            if (call.matches("(create|delete|truncate) .*/segments/(?!range).*")) {
                calls.add(call);
            }
            if (call.matches("delete .*spare")) {
                deleted.complete(true);
            }
            try {
                return method.getName().equals("freeBytes") ? ROOM_BYTES : method.invoke(FileLayer.disk(), args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private Meters countingMeters() {
        return proxy(Meters.class, (proxy, method, args) -> {
            if (args != null && args[0].equals("sluice.log.segment.files")) {
                return (Meters.Counter) amount -> metrics.merge(((String[]) args[2])[3], amount, Long::sum);
            }
            return method.invoke(new NoMeters(), args);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
