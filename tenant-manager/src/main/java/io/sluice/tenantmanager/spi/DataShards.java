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
 * The commands and queries that the tenant manager sends to the data shards, which are the Raft logs that store queue
 * groups and their messages. The module {@code app} implements it, and routes each call to the shard's leader. When a
 * shard has no leader, futures fail with a cause that says UNAVAILABLE.
 *
 * <p>A {@code controlIndex} is the index of the control log's entry that ordered a change. By it, a shard recognizes a
 * command that is outdated or retransmitted.
 */
public interface DataShards {
    /** Number of data shards; groups are placed on {@code 0..count-1}. */
    int count();

    /** Loads zstd's native library on this node. Returns null, or the cause of the failure and its remedy. Blocks. */
    default @Nullable String loadZstd() {
        return null;
    }

    /** A tenant's counts summed over all shards, and its limit of subscriptions. */
    record Census(TenantCounts counts, int mostSubscriptions) {}

    /** Returns the tenant's counts, or nothing if the limits apply to each shard alone. Never blocks. */
    default Optional<Census> census(long tenantId) {
        return Optional.empty();
    }

    Future<Void> defineGroup(int shard, long tenantId, long groupId, DefineGroupCommand group);

    Future<Void> defineQueue(int shard, long tenantId, long groupId, DefineQueueCommand queue);

    Future<Void> deleteQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId);

    Future<Void> deleteGroup(int shard, long tenantId, long groupId, long controlIndex);

    /**
     * Drops the waiting messages of a queue.
     *
     * @param anew whether the purge also drops the unacked messages of pull requests, and clears the queue's
     *     deduplication history
     */
    Future<Void> purgeQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId, boolean anew);

    /** Starts or stops moving a queue's messages to other queues. Completes with the number of messages to move. */
    Future<Long> redrive(int shard, long tenantId, long groupId, RedriveCommand redrive);

    /** Redrives or drops single messages. Completes with the number of messages that it affected. */
    Future<Long> pick(int shard, long tenantId, long groupId, PickMessagesCommand pick);

    /**
     * Decides the outcome of a scheduled message, or of a prepared one that waits for its commit or rollback. Needs
     * format version 6.
     */
    Future<DeferralOutcome> decide(int shard, long tenantId, long groupId, DecideCommand decide);

    /** Starts or continues the move of a group to another shard. Completes within seconds with the move's progress. */
    Future<MoveProgress> moveGroup(int shard, MoveOrder order);

    /** Releases the data that a group has left in its old shard after a move. */
    Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId);

    /** Releases the data that has arrived in the target shard of a cancelled move. */
    Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId);

    /** Sends a query to a shard's leader. The query does not pass through the log. */
    <Q extends Record, A extends Record> Future<A> ask(int shard, ShardQuestion<Q, A> question, Q query);

    /**
     * Returns the statistics of some queues of a shard, by queue id. Queues that the shard does not have are omitted.
     */
    default Future<Map<Long, Report>> stats(int shard, List<QueueId> queues) {
        return ask(shard, ShardQuestion.STATS, new QueueReports.Query(queues)).map(QueueReports::byQueue);
    }

    /** Returns the statistics of one queue. Fails if the shard does not have the queue. */
    default Future<Report> stats(int shard, long groupId, long queueId) {
        return stats(shard, List.of(new QueueId(groupId, queueId)))
                .map(found -> Objects.requireNonNull(found.get(queueId), "the shard does not know the queue"));
    }

    /**
     * Returns one page of a topic's named subscriptions, sorted by name.
     *
     * @param after the last name of the previous page; empty for the first page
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
     * Drops a subscription's waiting messages or, with {@code delete}, the whole subscription. Completes with false if
     * it is unknown.
     */
    Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete);

    /** Pauses or resumes a subscription. Completes with false if it is unknown. */
    Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused);

    /**
     * Moves a stream's subscription to another offset.
     *
     * @return the shard's refusal, if there is one
     */
    Future<Optional<ShardEvent.Failed>> seek(int shard, long tenantId, long groupId, SeekCommand seek);

    /** Truncates a stream. Completes with the result that {@link TruncateCommand} describes. */
    Future<Long> truncate(int shard, long tenantId, long groupId, TruncateCommand truncate);

    /** Sends a command once, without retransmitting it. Completes with the shard's refusal, if there is one. */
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

    /**
     * Converts a group's image from an archive into an image for this cluster. Blocks.
     *
     * @throws RuntimeException if the image is not valid
     */
    ForeignImage.Localized localize(ForeignImage image);
}
