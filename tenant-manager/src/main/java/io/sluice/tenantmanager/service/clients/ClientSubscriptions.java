package io.sluice.tenantmanager.service.clients;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.tenantmanager.api.QueueAdmin.Caller;
import io.sluice.tenantmanager.api.QueueAdmin.Paged;
import io.sluice.tenantmanager.api.SubscriptionAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.ShardChanges;
import io.sluice.tenantmanager.service.change.SoftDeletions;
import io.sluice.tenantmanager.service.change.SoftDeletions.Choice;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;

/** Serves the calls with which clients of other brokers' protocols inspect, move and delete subscriptions. */
record ClientSubscriptions(
        ClientQueues queues, ControlState state, ChangeRequests changes, DataShards shards, SoftDeletions deletions)
        implements SubscriptionAdmin {

    @Override
    public Future<Paged<List<Partition>>> survey(Caller caller, QueueAddress stream) {
        List<QueuePart> parts = queues.parts(caller, stream);
        PartitionStats stats = new PartitionStats(shards);
        return parts.isEmpty()
                ? Future.succeededFuture(new Paged<>(missing(stream), null))
                : queues.page(
                        caller,
                        () -> stats.all(parts)
                                .compose(reports -> PartitionCalls.each(
                                        parts,
                                        part -> stats.subscriptions(List.of(part), "", MAX_LISTED)
                                                .map(found -> partition(reports.get(parts.indexOf(part)), found)))));
    }

    private static Verdict missing(QueueAddress stream) {
        return ClientQueues.verdict(Refused.notFound("there is no queue " + stream));
    }

    private static Partition partition(Report report, List<SubscriptionStats> found) {
        QueueDetails details = report.details();
        return new Partition(
                Math.max(0, details.figures().getOrDefault("nextOffset", 0L) - 1),
                details.stats().bytes(),
                details.figures().getOrDefault("uncompacted", 0L),
                details.figures().getOrDefault(QueueDetails.SCHEDULED, 0L),
                found.stream()
                        .filter(each -> !each.name().isEmpty())
                        .map(each -> new Subscription(
                                each.name(),
                                each.durable(),
                                each.mode(),
                                each.consumers(),
                                each.lag() + each.unacked(),
                                each.lagBytes(),
                                each.unacked()))
                        .toList());
    }

    @Override
    public Future<Verdict> delete(Caller caller, QueueAddress stream, String subscription) {
        var drop = new ControlCommand.DropSubscription(
                caller.key().tenant(), stream.group(), stream.queue(), subscription, /* delete= */ true);
        return queues.rateLimited(
                caller,
                () -> deletions.of(drop, Offboarding.DEFAULT_KEEP_MS).compose(choice -> switch (choice) {
                    case Choice.Soft soft -> queues.performNow(caller, ChangeOrder.of(soft.command()));
                    case Choice.ForGood _ ->
                        queues.performNow(caller, changes.shardChanges().dropSubscription(drop));
                    case Choice.Unknown _ ->
                        Future.succeededFuture(
                                ClientQueues.verdict(ShardChanges.noSubscription(stream.toString(), subscription)));
                    case Choice.Unavailable _, Choice.Unanswered _ ->
                        Future.succeededFuture(ClientQueues.refused(
                                ErrorCode.UNAVAILABLE, "a partition of " + stream + " is not available: try again"));
                }));
    }

    @Override
    public Future<Verdict> seek(Caller caller, QueueAddress stream, String subscription, StartPosition to) {
        TenantRecord tenant = state.tenant(caller.key().tenant());
        List<QueuePart> parts = queues.parts(caller, stream);
        return tenant == null || parts.isEmpty()
                ? Future.succeededFuture(missing(stream))
                : queues.rateLimited(
                        caller,
                        () -> queues.performNow(caller, changes.shardChanges().seek(tenant, parts, subscription, to)));
    }
}
