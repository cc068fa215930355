package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets a request that redrives single messages wait until they are in their target queue. A message that belongs in
 * another partition first waits in an <em>outbox</em> of its shard, so this class polls the outboxes until none has a
 * redriven message. Safe for any thread.
 */
public record RedriveArrivals(Vertx vertx, ControlState state, DataShards shards) {
    private static final long FIRST_PAUSE_MS = 5;
    private static final long MAX_WAIT_MS = 2_000;

    /**
     * Waits up to two seconds, which can pass if a partition is full or unavailable. The future never fails, since the
     * messages are stored either way.
     */
    public Future<Void> await(Redrives.Source from) {
        GroupRecord group = from.group();
        if (!state.has(FormatFeature.REDRIVE_BY_KEY)
                || group.queues().values().stream().allMatch(queue -> queue.partitions() == 1)) {
            return Future.succeededFuture();
        }
        return poll(group.shard(), new OutboxLoads.Query(from.tenant().id(), List.of(group.id())), FIRST_PAUSE_MS)
                .timeout(MAX_WAIT_MS, TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }

    private Future<Void> poll(int shard, OutboxLoads.Query query, long pauseMs) {
        return shards.ask(shard, ShardQuestion.OUTBOXES, query).compose(outboxes -> {
            boolean arrived = outboxes.loads().stream().noneMatch(load -> OutboxId.isForRedrive(load.toQueueId()));
            return arrived || pauseMs > MAX_WAIT_MS
                    ? Future.succeededFuture()
                    : vertx.timer(pauseMs).compose(later -> poll(shard, query, 2 * pauseMs));
        });
    }
}
