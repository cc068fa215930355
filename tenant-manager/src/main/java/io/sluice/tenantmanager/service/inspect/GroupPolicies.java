package io.sluice.tenantmanager.service.inspect;

import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** Reads the RabbitMQ-style policies of a queue group from its data shard, page by page. Safe for any thread. */
public final class GroupPolicies {
    private static final int PAGE_SIZE = 200;

    private GroupPolicies() {}

    /** Returns all policies of the group. It needs format version 4. */
    public static Future<List<PolicySpec>> all(DataShards shards, GroupRecord group) {
        return pages(shards, group, /* afterId= */ 0, new ArrayList<>());
    }

    private static Future<List<PolicySpec>> pages(
            DataShards shards, GroupRecord group, long afterId, List<PolicySpec> found) {
        return PartitionCalls.withTimeout(
                        group,
                        shards.ask(
                                group.shard(),
                                ShardQuestion.POLICIES,
                                new PolicyQuery(group.id(), afterId, PAGE_SIZE, List.of())))
                .map(RoutingPage::items)
                .compose(items -> {
                    items.forEach(item -> found.add(((RoutingChange.PutPolicy) item.decoded()).policy()));
                    return items.size() < PAGE_SIZE
                            ? Future.succeededFuture(found)
                            : pages(shards, group, items.get(PAGE_SIZE - 1).id(), found);
                });
    }
}
