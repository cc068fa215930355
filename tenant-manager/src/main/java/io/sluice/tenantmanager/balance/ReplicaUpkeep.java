package io.sluice.tenantmanager.balance;

import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the replicas of shards without an operator, for example after a node has changed its zone. While this node
 * leads the control shard, it asks {@link NodeSurvey#duePlan} once a second, and proposes any resulting plan to the
 * control log. Safe for any thread.
 */
public final class ReplicaUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaUpkeep.class);
    private static final long EVERY_MS = 1_000;

    private final Vertx vertx;
    private final ControlService control;
    private final NodeSurvey survey;
    private final long timer;
    /** Confined to the timer's context. */
    private boolean planning;

    public ReplicaUpkeep(Vertx vertx, ControlService control, ClusterView cluster) {
        this.vertx = vertx;
        this.control = control;
        this.survey = new NodeSurvey(control.state(), cluster);
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> proposeIfDue());
    }

    private void proposeIfDue() {
        if (planning
                || !control.log().isLeader()
                || control.state().cluster().members().size() <= 1) {
            return;
        }
        planning = true;
        vertx.executeBlocking(survey::duePlan, false)
                .compose(due -> due.map(plan -> control.proposeOwn(new NodeCommand.PlaceReplicas(plan)))
                        .orElseGet(Future::succeededFuture))
                .onComplete(done -> planning = false)
                .onFailure(failure -> LOG.warn(
                        "could not place replicas, and will retry: {}. If this continues, check that a"
                                + " majority of the nodes runs",
                        failure.toString()));
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
