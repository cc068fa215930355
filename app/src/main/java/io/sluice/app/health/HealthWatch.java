package io.sluice.app.health;

import io.sluice.app.report.ClusterReports;
import io.sluice.config.SluiceConfig;
import io.sluice.log.api.LogHealth;
import io.sluice.log.api.health.HealthProblem;
import io.sluice.log.api.health.HealthRule;
import io.sluice.log.api.health.HealthVerdict;
import io.sluice.log.api.health.Observation;
import io.sluice.log.api.health.Vitals;
import io.sluice.metrics.Meters;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link HealthRule} of this node, and exchanges vitals with the others. It has its own thread, since any
 * other one may be stuck. Safe for any thread.
 */
public final class HealthWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);
    private static final long REPEAT_VITALS_MS = 700;

    private final HealthRule rule;
    private final HealthSensors sensors;
    private final HealthEffects effects;
    private final LogHealth logs;
    private final ClusterReports reports;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(HealthWatch::newThread);
    private volatile @Nullable Vitals told;
    private long toldMs;

    public HealthWatch(
            SluiceConfig.NodeSettings node,
            HealthSensors sensors,
            HealthEffects effects,
            LogHealth logs,
            ClusterReports reports) {
        this.rule = new HealthRule(node.id(), node.maxStallMs(), nowMs());
        this.sensors = sensors;
        this.effects = effects;
        this.logs = logs;
        this.reports = reports;
    }

    /** Returns after the first verdict. */
    public void start(Meters meters) {
        logs.onVitals(vitals -> heard(vitals, Vitals.Port.RAFT));
        reports.onVitals(vitals -> heard(vitals, Vitals.Port.BUS));
        for (HealthProblem problem : HealthProblem.values()) {
            meters.gauge(
                    "sluice_node_unhealthy",
                    "1 while this node is unhealthy for the reason",
                    () -> told != null && told.problems().contains(problem) ? 1 : 0,
                    "reason",
                    problem.label());
        }
        look();
        var unused = thread.scheduleWithFixedDelay(
                this::look, HealthRule.EVERY_MS, HealthRule.EVERY_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void heard(Vitals vitals, Vitals.Port port) {
        rule.heard(vitals, port);
    }

    private synchronized HealthVerdict judge(Observation seen, long nowMs) {
        return rule.judge(seen, nowMs);
    }

    private void look() {
        try {
            long nowMs = nowMs();
            HealthVerdict verdict = judge(sensors.observe(nowMs), nowMs);
            effects.apply(verdict);
            tell(verdict.vitals(), nowMs);
        } catch (RuntimeException e) {
            if (!thread.isShutdown()) {
                LOG.error("the health check of this node could not be run", e);
            }
        }
    }

    private void tell(Vitals vitals, long nowMs) {
        if (!vitals.equals(told) || nowMs - toldMs >= REPEAT_VITALS_MS) {
            told = vitals;
            toldMs = nowMs;
            reports.own().judged(vitals);
            sensors.peers().forEach(node -> logs.tell(node, vitals));
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    static Thread newThread(Runnable task) {
        Thread created = new Thread(task, "sluice-health");
        created.setDaemon(true);
        return created;
    }

    @Override
    public void close() {
        thread.shutdown();
        effects.close();
        reports.own().judged(null);
    }
}
