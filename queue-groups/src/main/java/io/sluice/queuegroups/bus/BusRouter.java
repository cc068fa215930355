package io.sluice.queuegroups.bus;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.UsagePage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Reaches the shards over the event bus at the address of the node that leads them now. Safe for any thread. */
public final class BusRouter implements ShardRouter {
    private static final long REQUEST_TIMEOUT_MS = 3_000;
    private static final long RETRY_PAUSE_MS = 100;
    private static final long WATCH_LEADER_MS = 200;
    private static final long RETRY_FOR_MS = 10_000;

    private final Vertx vertx;
    private final NodeIdentity node;
    private final Surroundings around;
    private final IntFunction<String> addressOfShard;
    private final DeliveryOptions askOptions = BusCodecs.forAsk().setSendTimeout(REQUEST_TIMEOUT_MS);
    private final Queue<BusPort> ports = new ConcurrentLinkedQueue<>();

    /**
     * What the ports of a router are told.
     *
     * @param shards of the cluster, as far as this node knows them now
     * @param keepAliveMs pause between two reports of each gateway loop
     * @param steadyMs a clock that never jumps
     */
    public record Surroundings(IntSupplier shards, long keepAliveMs, LongSupplier steadyMs, Contention contention) {}

    /** @param addressOfShard the event-bus address of the shard's leader as known now */
    public BusRouter(Vertx vertx, NodeIdentity node, Surroundings around, IntFunction<String> addressOfShard) {
        this.vertx = vertx;
        this.node = node;
        this.around = around;
        this.addressOfShard = addressOfShard;
    }

    /** The address at which a node's replica of a shard takes commands. */
    public static String shardAddress(int shard, String nodeId) {
        return "shard." + shard + "@" + nodeId;
    }

    @Override
    public ShardPort open(int loop, Consumer<List<ShardEvent>> events) {
        BusPort port = new BusPort(vertx, new Origin(node.number(), node.boot(), loop), around, addressOfShard, events);
        ports.add(port);
        return port;
    }

    @Override
    public Contention contention() {
        return around.contention();
    }

    @Override
    public Future<Void> define(int shard, ShardCommand command) {
        return this.<Object>ask(shard, new ShardAsk.Define(command), nowMs() + RETRY_FOR_MS)
                .mapEmpty();
    }

    @Override
    public Future<Long> redrive(int shard, ShardCommand command) {
        return ask(shard, new ShardAsk.Define(command), nowMs());
    }

    @Override
    public Future<Void> tell(int shard, ShardCommand command) {
        return this.<Object>ask(shard, new ShardAsk.Define(command), nowMs()).mapEmpty();
    }

    @Override
    public Future<MoveProgress> move(int shard, MoveOrder order) {
        return ask(shard, new ShardAsk.Move(order), nowMs() + RETRY_FOR_MS);
    }

    @Override
    public Future<MoveStatus> moveStatus(int shard, long groupId, long moveId) {
        return ask(shard, new ShardAsk.MoveState(groupId, moveId), nowMs());
    }

    @Override
    public Future<QueueReports> stats(int shard, List<QueueId> queues) {
        return ask(shard, new ShardAsk.Stats(queues), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<StreamPage> read(int shard, StreamRead read) {
        return request(shard, new ShardAsk.OfStreams(read));
    }

    @Override
    public Future<PeekedMessages> peek(int shard, Peek peek) {
        return ask(shard, new ShardAsk.Look(peek), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<SubscriptionList> subscriptions(int shard, long groupId, long queueId, String after, int most) {
        return ask(shard, new ShardAsk.Subscriptions(groupId, queueId, after, most), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<UsagePage> usage(int shard, UsagePage.Query query) {
        return ask(
                shard,
                new ShardAsk.Used(query),
                nowMs() + (ShardNumbers.isMemoryShard(shard) ? 0 : REQUEST_TIMEOUT_MS));
    }

    @Override
    public Future<ConsumerGroupPage> consumerGroups(int shard, ConsumerGroupPage.Query query) {
        return ask(
                shard,
                new ShardAsk.OfConsumerGroups(query),
                nowMs() + (ShardNumbers.isMemoryShard(shard) ? 0 : REQUEST_TIMEOUT_MS));
    }

    @Override
    public Future<ExpiryPage> expiry(int shard, ExpiryPage.Query query) {
        return ask(
                shard,
                new ShardAsk.Overdue(query),
                nowMs() + (ShardNumbers.isMemoryShard(shard) ? 0 : REQUEST_TIMEOUT_MS));
    }

    @Override
    public Future<OutboxLoads> outboxes(int shard, OutboxLoads.Query query) {
        return ask(shard, new ShardAsk.OfOutboxes(query), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<QueueSurvey> survey(int shard, QueueSurvey.Query query) {
        return ask(shard, new ShardAsk.Surveying(query), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<LocalsPage> locals(int shard, LocalsPage.Query query) {
        return ask(shard, new ShardAsk.Locals(query), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<RoutingPage> policies(int shard, PolicyQuery query) {
        return ask(shard, new ShardAsk.OfPolicies(query), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<RouteProbe.Result> route(int shard, RouteProbe probe) {
        return ask(shard, new ShardAsk.OfRoute(probe), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<RoutingPage> routing(int shard, RoutingPage.Wanted wanted) {
        return ask(shard, new ShardAsk.Routings(wanted), nowMs() + REQUEST_TIMEOUT_MS);
    }

    @Override
    public Future<ExportPart> export(int shard, ExportAsk step) {
        return ask(shard, new ShardAsk.Exporting(step), nowMs() + RETRY_FOR_MS);
    }

    private long nowMs() {
        return around.steadyMs().getAsLong();
    }

    public void close() {
        ports.forEach(BusPort::close);
    }

    private <T> Future<T> ask(int shard, ShardAsk ask, long deadlineMs) {
        return this.<T>request(shard, ask).recover(failure -> again(shard, ask, deadlineMs, failure));
    }

    /** Does not wait for the answer of a node that no longer leads: it may be dead. */
    private <T> Future<T> request(int shard, ShardAsk ask) {
        String address = addressOfShard.apply(shard);
        Promise<T> answer = Promise.promise();
        long watch = vertx.setPeriodic(WATCH_LEADER_MS, fired -> {
            if (!address.equals(addressOfShard.apply(shard))) {
                answer.tryFail(new ReplyException(ReplyFailure.TIMEOUT, "shard " + shard + " lost its leader"));
            }
        });
        vertx.eventBus()
                .<T>request(address, ask, askOptions)
                .onComplete(reply -> answer.tryComplete(reply.body()), answer::tryFail);
        return answer.future().andThen(done -> vertx.cancelTimer(watch));
    }

    /** Definitions are idempotent (they carry the control index), so one whose outcome is unknown is sent again. */
    private <T> Future<T> again(int shard, ShardAsk ask, long deadlineMs, Throwable failure) {
        boolean refused = failure instanceof ReplyException reply
                && reply.failureType() == ReplyFailure.RECIPIENT_FAILURE
                && reply.failureCode() != ErrorCode.UNAVAILABLE.wire();
        if (refused || nowMs() >= deadlineMs) {
            return Future.failedFuture(failure);
        }
        return vertx.timer(RETRY_PAUSE_MS, TimeUnit.MILLISECONDS).compose(elapsed -> ask(shard, ask, deadlineMs));
    }
}
