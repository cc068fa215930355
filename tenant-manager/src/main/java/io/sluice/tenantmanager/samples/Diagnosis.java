package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.samples.Finding.Kind;
import io.sluice.tenantmanager.spi.ClusterView;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Finds the most important current problem of the cluster or of one tenant, which the console and the admin API show as
 * a {@link Finding}. It applies rules in a fixed order to the nodes, the shards and the tenants' latest metrics, and
 * returns the finding of the first rule that matches.
 */
final class Diagnosis {
    /** A shorter wait of a tenant's commands before they are appended to a shard's Raft log is not reported. */
    private static final double NOTICED_WAIT_MS = 10;

    /** If all tenants together write fewer bytes than this, they delay nobody, so a wait has another cause. */
    private static final double BUSY_LOG_BYTES_PER_SECOND = 1e6;

    /** A tenant's wait is reported if it exceeds its usual wait by this factor. */
    private static final double UNUSUAL_WAIT_FACTOR = 3;

    private static final double PERCENT = 100;

    private final List<ClusterView.Node> nodes;
    private final List<ClusterView.Shard> shards;
    private final List<TenantSample> tenants;
    private final ToDoubleFunction<String> usualLogWaitMs;

    /** @param usualLogWaitMs returns the usual wait of the tenant with that name, over the last minutes */
    Diagnosis(
            List<ClusterView.Node> nodes,
            List<ClusterView.Shard> shards,
            List<TenantSample> tenants,
            ToDoubleFunction<String> usualLogWaitMs) {
        this.nodes = nodes;
        this.shards = shards;
        this.tenants = tenants;
        this.usualLogWaitMs = usualLogWaitMs;
    }

    Finding find() {
        return Stream.<Supplier<Optional<Finding>>>of(
                        this::shardWithoutLeader,
                        this::silentNode,
                        this::shortDisk,
                        this::unhealthyNode,
                        this::quarantined,
                        this::refused,
                        this::waits,
                        this::throttled,
                        this::expiryHeld,
                        this::consumerHung)
                .map(Supplier::get)
                .flatMap(Optional::stream)
                .findFirst()
                .orElseGet(this::fine);
    }

    /** Returns the finding for the single tenant that was given, without problems of nodes or of other tenants. */
    Finding findOwn() {
        String name = tenants.get(0).tenant();
        return quarantined()
                .or(this::refused)
                .or(this::throttled)
                .or(this::throttledByRule)
                .or(this::expiryHeld)
                .or(this::consumerHung)
                .orElseGet(() ->
                        Finding.of(Kind.FINE, name + " is not throttled", "The tenant is within all its limits."));
    }

    private Optional<Finding> shardWithoutLeader() {
        return shards.stream()
                .filter(shard -> shard.leader().isEmpty())
                .findFirst()
                .map(shard -> Finding.of(
                        Kind.SHARD_WITHOUT_LEADER,
                        shard.name() + " has no leader",
                        "The shard cannot confirm or deliver messages until a majority of its nodes is up."));
    }

    private Optional<Finding> silentNode() {
        return nodes.stream()
                .filter(node -> !node.alive())
                .findFirst()
                .map(node -> Finding.of(
                        Kind.NODE_SILENT,
                        "Node " + node.id() + " does not respond",
                        "The other nodes serve its clients. Restart the node, or remove it if it is lost."));
    }

    private Optional<Finding> shortDisk() {
        return nodes.stream()
                .filter(ClusterView.Node::diskShort)
                .findFirst()
                .map(node -> Finding.of(
                        Kind.DISK_SHORT,
                        "The disk of node " + node.id() + " is nearly full",
                        bytes(node.freeDiskBytes())
                                + " are free, which is less than the reserve. Publishes are rejected as THROTTLED once"
                                + " too few nodes have enough disk space. Consume or purge messages, or give the node a"
                                + " larger disk."));
    }

    private Optional<Finding> unhealthyNode() {
        return nodes.stream()
                .filter(node -> !node.ailments().isEmpty())
                .max(Comparator.comparingInt(node -> node.ailments().size()))
                .map(node -> Finding.of(
                        Kind.NODE_UNHEALTHY,
                        "Node " + node.id() + " is unhealthy",
                        "The node reports that " + node.ailments().get(0)
                                + ". Healthier nodes take over its work, if there are any."));
    }

    private Optional<Finding> quarantined() {
        return max(tenant -> tenant.get(SampledMetric.QUARANTINED_GROUPS))
                .map(tenant -> new Finding(
                        Kind.GROUP_QUARANTINED,
                        "A queue group of " + tenant.tenant() + " is stopped after an error in Sluice",
                        "Its messages stay on disk, and other queue groups keep working."
                                + " Report the error with the logs of the nodes.",
                        tenant.tenant(),
                        "",
                        ""));
    }

    private Optional<Finding> refused() {
        return max(TenantSample::refusedPerSecond).map(tenant -> {
            Map.Entry<LimitName, Double> limit = largest(tenant.refused());
            return new Finding(
                    Kind.TENANT_REFUSED,
                    "Requests of " + tenant.tenant() + " are rejected at its limit "
                            + limit.getKey().label(),
                    String.format(
                            Locale.ROOT,
                            "Sluice rejects %.0f requests a second. Raise the limit, or reduce the tenant's usage.",
                            Math.max(1, limit.getValue())),
                    tenant.tenant(),
                    "",
                    limit.getKey().label());
        });
    }

    /** Finds a tenant that waits unusually long for the log, although it writes less than an equal share. */
    private Optional<Finding> waits() {
        double written = tenants.stream()
                .mapToDouble(tenant -> tenant.get(SampledMetric.LOG_BYTES))
                .sum();
        long writers = tenants.stream()
                .filter(tenant -> tenant.get(SampledMetric.LOG_BYTES) > 0)
                .count();
        Optional<TenantSample> cause = max(tenant -> tenant.get(SampledMetric.LOG_BYTES));
        return max(tenant -> tenant.get(SampledMetric.LOG_BYTES) * writers < written ? tenant.logWaitMs() : 0)
                .filter(tenant -> tenant.logWaitMs() > NOTICED_WAIT_MS
                        && tenant.logWaitMs() > UNUSUAL_WAIT_FACTOR * usualLogWaitMs.applyAsDouble(tenant.tenant()))
                .flatMap(tenant -> cause.map(other -> written < BUSY_LOG_BYTES_PER_SECOND
                        ? slowLog(tenant)
                        : new Finding(
                                Kind.TENANT_WAITS,
                                tenant.tenant() + " waits behind " + other.tenant(),
                                String.format(
                                        Locale.ROOT,
                                        "Its messages wait %.0f ms for the log, usually %.0f ms."
                                                + " %s writes %.0f %% of the bytes.",
                                        tenant.logWaitMs(),
                                        usualLogWaitMs.applyAsDouble(tenant.tenant()),
                                        other.tenant(),
                                        PERCENT * other.get(SampledMetric.LOG_BYTES) / written),
                                tenant.tenant(),
                                other.tenant(),
                                "")));
    }

    private Finding slowLog(TenantSample tenant) {
        return Finding.of(
                Kind.LOG_SLOW,
                "Writing to disk is slow",
                String.format(
                        Locale.ROOT,
                        "Messages of %s wait %.0f ms for the log, usually %.0f ms, although no tenant writes much."
                                + " Check the disks and CPUs of the nodes.",
                        tenant.tenant(),
                        tenant.logWaitMs(),
                        usualLogWaitMs.applyAsDouble(tenant.tenant())));
    }

    private Optional<Finding> throttled() {
        String advice = nodes.size() > 1
                ? "A higher limit would reduce the throttling, unless the events report that Hazelcast is slow."
                : "A higher limit would reduce the throttling.";
        return max(TenantSample::throttledShare)
                .filter(tenant -> tenant.throttledShare() > TenantSample.NOTABLE_SHARE)
                .map(tenant -> {
                    Map.Entry<LimitName, Double> limit = largest(tenant.throttled());
                    return new Finding(
                            Kind.TENANT_HELD_BACK,
                            tenant.tenant() + " is at its limit "
                                    + limit.getKey().label(),
                            String.format(
                                    Locale.ROOT,
                                    "The tenant is throttled %.0f %% of the time. %s",
                                    PERCENT * limit.getValue(),
                                    advice),
                            tenant.tenant(),
                            "",
                            limit.getKey().label());
                });
    }

    private Optional<Finding> throttledByRule() {
        return max(tenant -> tenant.get(SampledMetric.HELD_BY_RULES))
                .map(tenant -> new Finding(
                        Kind.TENANT_HELD_BACK,
                        "A queue group, queue or API key of " + tenant.tenant() + " is at its limit",
                        "The tenant's events and limit rules show which limit is reached.",
                        tenant.tenant(),
                        "",
                        ""));
    }

    private Optional<Finding> consumerHung() {
        return max(tenant -> tenant.get(SampledMetric.HUNG_QUEUES))
                .map(tenant -> new Finding(
                        Kind.CONSUMER_HUNG,
                        "A consumer of " + tenant.tenant() + " does not ack its messages",
                        "The tenant's events name the queue. Restart the consumer if it hangs. If jobs take over a"
                                + " minute, set the queue's ackTimeoutMs above the longest job.",
                        tenant.tenant(),
                        "",
                        ""));
    }

    private Optional<Finding> expiryHeld() {
        return max(tenant -> tenant.get(SampledMetric.EXPIRY_HOLDS))
                .map(tenant -> new Finding(
                        Kind.EXPIRY_HELD,
                        "Expiry is held in queues of " + tenant.tenant(),
                        "No message expires in these queues until an operator runs: sluice expiry release "
                                + tenant.tenant(),
                        tenant.tenant(),
                        "",
                        ""));
    }

    private Finding fine() {
        String up = nodes.size() == 1 ? "The node is up." : "All " + nodes.size() + " nodes are up.";
        return Finding.of(Kind.FINE, "No tenant is throttled", up);
    }

    private Optional<TenantSample> max(ToDoubleFunction<TenantSample> metric) {
        return tenants.stream()
                .max(Comparator.comparingDouble(metric))
                .filter(tenant -> metric.applyAsDouble(tenant) > 0);
    }

    private static Map.Entry<LimitName, Double> largest(Map<LimitName, Double> amounts) {
        return amounts.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
    }

    private static String bytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
    }
}
