package io.sluice.app;

import com.github.luben.zstd.util.Native;
import io.sluice.config.SluiceConfig.GroupSettings;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.GroupImages;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.QueueGroups;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand.Change;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.LeaveGroupCommand;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the tenant manager asks of the data shards, as commands through the router. The tenant manager starts first,
 * because it knows which shards there are; until they are up, each call fails and is tried again. Safe for any thread.
 */
final class RoutedShards implements DataShards {
    private final Future<Open> open;

    /** The shards, once they are up. */
    record Open(ShardRouter router, IntSupplier count, LongFunction<Optional<Census>> census) {
        static Open of(QueueGroups groups, GroupSettings settings, IntSupplier count) {
            return new Open(
                    groups.router(),
                    count,
                    tenantId -> settings.countsPerShard()
                            ? Optional.empty()
                            : Optional.of(new Census(groups.counts(tenantId), settings.maxSubscriptionsPerTenant())));
        }
    }

    RoutedShards(Future<Open> open) {
        this.open = open;
    }

    private <T> Future<T> whenOpen(Function<ShardRouter, Future<T>> call) {
        return open.succeeded()
                ? call.apply(open.result().router())
                : Future.failedFuture(new IllegalStateException("the shards of this node are not open yet"));
    }

    @Override
    public @Nullable String loadZstd() {
        try {
            Native.load();
            return null;
        } catch (LinkageError e) {
            return e.toString().lines().findFirst().orElse("") + "; allow writing and execution in its java.io.tmpdir";
        }
    }

    @Override
    public int count() {
        return open.succeeded() ? open.result().count().getAsInt() : 0;
    }

    @Override
    public Optional<Census> census(long tenantId) {
        return open.succeeded() ? open.result().census().apply(tenantId) : Optional.empty();
    }

    @Override
    public Future<Void> defineGroup(int shard, long tenantId, long groupId, DefineGroupCommand group) {
        return whenOpen(router -> router.define(shard, group.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Void> defineQueue(int shard, long tenantId, long groupId, DefineQueueCommand queue) {
        return whenOpen(router -> router.define(shard, queue.forGroup(tenantId, groupId)));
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
        return whenOpen(router -> router.define(shard, command))
                .recover(failure -> unknown(failure).mapEmpty());
    }

    @Override
    public Future<Void> purgeQueue(
            int shard, long tenantId, long groupId, long controlIndex, long queueId, boolean anew) {
        PurgeQueueCommand purge = new PurgeQueueCommand(controlIndex, queueId, anew);
        return whenOpen(router -> router.sendOnce(shard, purge.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Long> redrive(int shard, long tenantId, long groupId, RedriveCommand redrive) {
        return whenOpen(router -> router.redrive(shard, redrive.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Long> truncate(int shard, long tenantId, long groupId, TruncateCommand truncate) {
        return whenOpen(router -> router.redrive(shard, truncate.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Long> pick(int shard, long tenantId, long groupId, PickMessagesCommand pick) {
        return whenOpen(router -> router.redrive(shard, pick.forGroup(tenantId, groupId)));
    }

    @Override
    public Future<DeferralOutcome> decide(int shard, long tenantId, long groupId, DecideCommand decide) {
        return whenOpen(router -> router.redrive(shard, decide.forGroup(tenantId, groupId)))
                .map(DecideCommand::outcomeOf);
    }

    @Override
    public Future<MoveProgress> moveGroup(int shard, MoveOrder order) {
        return whenOpen(router -> router.move(shard, order));
    }

    @Override
    public Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId) {
        return whenOpen(router -> router.define(shard, new LeaveGroupCommand(moveId).forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId) {
        return whenOpen(router -> router.define(shard, new ForgetImportCommand(moveId).forGroup(tenantId, groupId)));
    }

    @Override
    public Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete) {
        ShardCommand command = new ChangeSubscriptionCommand(
                        queueId, delete ? Change.DELETE : Change.PURGE, subscription)
                .forGroup(tenantId, groupId);
        return whenOpen(router -> router.sendOnce(shard, command)).map(true).recover(RoutedShards::unknown);
    }

    @Override
    public Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused) {
        Change change = paused ? Change.PAUSE : Change.RESUME;
        ShardCommand command = new ChangeSubscriptionCommand(queueId, change, subscription).forGroup(tenantId, groupId);
        return whenOpen(router -> router.sendOnce(shard, command)).map(true).recover(RoutedShards::unknown);
    }

    @Override
    public Future<Optional<ShardEvent.Failed>> seek(int shard, long tenantId, long groupId, SeekCommand seek) {
        return tell(shard, seek.forGroup(tenantId, groupId));
    }

    @Override
    public Future<Optional<ShardEvent.Failed>> tell(int shard, ShardCommand command) {
        return whenOpen(router -> router.sendOnce(shard, command))
                .map(Optional.<ShardEvent.Failed>empty())
                .recover(failure -> refusal(command.type(), failure));
    }

    @Override
    public Future<RoutingGuard.Answer> changeRouting(int shard, ShardCommand command) {
        return whenOpen(router -> router.redrive(shard, command))
                .map(count -> RoutingGuard.Answer.applied(count != ShardRouter.UNCHANGED))
                .recover(failure -> refusal(command.type(), failure)
                        .map(Optional::orElseThrow)
                        .map(failed -> RoutingGuard.Answer.refused(failed.code(), failed.explanation())));
    }

    private static Future<Optional<ShardEvent.Failed>> refusal(CommandType type, Throwable failure) {
        ErrorCode code = failure instanceof ReplyException refused ? ErrorCode.find(refused.failureCode()) : null;
        return code == null || code == ErrorCode.UNAVAILABLE || code == ErrorCode.INTERNAL
                ? Future.failedFuture(failure)
                : Future.succeededFuture(
                        Optional.of(new ShardEvent.Failed(0, type, code, String.valueOf(failure.getMessage()))));
    }

    private static Future<Boolean> unknown(Throwable failure) {
        return failure instanceof ReplyException refused && refused.failureCode() == ErrorCode.NOT_FOUND.wire()
                ? Future.succeededFuture(false)
                : Future.failedFuture(failure);
    }

    @Override
    public <Q extends Record, A extends Record> Future<A> ask(int shard, ShardQuestion<Q, A> question, Q query) {
        return whenOpen(router -> router.ask(shard, question, query));
    }

    @Override
    public ForeignImage.Localized localize(ForeignImage image) {
        return GroupImages.localize(image);
    }
}
