package io.sluice.queuegroups.shard;

import io.sluice.config.ShardNumbers;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.queuegroups.api.QueueGroups;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.StuckQueues;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.UsageListener;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.BusRouter;
import io.sluice.queuegroups.shard.append.ClusterContention;
import io.sluice.queuegroups.shard.dispatch.SliceClock;
import io.sluice.queuegroups.shard.leader.Disconnects;
import io.sluice.queuegroups.shard.leader.ReplicaDisks;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The running shards of one node. Safe for any thread. */
public final class ShardNode implements QueueGroups {
    private static final long USAGE_EVERY_MS = 1_000;

    private static final long LEADER_POLL_MS = 10;
    private static final int LEADER_POLLS = 1_000;

    private final QueueGroupsEnvironment env;
    private final ShardThreads threads;
    private final NodeStats stats;
    private final ReplicaDisks disks;
    private final Disconnects disconnects;
    private final ClusterContention clusterContention;
    private final SliceClock turns;
    private final BusRouter router;
    /** The open logs of the shards that this node holds. */
    private final NavigableMap<Integer, ReplicatedLog> shards = new ConcurrentSkipListMap<>();
    /** Leaders of the other shards, as last reported. */
    private final Map<Integer, String> leadersElsewhere = new ConcurrentHashMap<>();

    private final Map<Integer, String> deploymentIds = new ConcurrentHashMap<>();
    private Future<Void> placing = Future.succeededFuture();
    private long usageTimerId = -1;

    private ShardNode(QueueGroupsEnvironment env) {
        this.env = env;
        Contention contention = new Contention(env.clocks().steadyNs(), env.tenants()::weight);
        env.meters()
                .gauge(
                        "sluice_contention_level",
                        "Pause of heavy tenants, as a multiple of the time worked for them",
                        contention::level);
        env.meters()
                .gauge(
                        "sluice_disk_contention_level",
                        "Pause of heavy tenants, as a multiple of the time that the disk took for them",
                        contention::diskLevel);
        this.threads = ShardThreads.start(env.vertx(), env.groups().bodyReaderThreads(), contention);
        this.stats = new NodeStats(env.meters(), env.tenants(), env.tenants().heap());
        this.disks = new ReplicaDisks(env.clocks().steadyMs());
        this.disconnects = new Disconnects(env.clocks().steadyMs(), env.groups().gatewayLostMs());
        this.clusterContention = new ClusterContention(env.node().id(), contention, env.placement());
        this.turns = new SliceClock(contention::nowNs);
        this.router = new BusRouter(
                env.vertx(),
                env.node(),
                new BusRouter.Surroundings(
                        env.placement()::shardCount,
                        env.groups().gatewayLostMs(),
                        env.clocks().steadyMs(),
                        contention,
                        threads.bodies(),
                        (tenantId, count, bytes) -> stats.tenant(tenantId).delivered(count, bytes)),
                shard -> BusRouter.shardAddress(shard, leaderOf(ShardNumbers.home(shard))));
    }

    /** Completes when every shard is open and has a leader; fails with the cause when a log cannot be opened. */
    public static Future<QueueGroups> start(QueueGroupsEnvironment env, UsageListener usage) {
        BusCodecs.register(env.vertx().eventBus());
        ShardNode node = new ShardNode(env);
        return node.deploy(0)
                .compose(done -> node.awaitLeaders(LEADER_POLLS))
                .map(done -> {
                    node.usageTimerId = env.vertx().setPeriodic(USAGE_EVERY_MS, tick -> node.stats.publish(usage));
                    return (QueueGroups) node;
                })
                .recover(failure -> node.close().transform(closed -> Future.failedFuture(failure)));
    }

    @Override
    public ShardRouter router() {
        return router;
    }

    @Override
    public TenantCounts counts(long tenantId) {
        return stats.census().total(tenantId);
    }

    @Override
    public List<ShardStatus> shards() {
        List<ShardStatus> statuses = new ArrayList<>();
        shards.forEach((shard, log) ->
                statuses.add(new ShardStatus(ShardReplica.name(shard), log.leader(), log.isLeader(), log.status())));
        return statuses;
    }

    @Override
    public StuckQueues stuckQueues() {
        return stats.stuck().overview();
    }

    @Override
    public Set<Integer> ledShards() {
        Set<Integer> led = new HashSet<>();
        shards.forEach((shard, log) -> {
            if (log.isLeader()) {
                led.add(shard);
            }
        });
        return led;
    }

    @Override
    public Future<Void> close() {
        Vertx vertx = env.vertx();
        if (usageTimerId >= 0) {
            vertx.cancelTimer(usageTimerId);
        }
        List<Future<Void>> undeployed =
                deploymentIds.values().stream().map(vertx::undeploy).toList();
        return Future.join(undeployed)
                .transform(done -> vertx.executeBlocking(() -> {
                    threads.close();
                    router.close();
                    return null;
                }))
                .mapEmpty();
    }

    /** One after the other: opening reads the disk. */
    private Future<Void> deploy(int shard) {
        if (shard == env.placement().shardCount()) {
            return Future.succeededFuture();
        }
        if (!env.placement().isNeededOn(shard, env.node().id())) {
            return withdraw(shard).compose(done -> deploy(shard + 1));
        }
        if (shards.containsKey(shard)) {
            return deploy(shard + 1);
        }
        NodeParts parts = new NodeParts(env, stats, threads, disks, disconnects, clusterContention, router, turns);
        return env.vertx()
                .deployVerticle(new ShardVerticle(shard, parts, log -> shards.put(shard, log)))
                .compose(id -> {
                    deploymentIds.put(shard, id);
                    return deploy(shard + 1);
                });
    }

    /** Of a shard that others hold now, nothing stays; until they all do, this node's replica counts. */
    private Future<Void> withdraw(int shard) {
        if (env.placement().isChanging(shard)) {
            return Future.succeededFuture();
        }
        String deployed = deploymentIds.remove(shard);
        shards.remove(shard);
        Future<Void> closed =
                deployed == null ? Future.succeededFuture() : env.vertx().undeploy(deployed);
        return closed.compose(done -> env.vertx().executeBlocking(() -> {
            env.logs().drop(ShardReplica.name(shard));
            return null;
        }));
    }

    @Override
    public synchronized Future<Void> placementChanged() {
        placing = placing.transform(before -> deploy(0));
        return placing;
    }

    private Future<Void> awaitLeaders(int pollsLeft) {
        if (pollsLeft == 0 || shards.values().stream().allMatch(this::hasLeader)) {
            return Future.succeededFuture();
        }
        Promise<Void> polled = Promise.promise();
        env.vertx().setTimer(LEADER_POLL_MS, fired -> polled.complete());
        return polled.future().compose(again -> awaitLeaders(pollsLeft - 1));
    }

    private boolean hasLeader(ReplicatedLog log) {
        return !log.leader().isEmpty()
                && (log.isLeader() || !log.leader().equals(env.node().id()));
    }

    @Override
    public void leaderReported(int shard, String node) {
        leadersElsewhere.put(shard, node);
    }

    @Override
    public void nodeDisconnected(int node) {
        disconnects.record(node);
    }

    @Override
    public void diskReported(String node, boolean isShort) {
        disks.heard(node, isShort);
    }

    @Override
    public DiskWaits diskWaits() {
        return clusterContention.own();
    }

    @Override
    public void diskWaitsReported(String node, DiskWaits waits) {
        clusterContention.reported(node, waits);
    }

    /** While no leader is known, a replica that says so: this node's own, if it has one. */
    private String leaderOf(int shard) {
        if (shard >= env.placement().shardCount()) {
            // It was added a moment ago. What is sent to this node fails, and is sent again.
            return leadersElsewhere.getOrDefault(shard, env.node().id());
        }
        ReplicatedLog log = shards.get(shard);
        // A replica that comes or goes may not know the leader.
        if (log == null
                || (!log.isLeader()
                        && !env.placement().holdersOf(shard).contains(env.node().id()))
                || (env.placement().isChanging(shard) && log.leader().isEmpty())) {
            String first = env.placement().holdersOf(shard).get(0);
            return leadersElsewhere.getOrDefault(shard, first);
        }
        String leader = log.leader();
        return leader.isEmpty() ? env.node().id() : leader;
    }
}
