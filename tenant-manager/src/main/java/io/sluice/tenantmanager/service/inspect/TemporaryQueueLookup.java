package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Names;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads the temporary queues of a queue group from its data shard. Clients create such queues, so the control shard has
 * no definitions of them. Safe for any thread.
 */
public final class TemporaryQueueLookup {
    private static final long SHARD_TIMEOUT_MS = 5_000;

    private TemporaryQueueLookup() {}

    /** Returns the temporary queue with this name, which must be valid. */
    public static Future<Optional<LocalsPage.TemporaryQueueRow>> find(
            ControlState state, DataShards shards, GroupRecord group, String name) {
        if (!state.has(FormatFeature.LOCAL_QUEUES)) {
            return Future.succeededFuture(Optional.empty());
        }
        return page(shards, group, Names.justBefore(name), /* max= */ 1)
                .map(rows ->
                        rows.stream().filter(row -> row.name().equals(name)).findFirst());
    }

    /** Returns the first temporary queues whose names follow {@code after}. */
    public static Future<List<LocalsPage.TemporaryQueueRow>> page(
            DataShards shards, GroupRecord group, String after, int max) {
        return shards.ask(
                        group.shard(),
                        ShardQuestion.LOCALS,
                        new LocalsPage.Query(group.id(), /* ofPresences= */ false, after, /* afterId= */ 0, max))
                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .map(LocalsPage::queues);
    }
}
