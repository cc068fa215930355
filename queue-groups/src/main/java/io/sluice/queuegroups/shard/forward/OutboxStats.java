package io.sluice.queuegroups.shard.forward;

import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.sluice.metrics.Meters;
import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics and events of the outboxes of a shard that this node leads. Safe for any thread. */
public final class OutboxStats {

    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.queuegroups.shard.forward.OutboxFigures");

    /** Longer than an election. */
    private static final long STALLED_MS = 5_000;

    private final Map<OutboxId, Depth> outboxes = new ConcurrentHashMap<>();
    private final TenantLookup tenants;
    private final Meters meters;
    private final Events events;
    private final LongSupplier nowMs;

    private record Depth(long count, long oldestMs) {}

    /** @param nowMs the shard's time */
    public OutboxStats(int shard, Meters meters, TenantLookup tenants, LongSupplier nowMs) {
        this.tenants = tenants;
        this.meters = meters;
        this.events = meters.events();
        this.nowMs = nowMs;
        String number = Integer.toString(shard);
        meters.gauge(
                "sluice_shard_outbox_messages",
                "Messages that wait to be forwarded to their queues",
                () -> outboxes.values().stream().mapToLong(Depth::count).sum(),
                "shard",
                number);
        meters.gauge(
                "sluice_shard_outbox_age_seconds",
                "Age of the oldest message that waits to be forwarded",
                () -> outboxes.values().stream().mapToLong(this::ageMs).max().orElse(0) / 1e3,
                "shard",
                number);
    }

    private long ageMs(Depth depth) {
        return Math.max(0, nowMs.getAsLong() - depth.oldestMs);
    }

    /** @param taken whether the target took messages in this round */
    void note(OutboxHead head, boolean taken) {
        OutboxId id = head.id();
        Depth depth = new Depth(head.waitingCount(), head.oldestMs());
        outboxes.put(id, depth);
        String queue = taken || ageMs(depth) < STALLED_MS ? "" : target(head);
        if (queue.isEmpty()) {
            return;
        }
        String tenant = tenants.name(id.tenantId());
        if (!tenant.isEmpty()) {
            meters.tenant(tenant)
                    .counter("sluice_forwarding_stalls_total", "Attempts to forward that the target did not accept")
                    .add(1);
        }
        String text = describe(head, queue);
        if (events.happened(Event.Kind.FORWARDING_STALLED, tenant, queue, text, /* count= */ 1)) {
            LOG.info("tenant {}: {}", tenant, text);
        }
    }

    private String describe(OutboxHead head, String queue) {
        DeadLetterRoute route = head.route();
        if (route == null || route.endsDelay()) {
            return "Confirmed messages wait for " + queue + ", which is full or unavailable. Consume it, or raise"
                    + " its maxMessages and maxBytes.";
        }
        String source = MappedNames.queue(route.queue());
        String waiting = "Dead letters of queue " + source + " wait for " + queue;
        String purge = " While " + source + " has this dead-letter exchange, its purge drops them.";
        return tenants.isOverStorage(head.id().tenantId())
                ? waiting + ", since the tenant is over its quota storageBytes. Consume and ack the messages of those"
                        + " queues. If they are empty, raise storageBytes, or remove"
                        + " bindings until one is left that is not a state queue."
                        + purge
                : waiting + ", since the tenant lacks memory for its backlog, or the exchange cannot route them now."
                        + " Consume the tenant's queues, or remove bindings." + purge;
    }

    private String target(OutboxHead head) {
        OutboxId id = head.id();
        DeadLetterRoute route = head.route();
        if (route == null && LocalQueueIds.isLocal(id.toQueueId() & ~OutboxId.WILLS)) {
            return "a temporary queue";
        }
        int partition = OutboxId.partitionOf(id.toQueueId());
        if (OutboxId.isForPartition(id.toQueueId())) {
            QueueAddress plain = QueueAddress.parse(
                    tenants.address(id.tenantId(), id.groupId(), OutboxId.queueIdOf(id.toQueueId())));
            return plain == null
                    ? ""
                    : Partitions.address(Partitions.home(plain.group()), partition) + "/" + plain.queue();
        }
        return route == null
                ? tenants.address(id.tenantId(), id.toGroupId(), OutboxId.queueIdOf(id.toQueueId()))
                : "a queue of exchange " + MappedNames.queue(route.exchange());
    }

    void remove(OutboxId id) {
        outboxes.remove(id);
    }
}
