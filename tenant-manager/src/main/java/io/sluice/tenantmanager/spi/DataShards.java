package io.sluice.tenantmanager.spi;

import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Names;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the tenant manager asks of the data shards; `app` implements it on the shard router. Futures fail with a cause
 * that says UNAVAILABLE when a shard has no leader.
 */
public interface DataShards {
    /** Number of data shards; groups are placed on {@code 0..count-1}. */
    int count();

    /** Loads zstd's native library on this node. Returns null, or the cause of the failure and its remedy. Blocks. */
    default @Nullable String loadZstd() {
        return null;
    }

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

    /** Decides a scheduled or prepared message of a home group. Only from format version 6 on. */
    Future<DeferralOutcome> decide(int shard, long tenantId, long groupId, DecideCommand decide);

    /** Has a group's shard move it to another one, or goes on with that, and answers within seconds how far it is. */
    Future<MoveProgress> moveGroup(int shard, MoveOrder order);

    /** The group is in another shard: what it left is released. */
    Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId);

    /** The move was called off: what arrived is released. */
    Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId);

    /** Asks a shard's leader. Nothing is logged. */
    <Q extends Record, A extends Record> Future<A> ask(int shard, ShardQuestion<Q, A> question, Q query);

    /** Figures of some queues of a shard, by queue id; those that it does not know are missing. */
    default Future<Map<Long, Report>> stats(int shard, List<QueueId> queues) {
        return ask(shard, ShardQuestion.STATS, new QueueReports.Query(queues)).map(QueueReports::byQueue);
    }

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
    default Future<List<SubscriptionStats>> subscriptions(
            int shard, long groupId, long queueId, String after, int max) {
        return ask(shard, ShardQuestion.SUBSCRIPTIONS, new SubscriptionList.Query(groupId, queueId, after, max))
                .map(SubscriptionList::subscriptions);
    }

    /** Returns the statistics of one named subscription, if it exists. */
    default Future<Optional<SubscriptionStats>> subscription(int shard, long groupId, long queueId, String name) {
        return subscriptions(shard, groupId, queueId, Names.justBefore(name), 1)
                .map(found ->
                        found.stream().filter(each -> each.name().equals(name)).findAny());
    }

    /**
     * Drops what waits for a subscription, or all of it with the subscription. Completes with false if it is unknown.
     */
    Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete);

    /** Pauses or resumes a subscription. Completes with false if it is unknown. */
    Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused);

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
    Future<RoutingGuard.Answer> changeRouting(int shard, ShardCommand command);

    /** The policy of each of these queues that has one, by queue id. Only from format version 4 on. */
    default Future<Map<Long, PolicySpec>> policiesOf(int shard, long groupId, List<Long> queueIds) {
        return ask(shard, ShardQuestion.POLICIES, new PolicyQuery(groupId, 0, 0, queueIds))
                .map(page -> page.items().stream()
                        .collect(Collectors.toMap(
                                RoutingPage.Item::id, item -> ((RoutingChange.PutPolicy) item.decoded()).policy())));
    }

    /** Returns the image for this cluster. Blocks. @throws RuntimeException if it is not valid */
    ForeignImage.Localized localize(ForeignImage image);
}
