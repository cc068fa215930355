package io.sluice.tenantmanager.balance;

import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once a second whether a replica plan is due, and proposes it, while this node leads the control shard. Safe
 * for any thread.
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
        this.timer = vertx.setPeriodic(EVERY_MS, tick -> look());
    }

    private void look() {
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
                .onFailure(failure -> LOG.warn("could not place replicas, and will retry: {}", failure.toString()));
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
