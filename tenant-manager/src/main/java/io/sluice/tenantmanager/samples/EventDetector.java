package io.sluice.tenantmanager.samples;

import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Events;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.spi.ClusterView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns this node's samples and its view of the cluster into the events that {@code sluice events} lists: limits that
 * are reached, nodes that are unhealthy or do not respond, and changes of leaders. {@link Samples} calls it once a
 * second. <i>Confined to:</i> one caller at a time.
 */
final class EventDetector {
    private static final Logger LOG = LoggerFactory.getLogger(EventDetector.class);

    /** The number of checks after the start that skip nodes and shards, because not all nodes may have reported yet. */
    private static final int STARTUP_CHECKS = 10;

    private final Events events;
    private final BiPredicate<String, String> waitedForGrid;
    private final UnaryOperator<String> storageAdvice;
    private final Set<String> lost = new HashSet<>();
    private final Map<String, String> leaders = new HashMap<>();
    private int checkCount;

    /**
     * @param waitedForGrid tests, given the names of a tenant and a limit, whether the throttling was caused by slow
     *     responses of Hazelcast, through which the nodes share their token buckets
     * @param storageAdvice gives, for a tenant's name, the text that ends the event of its full storage quota
     */
    EventDetector(Events events, BiPredicate<String, String> waitedForGrid, UnaryOperator<String> storageAdvice) {
        this.storageAdvice = storageAdvice;
        this.waitedForGrid = waitedForGrid;
        this.events = events;
    }

    /**
     * Records the current events. It is called once a second.
     *
     * @param tenants this node's own samples
     */
    void look(List<TenantSample> tenants, ClusterView cluster) {
        tenants.forEach(this::limits);
        if (++checkCount > STARTUP_CHECKS) {
            cluster.nodes().forEach(this::node);
            cluster.shards().forEach(this::shard);
        }
    }

    private void limits(TenantSample tenant) {
        tenant.throttled().forEach((limit, share) -> {
            if (share > TenantSample.NOTABLE_SHARE) {
                String text = waitedForGrid.test(tenant.tenant(), limit.label())
                        ? AdmissionControl.slowGridText("limit " + limit.label())
                        : "The limit " + limit.label() + " is reached: clients are throttled.";
                events.happened(Kind.RATE_REACHED, tenant.tenant(), limit.label(), text, /* count= */ 1);
            }
        });
        tenant.refused().forEach((limit, perSecond) -> {
            String text = switch (limit) {
                case MESSAGE_BYTES -> "Messages above the limit " + limit.label() + " are rejected.";
                case UNACKED_MESSAGES ->
                    "The quota " + limit.label() + " is used up: consumers get fewer messages than they ask for."
                            + " Raise the quota, or find those that do not ack with ./sluice connection list.";
                default -> "The quota " + limit.label() + " is used up: requests are rejected until usage drops.";
            };
            text += limit == LimitName.STORAGE_BYTES ? storageAdvice.apply(tenant.tenant()) : "";
            events.happened(
                    Kind.QUOTA_USED_UP, tenant.tenant(), limit.label(), text, Math.max(1, Math.round(perSecond)));
        });
    }

    private void node(ClusterView.Node node) {
        if (!node.alive()) {
            lost.add(node.id());
            happened(
                    Kind.NODE_LOST,
                    node.id(),
                    "Node " + node.id() + " does not respond. The other nodes serve its clients.");
        } else if (lost.remove(node.id())) {
            LOG.info("node {} responds again", node.id());
        }
        for (String problem : node.ailments()) {
            // The node logs its health problems itself. A starting node has a separate event.
            if (!problem.equals(ClusterView.Node.NOT_SERVING)) {
                events.happened(
                        Kind.NODE_UNHEALTHY, node.id(), "Node " + node.id() + " is unhealthy: " + problem + ".");
            }
        }
        if (node.diskShort()) {
            happened(
                    Kind.DISK_SHORT,
                    node.id(),
                    "The disk of node " + node.id() + " has less free space than its reserve (log.reserveBytes).");
        }
    }

    private void shard(ClusterView.Shard shard) {
        if (shard.leader().isEmpty()) {
            happened(
                    Kind.SHARD_WITHOUT_LEADER,
                    shard.name(),
                    shard.name() + " has no leader: nothing is confirmed or delivered there.");
            return;
        }
        String before = leaders.put(shard.name(), shard.leader());
        if (before != null && !before.equals(shard.leader())) {
            happened(Kind.LEADER_CHANGED, shard.name(), "Node " + shard.leader() + " leads " + shard.name() + " now.");
        }
    }

    private void happened(Kind kind, String subject, String text) {
        if (events.happened(kind, subject, text)) {
            LOG.warn("{}", text);
        }
    }
}
