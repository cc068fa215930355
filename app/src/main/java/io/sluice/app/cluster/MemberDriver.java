package io.sluice.app.cluster;

import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogMember;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.LogNode;
import io.sluice.queuegroups.api.QueueGroups;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.ClusterMap;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the control shard's decisions on nodes and shards. Each node opens the shards that it must hold, and drops
 * the others. The leader of a log changes its members, and reports to the control shard. A new leader goes on where the
 * last one stopped. <em>Confined to:</em> one event loop, which waits for nothing.
 */
public final class MemberDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDriver.class);
    private static final long EVERY_MS = 1_000;
    private static final long STEP_S = 40;
    private static final LogMembers NOBODY = new LogMembers(List.of(), List.of());

    private final Vertx vertx;
    private final String self;
    private final LogNode logs;
    private final TenantManager tenants;
    private final QueueGroups groups;
    private final ClusterMapApplier shards;
    private final long timer;
    private ClusterMap followed = ClusterMap.EMPTY;
    private List<String> stepped = List.of();
    private boolean following;
    private boolean stepping;

    public MemberDriver(
            Vertx vertx,
            String self,
            LogNode logs,
            TenantManager tenants,
            QueueGroups groups,
            ClusterMapApplier shards) {
        this.vertx = vertx;
        this.self = self;
        this.logs = logs;
        this.tenants = tenants;
        this.groups = groups;
        this.shards = shards;
        this.timer = vertx.setPeriodic(1, EVERY_MS, tick -> look());
    }

    private void look() {
        ClusterMap map = tenants.clusterMap();
        if (!following && !map.equals(followed)) {
            follow(map);
        }
        if (!stepping) {
            forgetSettled(map);
        }
        if (!stepping && !map.unsettled().isEmpty()) {
            stepping = true;
            // Consensus waits for its own locks and queues: not on an event loop.
            vertx.<Boolean>executeBlocking(() -> {
                        for (String log : map.unsettled()) {
                            step(map, log);
                        }
                        return true;
                    })
                    .onComplete(done -> stepping = false)
                    .onFailure(bug -> LOG.error("a step towards {} failed, and will be retried", map, bug));
        }
    }

    /** A follower that leads later must not admit nodes by a change that is over. */
    private void forgetSettled(ClusterMap map) {
        for (String log : stepped) {
            LogMembership membership = logs.membership(log);
            if (membership != null && !map.unsettled().contains(log)) {
                membership.expect(NOBODY);
            }
        }
        stepped = map.unsettled();
    }

    private void follow(ClusterMap map) {
        followed = map;
        following = true;
        vertx.executeBlocking(
                        () -> {
                            shards.follow(map);
                            return true;
                        },
                        false)
                .onComplete(done -> following = false)
                .compose(done -> groups.placementChanged())
                .onFailure(failure -> {
                    LOG.error(
                            "opening or dropping this node's replicas failed, and will be retried. If this"
                                    + " continues, check the disk",
                            failure);
                    followed = ClusterMap.EMPTY;
                });
    }

    private void step(ClusterMap map, String log) throws InterruptedException {
        LogMembership membership = logs.membership(log);
        // A node that leaves is told of all this by the control shard: it stays in there until the end.
        boolean others = map.unsettled().size() > 1;
        if (membership == null
                || (log.equals(ClusterMap.CONTROL) && others && !map.leaving().isEmpty())) {
            return;
        }
        List<String> voters = log.equals(ClusterMap.CONTROL) ? map.controlVoters() : holders(map, log);
        List<String> learners = log.equals(ClusterMap.CONTROL)
                ? map.staying().stream().filter(node -> !voters.contains(node)).toList()
                : List.of();
        membership.expect(new LogMembers(voters, learners));
        try {
            LogConfiguration now = await(membership.configuration());
            MemberRule.Step step = map.layout() == null
                    ? MemberRule.next(now, voters, learners, self, membership.answering())
                    : MemberRule.nextExactly(now, voters, learners, self, membership.answering());
            if (step.kind() == MemberRule.Kind.SETTLED) {
                membership.expect(NOBODY);
                tenants.settle(log, map)
                        .onFailure(later -> LOG.info(
                                "the report that {} has its planned members failed, and will be retried: {}",
                                log,
                                later.getMessage()));
            } else if (step.kind() != MemberRule.Kind.WAIT) {
                // A promotion is refused every second until the learner has caught up, and the log reports on that
                // itself.
                if (step.kind() != MemberRule.Kind.PROMOTE) {
                    LOG.info("log {}: {} {}", log, step.kind(), step.node());
                }
                await(perform(membership, now, step));
            }
        } catch (ExecutionException | TimeoutException notNow) {
            LOG.debug("log {}: {}", log, notNow.toString());
        }
    }

    private static CompletionStage<Void> perform(LogMembership membership, LogConfiguration now, MemberRule.Step step) {
        return switch (step.kind()) {
            case PROMOTE -> membership.promote(new LogMember(step.node(), now.newestIncarnation(step.node())));
            case HAND_OVER -> membership.transferLeadership(step.node());
            // In two changes: JRaft stops replicating to a voter that is taken out, even if it stays as a learner.
            case DEMOTE ->
                membership
                        .remove(step.node())
                        .thenCompose(removed ->
                                membership.addLearner(new LogMember(step.node(), now.newestIncarnation(step.node()))));
            case REMOVE -> membership.remove(step.node());
            default -> throw new IllegalArgumentException(step.kind() + " is nothing to do");
        };
    }

    private static List<String> holders(ClusterMap map, String log) {
        for (int shard = 0; shard < map.replicas().size(); shard++) {
            if (ClusterMap.log(shard).equals(log)) {
                return map.replicas().get(shard);
            }
        }
        throw new IllegalStateException("no log " + log);
    }

    private static <T> T await(CompletionStage<T> stage)
            throws InterruptedException, ExecutionException, TimeoutException {
        return stage.toCompletableFuture().get(STEP_S, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
