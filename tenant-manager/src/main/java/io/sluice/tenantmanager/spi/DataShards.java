package io.sluice.tenantmanager.spi;

import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.tenantmanager.api.RoutingDoor;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the tenant manager asks of the data shards; `app` implements it on the shard router. Futures fail with a cause
 * that says UNAVAILABLE when a shard has no leader.
 */
public interface DataShards {
    /** Number of data shards; groups are placed on {@code 0..count-1}. */
    int count();

    /** What a tenant has in all shards together, and how many subscriptions it may have. */
    record Census(TenantCounts counts, int mostSubscriptions) {}

    /** Empty where bounds are per shard. Never blocks. */
    default Optional<Census> census(long tenantId) {
        return Optional.empty();
    }

    Future<Void> defineGroup(int shard, long tenantId, long groupId, DefineGroupCommand group);

    Future<Void> defineQueue(int shard, long tenantId, long groupId, DefineQueueCommand queue);

    Future<Void> deleteQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId);

    Future<Void> deleteGroup(int shard, long tenantId, long groupId, long controlIndex);

    /** @param anew whether it drops what pull receives have, too, and forgets which messages were there */
    Future<Void> purgeQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId, boolean anew);

    /** Begins to send the messages of a queue back, or stops that; completes with how many are to go. */
    Future<Long> redrive(int shard, long tenantId, long groupId, RedriveCommand redrive);

    /** Sends single messages back, or drops them; completes with how many went. */
    Future<Long> pick(int shard, long tenantId, long groupId, PickMessagesCommand pick);

    /** Has a group's shard move it to another one, or goes on with that, and answers within seconds how far it is. */
    Future<MoveProgress> moveGroup(int shard, MoveOrder order);

    /** The group is in another shard: what it left is released. */
    Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId);

    /** The move was called off: what arrived is released. */
    Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId);

    /** Figures of some queues of a shard, by queue id; those that it does not know are missing. */
    Future<Map<Long, Report>> stats(int shard, List<QueueId> queues);

    /** Figures of one queue; fails where its shard does not know it. */
    default Future<Report> stats(int shard, long groupId, long queueId) {
        return stats(shard, List.of(new QueueId(groupId, queueId)))
                .map(found -> Objects.requireNonNull(found.get(queueId), "the shard does not know the queue"));
    }

    /**
     * Named subscriptions of a topic, by name.
     *
     * @param after name of the last one that was seen, empty to begin
     */
    Future<List<SubscriptionStats>> subscriptions(int shard, long groupId, long queueId, String after, int most);

    /**
     * Drops what waits for a subscription, or all of it with the subscription. Completes with false if it is unknown.
     */
    Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete);

    /** Pauses or resumes a subscription. Completes with false if it is unknown. */
    Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused);

    /** Messages of a queue for somebody who only looks: nothing is given out, counted or changed. */
    Future<PeekedMessages> peek(int shard, Peek peek);

    /** What queues hold, and what a change would drop. Only from format version 4 on. */
    Future<QueueSurvey> survey(int shard, QueueSurvey.Query query);

    /** What waits in a tenant's outboxes. Only from format version 5 on. */
    Future<OutboxLoads> outboxes(int shard, OutboxLoads.Query query);

    /** Presences or local queues of a group. */
    Future<LocalsPage> locals(int shard, LocalsPage.Query query);

    /** Kafka's consumer groups in a group. Only from format version 4 on. */
    Future<ConsumerGroupPage> consumerGroups(int shard, ConsumerGroupPage.Query query);

    /** What is past its time in a group. Only from format version 4 on. */
    Future<ExpiryPage> expiry(int shard, ExpiryPage.Query query);

    /** Rows for the usage records. Only from format version 3 on. */
    Future<UsagePage> usage(int shard, UsagePage.Query query);

    /**
     * Moves a subscription of a stream.
     *
     * @return the shard's refusal, if there is one
     */
    Future<Optional<ShardEvent.Failed>> seek(int shard, long tenantId, long groupId, SeekCommand seek);

    /** Completes with the answer that the command describes. */
    Future<Long> truncate(int shard, long tenantId, long groupId, TruncateCommand truncate);

    /** Sends a command once. Completes with the refusal of the machine, if there is one. */
    Future<Optional<ShardEvent.Failed>> tell(int shard, ShardCommand command);

    /** Sends a change of exchanges, bindings or policies once. */
    Future<RoutingDoor.Answer> changeRouting(int shard, ShardCommand command);

    /** Where a message would go. Only from format version 4 on. */
    Future<RouteProbe.Result> route(int shard, RouteProbe probe);

    /** Exchanges or bindings of a group. */
    Future<RoutingPage> routing(int shard, RoutingPage.Wanted wanted);

    /** Policies of a group. Only from format version 4 on. */
    Future<RoutingPage> policies(int shard, PolicyQuery query);

    /** The policy of each of these queues that has one, by queue id. Only from format version 4 on. */
    default Future<Map<Long, PolicySpec>> policiesOf(int shard, long groupId, List<Long> queueIds) {
        return policies(shard, new PolicyQuery(groupId, 0, 0, queueIds))
                .map(page -> page.items().stream()
                        .collect(Collectors.toMap(
                                RoutingPage.Item::id, item -> ((RoutingChange.PutPolicy) item.decoded()).policy())));
    }

    /** One step of an export. */
    Future<ExportPart> export(int shard, ExportAsk step);

    /** Returns the image for this cluster. Blocks. @throws RuntimeException if it is not valid */
    ForeignImage.Localized localize(ForeignImage image);
}
