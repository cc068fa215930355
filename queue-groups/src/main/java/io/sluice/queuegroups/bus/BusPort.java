package io.sluice.queuegroups.bus;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ReplyOutcome;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter.ShardPort;
import io.sluice.queuegroups.api.Sharing;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Connects one gateway loop to the shards. It batches the commands that the loop sends during its current work into one
 * bus message for each shard.
 *
 * <p><em>Confined to:</em> the loop's context.
 */
final class BusPort implements ShardPort {
    /** How long commands wait for a shard to say its format version for the first time. */
    private static final long VERSION_WAIT_MS = 1_000;

    private final Vertx vertx;
    private final Context context;
    private final Origin origin;
    private final long packedOrigin;
    private final IntFunction<String> addressOfShard;
    private final Consumer<List<ShardEvent>> events;
    private final DeliveryOptions options = BusCodecs.forCommands();
    private final DeliveryOptions reportOptions = BusCodecs.forReport();
    private final List<List<ShardCommand>> gathered = new ArrayList<>();
    private final IntSupplier shardCount;
    /** Format version in force in each shard, as far as it was heard of. */
    private final int[] versions;

    /** By shard: a command that needs its version, and all that were sent after it. */
    private final Map<Integer, List<ShardCommand>> waitingByShard = new HashMap<>();

    private final MessageConsumer<EventBatch> consumer;
    private final Sharing[] sharing;
    private final KeepAlives keepAlives;
    private final Contention contention;
    private final ReplyOutbox replies;
    private final long timerId;
    private Predicate<ShardEvent.Delivered> replyTaker = reply -> true;
    private boolean flushing;

    BusPort(
            Vertx vertx,
            Origin origin,
            BusRouter.Surroundings around,
            IntFunction<String> addressOfShard,
            Consumer<List<ShardEvent>> events) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.origin = origin;
        this.packedOrigin = origin.pack();
        this.addressOfShard = addressOfShard;
        this.events = events;
        this.replies = new ReplyOutbox(context);
        this.contention = around.contention();
        this.shardCount = around.shards();
        int shards = ShardNumbers.COUNT;
        this.sharing = new Sharing[shards];
        Arrays.fill(sharing, Sharing.UNKNOWN);
        this.versions = new int[shards];
        Arrays.setAll(versions, shard -> ShardNumbers.isMemoryShard(shard) ? FormatFeature.MEMORY_GROUPS.since() : 1);
        this.keepAlives = new KeepAlives(shards, around.keepAliveMs(), around.steadyMs());
        this.timerId = vertx.setPeriodic(around.keepAliveMs(), fired -> keepAlive());
        this.consumer = vertx.eventBus().consumer(origin.address(), this::received);
    }

    @Override
    public Origin origin() {
        return origin;
    }

    @Override
    public void ask(int shard, List<ConsumerAsk> asks) {
        vertx.eventBus().send(addressOfShard.apply(shard), new LoopReport(packedOrigin, asks), reportOptions);
    }

    @Override
    public void send(int shard, ShardCommand command) {
        List<ShardCommand> waiting = waitingByShard.isEmpty() ? null : waitingByShard.get(shard);
        if (waiting != null) {
            waiting.add(command);
        } else if (command.isSupportedIn(versions[shard]) || keepAlives.knowsLeader(shard)) {
            gather(shard, command);
        } else {
            waitingByShard.put(shard, new ArrayList<>(List.of(command)));
            ask(shard, List.of());
            context.runOnContext(now -> vertx.setTimer(VERSION_WAIT_MS, fired -> release(shard)));
        }
    }

    private void release(int shard) {
        List<ShardCommand> waiting = waitingByShard.remove(shard);
        if (waiting != null) {
            waiting.forEach(command -> gather(shard, command));
        }
    }

    private void gather(int shard, ShardCommand command) {
        if (!command.isSupportedIn(versions[shard])) {
            // The leader may be of a release that cannot even refuse it.
            context.runOnContext(now -> refuse(List.of(command), ShardCommand.TOO_NEW));
            return;
        }
        while (gathered.size() <= shard) {
            gathered.add(new ArrayList<>());
        }
        gathered.get(shard).add(command);
        contention.recordRequest(command.tenantId());
        if (!flushing) {
            flushing = true;
            context.runOnContext(done -> flush());
        }
    }

    @Override
    public boolean reply(long toOrigin, long tenantId, ShardEvent.Delivered reply, Consumer<ReplyOutcome> ended) {
        return replies.send(toOrigin, tenantId, reply, ended);
    }

    @Override
    public void onReply(Predicate<ShardEvent.Delivered> taker) {
        replyTaker = taker;
    }

    void close() {
        vertx.cancelTimer(timerId);
        consumer.unregister();
    }

    private void flush() {
        flushing = false;
        for (int shard = 0; shard < gathered.size(); shard++) {
            List<ShardCommand> commands = gathered.get(shard);
            if (!commands.isEmpty()) {
                gathered.set(shard, new ArrayList<>());
                sendBatch(shard, new CommandBatch(packedOrigin, commands));
            }
        }
    }

    private void sendBatch(int shard, CommandBatch batch) {
        vertx.eventBus()
                .<CommandBatch>sender(addressOfShard.apply(shard), options)
                .write(batch)
                .onFailure(failure -> context.runOnContext(
                        now -> refuse(batch.commands(), "the queue group's shard has no leader now; retry")));
    }

    /** They did not get to the shard's leader, so nothing was logged. */
    private void refuse(List<ShardCommand> commands, String why) {
        events.accept(commands.stream()
                .<ShardEvent>map(
                        command -> new ShardEvent.Failed(command.sender(), command.type(), ErrorCode.UNAVAILABLE, why))
                .toList());
    }

    private void received(Message<EventBatch> message) {
        EventBatch batch = message.body();
        if (batch.origin() == packedOrigin && ReplyOutbox.hasReplies(batch)) {
            message.reply(ReplyOutbox.receipt(batch, replyTaker));
            return;
        }
        if (message.replyAddress() != null) {
            // The shard waits for this before it sends further bodies.
            message.reply(null);
        }
        if (batch.origin() != packedOrigin) {
            return;
        }
        if (ShardNumbers.isMemoryShard(batch.shard()) && keepAlives.replacesLeader(batch.shard(), batch.term())) {
            events.accept(List.of(new ShardEvent.MemoryLost(batch.shard())));
        }
        KeepAlives.News news = keepAlives.heard(batch.shard(), batch.term());
        if (news == KeepAlives.News.OUTDATED) {
            return;
        }
        versions[batch.shard()] = Math.max(versions[batch.shard()], batch.version());
        if (batch.term() != 0) {
            release(batch.shard());
        }
        if (news == KeepAlives.News.CONTACT_REGAINED) {
            // First: the events may be as old as the silence.
            events.accept(List.of(new ShardEvent.ContactRegained(batch.shard())));
        }
        events.accept(batch.events());
        if (batch.term() != 0 && !batch.sharing().equals(sharing[batch.shard()])) {
            sharing[batch.shard()] = batch.sharing();
            events.accept(List.of(new ShardEvent.SharingChanged(batch.shard(), batch.sharing())));
        }
        if (news == KeepAlives.News.LEADER_CHANGED) {
            events.accept(List.of(new ShardEvent.LeaderChanged(batch.shard())));
        }
    }

    private void keepAlive() {
        for (int shard = 0; shard < shardCount.getAsInt(); shard++) {
            ask(shard, List.of());
        }
    }
}
