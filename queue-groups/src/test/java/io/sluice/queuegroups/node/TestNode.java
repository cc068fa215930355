package io.sluice.queuegroups.node;

import io.sluice.config.LogSettings;
import io.sluice.config.SluiceConfig.GroupSettings;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.QueueGroupsFactory;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.QueueGroups;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.UsageListener;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The queue groups of one node with a real log and a real event bus. */
final class TestNode implements AutoCloseable {
    static final long TENANT = 101;
    static final long GROUP = 201;
    static final long QUEUE = 301;

    final Vertx vertx;
    final RecordingMeters meters = new RecordingMeters();
    final Map<Long, Long> storageBytes = new ConcurrentHashMap<>();
    final QueueGroups groups;
    volatile int clusterVersion = 1;
    volatile boolean suspended;
    final AtomicLong changeCount = new AtomicLong();
    private final LogNode logs;

    private TestNode(Vertx vertx, Path folder, int boot, LogSettings log, long aheadMs) throws Exception {
        this.vertx = vertx;
        logs = LogNodes.start(LogNodeOptions.of("n1", "test", "127.0.0.1", 0, folder, log), meters, TestNode::fatal);
        GroupSettings settings = new GroupSettings(
                /* maxPendingBytesPerTenant= */ 16 << 20,
                /* bodyReaderThreads= */ 2,
                /* maxProducersPerGroup= */ 1000,
                /* producerExpiryMs= */ 3_600_000,
                /* gatewayLostMs= */ 10_000);
        QueueGroupsEnvironment env = new QueueGroupsEnvironment(
                vertx, logs, log, settings, meters, new Names(), new NodeIdentity("n1", 1, boot), TestNode::fatal);
        UsageListener usage = (shard, tenants) -> {
            for (UsageListener.TenantUse use : tenants) {
                storageBytes.put(use.tenantId(), use.storageBytes());
            }
        };
        ClusterClock clock = new ClusterClock(
                () -> System.currentTimeMillis() + aheadMs, env.clocks().steadyMs());
        clock.begin(List.of(), false);
        groups = await(QueueGroupsFactory.start(env.withClock(clock), usage));
    }

    static TestNode start(Vertx vertx, Path folder, int boot) throws Exception {
        return new TestNode(vertx, folder, boot, settings(8 << 20), 0);
    }

    static TestNode startADayLater(Vertx vertx, Path folder, int boot) throws Exception {
        return new TestNode(vertx, folder, boot, settings(8 << 20), TimeUnit.DAYS.toMillis(1));
    }

    /** @param tailCacheBytes entries beyond it are read from disk */
    static TestNode start(Vertx vertx, Path folder, int boot, long tailCacheBytes) throws Exception {
        return new TestNode(vertx, folder, boot, settings(tailCacheBytes), 0);
    }

    private static LogSettings settings(long tailCacheBytes) {
        return new LogSettings(
                /* shards= */ 1,
                /* segmentBytes= */ 8 << 20,
                /* spareSegments= */ 2,
                /* maxEntryBytes= */ 2 << 20,
                /* batchBytes= */ 256 << 10,
                /* inFlightEntries= */ 2,
                tailCacheBytes,
                /* snapshotLogBytes= */ 16L << 20,
                /* relocateBelowPercent= */ 30,
                /* relocateBytesPerSecond= */ 32 << 20,
                /* reserveBytes= */ 1 << 20);
    }

    /** Defines the group and queue of a tenant whose ids are {@code offset} above the usual ones. */
    void define(long offset) throws Exception {
        await(groups.router()
                .define(
                        0,
                        new DefineGroupCommand(1, GroupForm.WORK, "t" + offset, "orders")
                                .forGroup(TENANT + offset, GROUP + offset)));
        await(groups.router()
                .define(
                        0,
                        new DefineQueueCommand(2, QUEUE + offset, 0, "created", QueueOptions.DEFAULT)
                                .forGroup(TENANT + offset, GROUP + offset)));
    }

    QueueStats stats(long offset) throws Exception {
        QueueId queue = new QueueId(GROUP + offset, QUEUE + offset);
        return await(groups.router().ask(0, ShardQuestion.STATS, new QueueReports.Query(List.of(queue))))
                .byQueue()
                .get(queue.queueId())
                .details()
                .stats();
    }

    long appliedIndex() {
        return groups.shards().get(0).log().appliedIndex();
    }

    PeekedMessages peek(long after, int max) throws Exception {
        Peek peek = new Peek(TENANT, GROUP, QUEUE, Peek.Part.READY, after, max, true);
        return await(groups.router().peek(0, peek));
    }

    TestClient client(int loop) throws Exception {
        return TestClient.open(this, loop);
    }

    @Override
    public void close() throws Exception {
        await(groups.close());
        await(vertx.executeBlocking(() -> {
            logs.close();
            return null;
        }));
    }

    static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static void fatal(String log, Throwable cause) {
        throw new AssertionError(log, cause);
    }

    private final class Names implements TenantLookup {
        @Override
        public int clusterVersion() {
            return clusterVersion;
        }

        @Override
        public boolean isSuspended(long tenantId) {
            return suspended;
        }

        @Override
        public long changeCount() {
            return changeCount.get();
        }

        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return "t" + (tenantId - TENANT);
        }
    }
}
