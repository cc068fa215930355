package io.sluice.gateway.testkit;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.DeliveryCounter;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.ReplyOutcome;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.TenantWorkers;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shards as a small queue in memory: it takes commands in their real form and answers as the machine would, in the
 * order of arrival.
 *
 * <p>Faults on request: commands of a type can be lost ({@link #lose}) and all answers held back ({@link #hold}). Safe
 * for any thread.
 */
public final class FakeShards implements ShardRouter {
    /** Messages that the gateway has counted itself. */
    public long deliveredByOffset;

    /** Stands for the threads off the event loop. */
    public Executor worker = Runnable::run;

    /** What the commands of {@link #lose} are told. */
    public volatile String whyLost = "no leader";

    /** Responds to each {@link ShardQuestion}. */
    public Function<Record, Future<Record>> responder = query -> Future.failedFuture("no response to " + query);

    @Nullable
    InlineReads reads;

    private final Supplier<Executor> contexts;
    private final Map<Long, LoopPort> ports = new HashMap<>();
    private final Map<CommandType, ShardCommand> latest = new HashMap<>();
    private final FakeMachine machine = new FakeMachine();
    private final @Nullable InlineMachine real;
    private final FakePulls pulls = new FakePulls(machine);
    private final Map<CommandType, Integer> toLose = new EnumMap<>(CommandType.class);
    private final Map<CommandType, Integer> toDrop = new EnumMap<>(CommandType.class);
    private final Map<Class<? extends ShardEvent>, Integer> eventsToDrop = new HashMap<>();
    private int asksToDrop;
    private int asks;
    private final Map<CommandType, Integer> seen = new EnumMap<>(CommandType.class);
    private final Set<Long> awayGroups = new HashSet<>();
    private Contention contention = new Contention(System::nanoTime);
    private boolean holding;
    private @Nullable CommandType overLimit;

    /** @param contexts answers the executor of the loop that calls */
    public FakeShards(Supplier<Executor> contexts) {
        this(contexts, null);
    }

    /** @param real applies the commands in place of the small queue, which stays empty */
    FakeShards(Supplier<Executor> contexts, @Nullable InlineMachine real) {
        this.contexts = contexts;
        this.real = real;
    }

    @Override
    public int gatewayLostMs() {
        return 10_000;
    }

    @Override
    public DeliveryCounter deliveries() {
        return (tenantId, count, bytes) -> deliveredByOffset += count;
    }

    @Override
    public TenantWorkers workers() {
        return (tenantId, step) -> worker.execute(() -> {
            while (step.getAsBoolean()) {}
        });
    }

    @Override
    public Contention contention() {
        return contention;
    }

    /** Lets the usage of tenants fade by this clock. Call it before a loop is created. */
    public FakeShards withClock(LongSupplier nowNs) {
        contention = new Contention(nowNs);
        return this;
    }

    /** The next {@code count} commands of a type are lost: answered UNAVAILABLE and not applied. */
    public synchronized void lose(CommandType type, int count) {
        toLose.put(type, count);
    }

    /** Loses the next {@code count} commands of a type without an error. */
    public synchronized void drop(CommandType type, int count) {
        toDrop.put(type, count);
    }

    /** The next {@code count} events of a kind are lost on their way to the gateway. */
    public synchronized void drop(Class<? extends ShardEvent> kind, int count) {
        eventsToDrop.put(kind, count);
    }

    /** The next {@code count} questions are lost. */
    public synchronized void dropAsks(int count) {
        asksToDrop = count;
    }

    /** Questions that were asked. */
    public synchronized int asks() {
        return asks;
    }

    /** What the leader does about every half second for consumers that do not move. */
    public synchronized void tellStates() {
        machine.tellStates(this::emit);
    }

    /** Consumers lose what they have above a tag, and are not told. */
    public synchronized void takeBack(long aboveTag) {
        machine.takeBack(aboveTag);
    }

    /** The shard takes every gateway for lost. */
    public synchronized void loseGateways() {
        machine.loseGateways();
    }

    /** The shard closes every consumer, as when its queue is deleted. */
    public synchronized void closeConsumers(ErrorCode code) {
        machine.closeConsumers(code, this::emit);
    }

    /** Tells every loop something about the shard itself. */
    public synchronized void announce(ShardEvent event) {
        ports.values().forEach(port -> port.executor.execute(() -> port.events.accept(List.of(event))));
    }

    /** An event without a command, such as a late or repeated one. */
    public synchronized void tell(long origin, ShardEvent event) {
        emit(origin, event);
    }

    private static <K> boolean takes(Map<K, Integer> losses, K key) {
        int left = losses.getOrDefault(key, 0);
        losses.put(key, Math.max(0, left - 1));
        return left > 0;
    }

    /** While a group is away, its commands are lost without an error. */
    public synchronized void away(long groupId, boolean away) {
        if (away) {
            awayGroups.add(groupId);
        } else {
            awayGroups.remove(groupId);
            announce(new ShardEvent.LeaderChanged(0));
        }
    }

    /** Commands of this type find no room in the heap account from now on. */
    public synchronized void flagOverLimit(CommandType type) {
        overLimit = type;
    }

    /** Holds back every answer until {@link #release}. */
    public synchronized void hold() {
        holding = true;
    }

    public synchronized void release() {
        holding = false;
        ports.values().forEach(LoopPort::schedule);
    }

    /** Commands of a type that arrived. */
    public synchronized int count(CommandType type) {
        return seen.getOrDefault(type, 0);
    }

    /** Messages that pull receives have. */
    public synchronized int leased() {
        return pulls.leased();
    }

    /** The wait of all pull receives is over. */
    public synchronized void endWaits() {
        pulls.endWaits(this::emit);
    }

    /** Messages waiting in a queue, checked-out ones excluded. */
    public synchronized int ready(long queueId) {
        return machine.ready(queueId);
    }

    public synchronized int consumers() {
        return machine.consumerCount();
    }

    /** Up to which tag a message was suspected last, of having ended its consumer. */
    public synchronized long suspectTag() {
        return machine.suspectTag;
    }

    /** Consumers whose connection was lost. */
    public synchronized int detached() {
        return machine.detachedCount();
    }

    public synchronized int producers() {
        return machine.openProducerCount();
    }

    /** Highest sequence with an outcome. */
    public synchronized long lastSequence(long groupId, String producer) {
        return machine.lastSequence(groupId, producer);
    }

    @Override
    public synchronized ShardPort open(int loop, Consumer<List<ShardEvent>> events) {
        Origin origin = new Origin(1, 1, loop);
        LoopPort port = new LoopPort(origin, contexts.get(), events);
        ports.put(origin.pack(), port);
        return port;
    }

    /** The latest command of a type. */
    public synchronized ShardCommand last(CommandType type) {
        return Objects.requireNonNull(latest.get(type));
    }

    /** A command arrives, perhaps once more. */
    public synchronized void submit(ShardCommand command) {
        latest.put(command.type(), command);
        seen.merge(command.type(), 1, Integer::sum);
        if (awayGroups.contains(command.groupId()) || takes(toDrop, command.type())) {
            return;
        }
        int losses = toLose.getOrDefault(command.type(), 0);
        if (losses > 0) {
            toLose.put(command.type(), losses - 1);
            emit(
                    command.origin(),
                    new ShardEvent.Failed(command.sender(), command.type(), ErrorCode.UNAVAILABLE, whyLost));
        } else if (real != null) {
            real.apply(command.type() == overLimit ? command.overLimit() : command, this::emit);
        } else {
            if (!pulls.apply(command, this::emit)) {
                machine.apply(command, this::emit);
            }
            pulls.serve(this::emit);
        }
    }

    private void emit(long origin, ShardEvent event) {
        LoopPort port = ports.get(origin);
        if (port == null || takes(eventsToDrop, event.getClass())) {
            return;
        }
        port.waiting.add(event);
        if (!holding) {
            port.schedule();
        }
    }

    @Override
    public Future<Void> define(int shard, ShardCommand command) {
        return Future.succeededFuture();
    }

    @Override
    public Future<Void> sendOnce(int shard, ShardCommand command) {
        if (real != null) {
            real.define(command);
        }
        return define(shard, command);
    }

    @Override
    public Future<MoveProgress> move(int shard, MoveOrder order) {
        return Future.failedFuture("there is one shard");
    }

    @Override
    public <Q extends Record, A extends Record> Future<A> ask(int shard, ShardQuestion<Q, A> question, Q query) {
        return responder.apply(query).map(question.answer()::cast);
    }

    @Override
    public Future<Long> redrive(int shard, ShardCommand command) {
        return Future.succeededFuture(0L);
    }

    @Override
    public Future<SubscriptionList> subscriptions(int shard, long groupId, long queueId, String after, int max) {
        return awayGroups.contains(groupId)
                ? Future.failedFuture("no leader")
                : Future.succeededFuture(new SubscriptionList(
                        real == null ? List.of() : real.subscriptions(groupId, queueId, after, max)));
    }

    @Override
    public Future<StreamPage> read(int shard, StreamRead read) {
        return reads == null ? Future.failedFuture("these shards have no streams") : reads.answer(shard, read);
    }

    @Override
    public Future<PeekedMessages> peek(int shard, Peek peek) {
        return reads == null ? Future.succeededFuture(new PeekedMessages(List.of(), 0)) : reads.peek(peek);
    }

    private final class LoopPort implements ShardPort {
        private final Origin origin;
        private final Executor executor;
        private final Consumer<List<ShardEvent>> events;

        private final List<ShardEvent> waiting = new ArrayList<>();
        private boolean scheduled;

        LoopPort(Origin origin, Executor executor, Consumer<List<ShardEvent>> events) {
            this.origin = origin;
            this.executor = executor;
            this.events = events;
        }

        /** Events that gather reach the loop in one batch. */
        private void schedule() {
            if (!scheduled && !waiting.isEmpty()) {
                scheduled = true;
                executor.execute(() -> events.accept(take()));
            }
        }

        private List<ShardEvent> take() {
            synchronized (FakeShards.this) {
                scheduled = false;
                List<ShardEvent> batch = List.copyOf(waiting);
                waiting.clear();
                return batch;
            }
        }

        @Override
        public boolean reply(long toOrigin, long tenantId, ShardEvent.Delivered reply, Consumer<ReplyOutcome> ended) {
            throw new UnsupportedOperationException("these shards carry nothing between loops");
        }

        @Override
        public void ask(int shard, List<ConsumerAsk> questions) {
            synchronized (FakeShards.this) {
                asks++;
                if (asksToDrop > 0) {
                    asksToDrop--;
                } else if (real != null) {
                    questions.forEach(question -> real.answer(origin.pack(), question, FakeShards.this::emit));
                } else {
                    questions.forEach(question -> machine.answer(origin.pack(), question, FakeShards.this::emit));
                }
            }
        }

        @Override
        public Origin origin() {
            return origin;
        }

        @Override
        public void send(int shard, ShardCommand command) {
            submit(command);
        }
    }
}
