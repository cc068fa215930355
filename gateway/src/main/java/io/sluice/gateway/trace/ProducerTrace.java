package io.sluice.gateway.trace;

import io.sluice.gateway.spi.Batch;
import io.sluice.protocol.Routing;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.spi.TraceStep;
import org.jspecify.annotations.Nullable;

/** Follows the publishes of one producer until their outcome is known. <em>Confined to:</em> one event loop. */
public final class ProducerTrace {
    private final ClientTrace client;
    private final String group;
    private @Nullable OpenSteps open;

    public ProducerTrace(ClientTrace client, String group) {
        this.client = client;
        this.group = group;
    }

    /** @param publish its messages must have been validated */
    public void published(Batch publish) {
        TenantTrace tenant = client.tenant;
        if (tenant != null) {
            tenant.sample(
                    publish.messages(),
                    1,
                    1,
                    (mark, index) -> add(
                            tenant,
                            publish.firstSequence() + (publish.isTransaction() ? 0 : index),
                            new TraceHistory.Entry(MessageTracer.nowUs(), mark, step(publish, index))));
        }
    }

    /** The publish with this sequence acks a pulled message. */
    public void acking(long sequence, byte @Nullable [] note, String fromGroup, String queue) {
        TenantTrace tenant = client.tenant;
        if (note != null && tenant != null) {
            add(tenant, sequence, client.delivery(tenant, note, fromGroup, queue));
        }
    }

    private void add(TenantTrace tenant, long sequence, TraceHistory.Entry step) {
        open = open == null ? new OpenSteps(tenant) : open;
        open.add(sequence, step);
    }

    private TraceStep step(Batch publish, int index) {
        int section = 0;
        for (int left = index; left >= publish.sections().get(section).count(); section++) {
            left -= publish.sections().get(section).count();
        }
        Routing routing = publish.sections().get(section).routing();
        String queue = routing == null ? publish.sections().get(section).queue() : "*";
        String detail = routing == null ? "" : "to exchange " + MessageMark.cut(routing.exchange());
        return client.step(TraceStep.Kind.PUBLISHED, queue.contains("/") ? queue : group + "/" + queue, 0, detail);
    }

    public void confirmed(ShardEvent.Confirmed confirmed) {
        close(confirmed.firstSequence(), confirmed.lastSequence(), TraceStep.Kind.PUBLISHED, "");
    }

    public void rejected(ShardEvent.Rejected rejected) {
        if (rejected.code().usesSequence()) {
            close(
                    rejected.firstSequence(),
                    rejected.lastSequence(),
                    TraceStep.Kind.REJECTED,
                    rejected.code().name());
        }
    }

    public void end() {
        close(0, Long.MAX_VALUE, TraceStep.Kind.UNCONFIRMED, "the producer ended first; it may be stored");
    }

    private void close(long first, long last, TraceStep.Kind outcome, String detail) {
        TenantTrace tenant = client.tenant;
        if (open == null || tenant == null || !open.hasUpTo(last)) {
            return;
        }
        boolean stored = outcome == TraceStep.Kind.PUBLISHED;
        long nowUs = MessageTracer.nowUs();
        open.close(first, last, begun -> {
            if (begun.step().kind() == TraceStep.Kind.PUBLISHED) {
                TraceStep step = stored ? begun.step() : begun.step().then(outcome, detail);
                // The event has the time of arrival, since a delivery may overtake the confirm.
                tenant.event(begun.mark(), step, begun.timeUs());
                tenant.span(begun.mark(), step, "publish", begun.timeUs(), nowUs);
            } else if (stored) {
                ClientTrace.settled(tenant, begun, TraceStep.Kind.ACKED, nowUs);
            }
        });
    }
}
