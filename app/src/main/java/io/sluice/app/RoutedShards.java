package io.sluice.app;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand.Change;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.LeaveGroupCommand;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the tenant manager asks of the data shards, as commands through the router. The tenant manager starts first,
 * because it knows which shards there are; until they are up, each call fails and is tried again. Safe for any thread.
 */
final class RoutedShards implements DataShards {
    private final Future<Open> open;

    /** The shards, once they are up. */
    record Open(ShardRouter router, IntSupplier count) {}

    RoutedShards(Future<Open> open) {
        this.open = open;
    }

    private <T> Future<T> ask(Function<ShardRouter, Future<T>> question) {
        return open.succeeded()
                ? question.apply(open.result().router())
                : Future.failedFuture(new IllegalStateException("the shards of this node are not open yet"));
    }

    @Override
    public int count() {
        return open.succeeded() ? open.result().count().getAsInt() : 0;
    }

    @Override
    public Future<Void> defineGroup(
            int shard, long tenantId, long groupId, long controlIndex, GroupForm form, String tenant, String group) {
        return ask(router -> router.define(
                shard, new DefineGroupCommand(controlIndex, form, tenant, group).forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Void> defineQueue(
            int shard,
            long tenantId,
            long groupId,
            long controlIndex,
            long queueId,
            String name,
            QueueOptions options,
            long deadLetterQueueId) {
        return ask(router -> router.define(
                shard,
                new DefineQueueCommand(controlIndex, queueId, deadLetterQueueId, name, options)
                        .forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Void> deleteQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId) {
        return delete(shard, new DeleteQueueCommand(controlIndex, queueId).forGroup(tenantId, groupId));
    }

    @Override
    public Future<Void> deleteGroup(int shard, long tenantId, long groupId, long controlIndex) {
        return delete(shard, new DeleteGroupCommand(controlIndex).forGroup(tenantId, groupId));
    }

    /** What is gone counts as deleted: the answer to an earlier attempt may have been lost. */
    private Future<Void> delete(int shard, ShardCommand command) {
        return ask(router -> router.define(shard, command))
                .recover(failure -> unknown(failure).mapEmpty());
    }

    @Override
    public Future<Void> purgeQueue(
            int shard, long tenantId, long groupId, long controlIndex, long queueId, boolean anew) {
        PurgeQueueCommand purge = new PurgeQueueCommand(controlIndex, queueId, anew);
        return ask(router -> router.tell(shard, purge.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Long> redrive(int shard, long tenantId, long groupId, Redrive redrive) {
        RedriveCommand command =
                new RedriveCommand(redrive.queueId(), redrive.toQueueId(), redrive.most(), redrive.perSecond());
        return ask(router -> router.redrive(shard, command.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Long> pick(int shard, long tenantId, long groupId, Pick pick) {
        PickMessagesCommand command =
                new PickMessagesCommand(pick.queueId(), pick.discard(), pick.toQueueId(), pick.positions());
        return ask(router -> router.redrive(shard, command.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Moved> moveGroup(int shard, long tenantId, long groupId, long moveId, int toShard) {
        MoveOrder order = new MoveOrder(tenantId, groupId, moveId, toShard);
        return ask(router -> router.move(shard, order)).map(progress -> switch (progress.state()) {
            case WORKING -> new Moved(false, "");
            case ADOPTED -> new Moved(true, "");
            case CALLED_OFF -> new Moved(true, progress.message().isEmpty() ? "called off" : progress.message());
        });
    }

    @Override
    public Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId) {
        return ask(router -> router.define(shard, new LeaveGroupCommand(moveId).forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId) {
        return ask(router -> router.define(shard, new ForgetImportCommand(moveId).forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Map<Long, Stats>> stats(int shard, List<QueueId> queues) {
        return ask(router -> router.stats(
                        shard,
                        queues.stream()
                                .map(queue -> new io.sluice.queuegroups.api.QueueId(queue.groupId(), queue.queueId()))
                                .toList()))
                .map(reports -> {
                    Map<Long, Stats> stats = new HashMap<>();
                    reports.byQueue().forEach((queueId, report) -> stats.put(queueId, stats(report)));
                    return stats;
                });
    }

    @Override
    public Future<List<Subscription>> subscriptions(int shard, long groupId, long queueId, String after, int most) {
        return ask(router -> router.subscriptions(shard, groupId, queueId, after, most))
                .map(list -> list.subscriptions().stream()
                        .map(RoutedShards::subscription)
                        .toList());
    }

    private static Subscription subscription(SubscriptionStats stats) {
        return new Subscription(
                stats.name(),
                stats.filter(),
                stats.durable(),
                stats.paused(),
                stats.consumers(),
                stats.lag(),
                stats.lagBytes(),
                stats.oldestAgeMs(),
                stats.unacked(),
                stats.missed());
    }

    @Override
    public Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete) {
        ShardCommand command = new ChangeSubscriptionCommand(
                        queueId, delete ? Change.DELETE : Change.PURGE, subscription)
                .forGroup(tenantId, groupId);
        return ask(router -> router.tell(shard, command)).map(true).recover(RoutedShards::unknown);
    }

    @Override
    public Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused) {
        Change change = paused ? Change.PAUSE : Change.RESUME;
        ShardCommand command = new ChangeSubscriptionCommand(queueId, change, subscription).forGroup(tenantId, groupId);
        return ask(router -> router.tell(shard, command)).map(true).recover(RoutedShards::unknown);
    }

    private static Future<Boolean> unknown(Throwable failure) {
        return failure instanceof ReplyException refused && refused.failureCode() == ErrorCode.NOT_FOUND.wire()
                ? Future.succeededFuture(false)
                : Future.failedFuture(failure);
    }

    @Override
    public Future<Peeked> peek(int shard, Peek peek) {
        io.sluice.queuegroups.api.Peek.Part part =
                io.sluice.queuegroups.api.Peek.Part.valueOf(peek.part().name());
        return ask(router -> router.peek(
                        shard,
                        new io.sluice.queuegroups.api.Peek(
                                peek.tenantId(),
                                peek.groupId(),
                                peek.queueId(),
                                part,
                                peek.after(),
                                peek.most(),
                                peek.content())))
                .map(peeked -> new Peeked(
                        peeked.messages().stream().map(RoutedShards::message).toList(), peeked.next()));
    }

    private static StoredMessage message(InspectedMessage message) {
        return new StoredMessage(
                message.place(),
                message.deliveries(),
                message.failures(),
                message.publishedMs(),
                message.expiryMs(),
                message.bytes(),
                message.deadLetter(),
                message.content());
    }

    private static Stats stats(QueueReports.Report report) {
        QueueStats stats = report.details().stats();
        SortedMap<String, Long> dropped = new TreeMap<>();
        for (DropReason reason : DropReason.values()) {
            if (reason != DropReason.DELETED) {
                dropped.put(reason.label(), stats.counters().dropped(reason));
            }
        }
        return new Stats(
                stats.accepted(),
                stats.left(),
                stats.ready(),
                stats.delayed(),
                stats.unacked(),
                stats.consumers(),
                stats.bytes(),
                stats.oldestAgeMs(),
                stats.failing(),
                stats.blockedKeys(),
                stats.counters().deadLettered(),
                dropped,
                report.in(),
                report.out(),
                report.stopped(),
                report.details().lanes().stream()
                        .map(lane -> new Lane(lane.position(), lane.oldestAgeMs(), lane.ready(), lane.unacked()))
                        .toList(),
                progress(report.details().redrive()));
    }

    private static @Nullable RedriveProgress progress(@Nullable RedriveStatus redrive) {
        return redrive == null
                ? null
                : new RedriveProgress(
                        redrive.to(),
                        redrive.perSecond(),
                        redrive.startedMs(),
                        redrive.moved(),
                        redrive.wanted(),
                        redrive.state());
    }
}
