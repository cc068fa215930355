package io.sluice.app.health;

import io.sluice.app.start.Readiness;
import io.sluice.gateway.Gateway;
import io.sluice.log.api.LogMembership;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.health.HealthProblem;
import io.sluice.log.api.health.HealthVerdict;
import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the actions of a {@link HealthVerdict}. Each action that can block runs on its own thread. That includes
 * log lines, which may be written to the disk that hangs. <em>Confined to:</em> the thread of {@link HealthWatch}.
 */
public final class HealthEffects implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthEffects.class);
    private static final long LAST_LINE_MS = 1_000;

    private final LogNode logs;
    private final Readiness readiness;
    private final Events events;
    private final Gateway gateway;
    private final Supplier<List<String>> otherAddresses;
    private final Runnable halt;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(HealthWatch::newThread);
    private @Nullable HealthProblem sentAwayFor;
    private volatile String logged = "";

    /**
     * @param otherAddresses to which clients are sent
     * @param halt ends the node at once
     */
    public HealthEffects(
            LogNode logs,
            Readiness readiness,
            Events events,
            Gateway gateway,
            Supplier<List<String>> otherAddresses,
            Runnable halt) {
        this.logs = logs;
        this.readiness = readiness;
        this.events = events;
        this.gateway = gateway;
        this.otherAddresses = otherAddresses;
        this.halt = halt;
    }

    void apply(HealthVerdict verdict) {
        HealthProblem overdue = verdict.overdue();
        readiness.judged(
                verdict.unready().stream().map(HealthProblem::text).toList(), overdue == null ? "" : overdue.text());
        logs.health().mute(verdict.muted());
        verdict.handOver().forEach((log, node) -> start("transfer " + log, () -> transfer(log, node)));
        if (verdict.probeDisk()) {
            start("probe", logs.health()::probeDisk);
        }
        directClients(verdict.vitals().node(), verdict.sendAway());
        String state = String.join("; ", verdict.vitals().reasons())
                + (sentAwayFor == null ? "" : "; clients are asked to try other nodes");
        if (!state.equals(logged)) {
            start("log", () -> log(verdict.vitals().node(), state));
        }
        if (overdue != null && verdict.ends()) {
            start("end", () -> end(overdue));
        }
    }

    private void directClients(String self, @Nullable HealthProblem reason) {
        if (reason == sentAwayFor) {
            return;
        }
        sentAwayFor = reason;
        if (reason == null) {
            gateway.serveAgain();
        } else {
            gateway.turnAway(reason.text(), otherAddresses.get(), reason != HealthProblem.NO_LEADER);
        }
        if (reason == HealthProblem.NO_LEADER) {
            events.happened(Event.Kind.NODE_CUT_OFF, self, "Node " + self + " reaches no leader.");
        }
    }

    private void log(String self, String state) {
        logged = state;
        if (state.isEmpty()) {
            LOG.info("node {} is healthy again", self);
        } else {
            LOG.warn("node {} is unhealthy: {}. See docs/operations/runbooks.md#a-node-is-unhealthy", self, state);
        }
    }

    private void transfer(String log, String node) {
        LogMembership membership = logs.membership(log);
        if (membership == null) {
            return;
        }
        try {
            membership.transferLeadership(node).toCompletableFuture().join();
            LOG.info("handing the leadership of {} to node {}, which is healthier", log, node);
        } catch (CompletionException e) {
            LOG.debug("{} was not handed to node {}: {}", log, node, e.getMessage());
        }
    }

    private void end(HealthProblem stall) {
        try {
            CompletableFuture.runAsync(
                            () -> LOG.error(
                                    "this node exits now, because a stall ({}) has lasted longer than"
                                            + " node.maxStallMs. The other nodes serve its clients. Check its disk,"
                                            + " then start it again",
                                    stall.label()),
                            threads)
                    .completeOnTimeout(null, LAST_LINE_MS, TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            halt.run();
        }
    }

    /** Does nothing while a task of that name runs, which bounds the threads. */
    private void start(String name, Runnable task) {
        if (running.add(name)) {
            threads.execute(() -> {
                try {
                    task.run();
                } finally {
                    running.remove(name);
                }
            });
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
