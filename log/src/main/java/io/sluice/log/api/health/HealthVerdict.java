package io.sluice.log.api.health;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of one evaluation of the {@link HealthRule}: the node's health, and the actions that the node must take.
 *
 * @param vitals the health report to send to all other nodes
 * @param unready the problems for which the node should get no traffic; empty if the node is ready
 * @param sendAway the problem for which the node's clients should move to other nodes; null if they should stay
 * @param handOver by log, the node to which the leadership should be transferred now
 * @param muted the logs whose replicas on this node must not send entries, heartbeats or vote requests
 * @param probeDisk whether to access the disk now, because an idle disk does not show that it is slow
 * @param overdue the stall that has exceeded its time limit, or null
 * @param ends whether the process should exit: a stall is overdue, and every log has a majority without this node
 */
public record HealthVerdict(
        Vitals vitals,
        List<HealthProblem> unready,
        @Nullable HealthProblem sendAway,
        Map<String, String> handOver,
        Set<String> muted,
        boolean probeDisk,
        @Nullable HealthProblem overdue,
        boolean ends) {}
