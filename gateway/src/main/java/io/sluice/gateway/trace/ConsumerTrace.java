package io.sluice.gateway.trace;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.tenantmanager.spi.TraceStep;
import org.jspecify.annotations.Nullable;

/** Follows the deliveries of one consumer until its client settles them. <em>Confined to:</em> one event loop. */
public final class ConsumerTrace {
    private final ClientTrace client;
    private final QueueRef queue;
    private @Nullable OpenSteps open;

    public ConsumerTrace(ClientTrace client, QueueRef queue) {
        this.client = client;
        this.queue = queue;
    }

    public void delivered(ShardEvent.Delivered run) {
        TenantTrace tenant = client.tenant;
        if (tenant != null) {
            tenant.sample(run.messages(), 2, 3, (mark, index) -> {
                open = open == null ? new OpenSteps(tenant) : open;
                open.add(run.firstTag() + index, client.delivered(tenant, mark, queue, run));
            });
        }
    }

    public void settled(SettleCommand.Outcome outcome, long firstTag, long lastTag) {
        if (open != null && open.hasUpTo(lastTag)) {
            close(firstTag, lastTag, ClientTrace.kind(SettleReceipts.Action.valueOf(outcome.name())));
        }
    }

    public void end() {
        close(0, Long.MAX_VALUE, TraceStep.Kind.UNSETTLED);
    }

    private void close(long firstTag, long lastTag, TraceStep.Kind kind) {
        TenantTrace tenant = client.tenant;
        if (open != null && tenant != null) {
            open.close(
                    firstTag, lastTag, delivery -> ClientTrace.settled(tenant, delivery, kind, MessageTracer.nowUs()));
        }
    }
}
