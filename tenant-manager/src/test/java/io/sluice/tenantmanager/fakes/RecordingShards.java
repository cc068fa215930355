package io.sluice.tenantmanager.fakes;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RedriveState;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.ScheduleSection;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.ExchangeRates;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.PlacedFloors;
import io.sluice.queuegroups.api.PolicyPage;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.tenantmanager.api.RoutingGuard;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Data shards that write down what they are told; they can be made to refuse. */
public final class RecordingShards implements DataShards {
    /** Each check of a definition asks for a census. */
    public final List<String> censusThreads = new CopyOnWriteArrayList<>();

    private static final DeadLetter DEAD_LETTER = new DeadLetter("paid", "", DeadLetterReason.DISCARDED, 2, 1, 2_000);

    public volatile long queueBytes = 400;

    public volatile long subscriptionRuns;

    /** Replaces the responses to the steps of exports. */
    public volatile Function<ExportAsk, Future<?>> exports = ask -> Future.failedFuture("no exports");

    /** One call. */
    public record Call(
            String what,
            int shard,
            long tenantId,
            long groupId,
            long controlIndex,
            long queueId,
            String name,
            QueueOptions options,
            long deadLetterQueueId) {}

    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private volatile boolean askedOnEventLoop;

    /** What each home group tells its further partitions. */
    public volatile Map<Long, RoutingChange> homePolicies = Map.of();

    /** What a survey of a subscription says; 0 as for a partition that has moved away. */
    public volatile long nextSubscriptionId = 9;

    /** By the id of the queue. */
    public volatile Map<Long, DurablePage> durables = Map.of();

    public volatile Supplier<Future<NeededFloors>> neededFloors =
            () -> Future.succeededFuture(new NeededFloors(0, List.of(), ""));

    public final List<ShardCommand> told = new CopyOnWriteArrayList<>();

    /** The policies that came with definitions. */
    public final BlockingQueue<PolicySpec> inherited = new LinkedBlockingQueue<>();

    private final List<Promise<Void>> held = new ArrayList<>();
    private int heldCount;
    private volatile boolean failing;
    private volatile RedriveState redriveState = RedriveState.ENDED;
    private volatile int failingShard = -1;

    public volatile TransactionPage transactions = TransactionPage.EMPTY;
    public volatile ConsumerGroupPage consumerGroups = ConsumerGroupPage.EMPTY;

    /** Further figures of every queue. */
    public final SortedMap<String, Long> figures = new ConcurrentSkipListMap<>();

    /** Replaces the statistics of single queues, by their ids. */
    public final Map<Long, Report> reports = new ConcurrentHashMap<>();

    private volatile Supplier<Future<MoveProgress>> moves =
            () -> Future.succeededFuture(new MoveProgress(MoveProgress.State.ADOPTED, ""));
    private volatile Message stored = Message.of("four").withKey("k").withHeader("colour", "blue");

    public List<Call> calls() {
        return List.copyOf(calls);
    }

    public List<Call> calls(String what) {
        return calls.stream().filter(call -> call.what().equals(what)).toList();
    }

    /** What queues say of their last redrive. */
    public void redrive(RedriveState state) {
        redriveState = state;
    }

    public void failing(boolean value) {
        failing = value;
    }

    /** From now on queues are confirmed only when so many wait for it. */
    public synchronized void confirmTogether(int queues) {
        heldCount = queues;
    }

    private synchronized Future<Void> confirm(Future<Void> defined) {
        if (heldCount == 0 || defined.failed()) {
            return defined;
        }
        Promise<Void> promise = Promise.promise();
        held.add(promise);
        if (held.size() == heldCount) {
            held.forEach(Promise::complete);
            held.clear();
        }
        return promise.future();
    }

    /** One shard has no leader. */
    public void failing(int shard) {
        failingShard = shard;
    }

    private Future<Void> call(Call call) {
        if (failing || call.shard() == failingShard) {
            return Future.failedFuture("shard " + call.shard() + " has no leader");
        }
        calls.add(call);
        return Future.succeededFuture();
    }

    /** Whether the body of a tenant or group, which is spread over the shards, was ever read on an event loop. */
    public boolean askedOnEventLoop() {
        return askedOnEventLoop;
    }

    /** Why this node cannot load zstd; null if it can. */
    public volatile @Nullable String zstdProblem;

    @Override
    public @Nullable String loadZstd() {
        return zstdProblem;
    }

    @Override
    public int count() {
        askedOnEventLoop |= Context.isOnEventLoopThread();
        return 4;
    }

    @Override
    public Future<Void> defineGroup(int shard, long tenantId, long groupId, DefineGroupCommand group) {
        return call(new Call(
                "defineGroup",
                shard,
                tenantId,
                groupId,
                group.controlIndex(),
                0,
                group.group(),
                QueueOptions.DEFAULT,
                0));
    }

    @Override
    public Future<Void> defineQueue(int shard, long tenantId, long groupId, DefineQueueCommand queue) {
        if (queue.inherited() != null && queue.inherited().policy() != null) {
            inherited.add(queue.inherited().policy());
        }
        return confirm(call(new Call(
                "defineQueue",
                shard,
                tenantId,
                groupId,
                queue.controlIndex(),
                queue.queueId(),
                queue.name(),
                queue.options(),
                queue.deadLetterQueueId())));
    }

    @Override
    public Future<Void> deleteQueue(int shard, long tenantId, long groupId, long controlIndex, long queueId) {
        return call(
                new Call("deleteQueue", shard, tenantId, groupId, controlIndex, queueId, "", QueueOptions.DEFAULT, 0));
    }

    @Override
    public Future<Void> deleteGroup(int shard, long tenantId, long groupId, long controlIndex) {
        return call(new Call("deleteGroup", shard, tenantId, groupId, controlIndex, 0, "", QueueOptions.DEFAULT, 0));
    }

    @Override
    public Future<Void> purgeQueue(
            int shard, long tenantId, long groupId, long controlIndex, long queueId, boolean anew) {
        return call(
                new Call("purgeQueue", shard, tenantId, groupId, controlIndex, queueId, "", QueueOptions.DEFAULT, 0));
    }

    /** What shards say when they are asked to move a group away. */
    public void answerMoves(Supplier<Future<MoveProgress>> answers) {
        moves = answers;
    }

    @Override
    public Future<MoveProgress> moveGroup(int shard, MoveOrder order) {
        String to = String.valueOf(order.toShard());
        return call(new Call(
                        "moveGroup",
                        shard,
                        order.tenantId(),
                        order.groupId(),
                        order.moveId(),
                        0,
                        to,
                        QueueOptions.DEFAULT,
                        0))
                .compose(called -> moves.get());
    }

    @Override
    public Future<Void> leaveGroup(int shard, long tenantId, long groupId, long moveId) {
        return call(new Call("leaveGroup", shard, tenantId, groupId, moveId, 0, "", QueueOptions.DEFAULT, 0));
    }

    @Override
    public Future<Void> forgetImport(int shard, long tenantId, long groupId, long moveId) {
        return call(new Call("forgetImport", shard, tenantId, groupId, moveId, 0, "", QueueOptions.DEFAULT, 0));
    }

    @Override
    public Future<Map<Long, Report>> stats(int shard, List<QueueId> queues) {
        if (failing || shard == failingShard) {
            return Future.failedFuture("shard has no leader");
        }
        QueueDetails details = new QueueDetails(
                new QueueStats(20, 14, 3, 1, 2, 1, queueBytes, 50, 1, 6, new QueueCounters(5, 0, 0, 0, 0, 7, 0)),
                List.of(new QueueDetails.Lane(7, 50, 2, 1)),
                new RedriveStatus("paid", 100, 1_000, 2, 5, redriveState),
                figures);
        Report same = new Report(details, 1.5, 2.5, false);
        return Future.succeededFuture(queues.stream()
                .collect(Collectors.toMap(QueueId::queueId, queue -> reports.getOrDefault(queue.queueId(), same))));
    }

    @Override
    public Future<Long> redrive(int shard, long tenantId, long groupId, RedriveCommand redrive) {
        calls.add(new Call(
                "redrive",
                shard,
                tenantId,
                groupId,
                redrive.max(),
                redrive.queueId(),
                "",
                QueueOptions.DEFAULT,
                redrive.toQueueId()));
        return Future.succeededFuture(5L);
    }

    @Override
    public Future<Long> truncate(int shard, long tenantId, long groupId, TruncateCommand truncate) {
        return Future.succeededFuture(truncate.offset());
    }

    @Override
    public Future<Long> pick(int shard, long tenantId, long groupId, PickMessagesCommand pick) {
        String what = (pick.discard() ? "discard " : "send back ") + pick.positions();
        calls.add(new Call(
                what, shard, tenantId, groupId, 0, pick.queueId(), "", QueueOptions.DEFAULT, pick.toQueueId()));
        return Future.succeededFuture((long) pick.positions().size());
    }

    @Override
    public Future<DeferralOutcome> decide(int shard, long tenantId, long groupId, DecideCommand decide) {
        DeferralOutcome outcome = decide.decision().outcome();
        return shard == failingShard ? Future.failedFuture("shard has no leader") : Future.succeededFuture(outcome);
    }

    private static SchedulePage schedules() {
        ByteBuffer message = new ScheduleSection(new Repetition(0, "@hourly", "UTC", 0))
                .attachTo(MessageWriter.toBuffer(Message.of("tick")), Deferral.afterDelay("a", 0));
        var item = new SchedulePage.Item(1, false, 2, 3, 4, 5, message.remaining(), message);
        return new SchedulePage(List.of(item), DeferredPage.Cursor.START);
    }

    /** One message with the body {@code four}. */
    private static DeferredPage deferred(DeferredPage.Query query) {
        Deferral deferral = query.part() == DeferredPage.Part.PREPARED
                ? Deferral.prepared("a", "shop", 1).inPartition(0)
                : Deferral.afterDelay("a", 1);
        ByteBuffer plain =
                ByteBuffer.allocate(10).putInt(6).putShort((short) 0).put("four".getBytes(StandardCharsets.UTF_8));
        var item = new DeferredPage.Item(query.queueId(), "q", 1, 2, 0, false, 30, deferral.attachTo(plain.flip()));
        return new DeferredPage(List.of(item), new DeferredPage.Cursor(2, 1));
    }

    @Override
    public Future<List<SubscriptionStats>> subscriptions(int shard, long groupId, long queueId, String after, int max) {
        List<SubscriptionStats> all = List.of(
                new SubscriptionStats("audit", "#", true, false, 0, 9, 900, 80, 0, 4),
                new SubscriptionStats("billing", "orders.#", true, false, 2, 1, 100, 70, 3, 0));
        return Future.succeededFuture(all.stream()
                .filter(subscription -> subscription.name().compareTo(after) > 0)
                .limit(max)
                .toList());
    }

    @Override
    public Future<Boolean> dropSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean delete) {
        String what = delete ? "deleteSubscription" : "purgeSubscription";
        return call(new Call(what, shard, tenantId, groupId, 0, queueId, subscription, QueueOptions.DEFAULT, 0))
                .map(subscription.equals("billing"));
    }

    @Override
    public Future<Boolean> pauseSubscription(
            int shard, long tenantId, long groupId, long queueId, String subscription, boolean paused) {
        String what = paused ? "pauseSubscription" : "resumeSubscription";
        return call(new Call(what, shard, tenantId, groupId, 0, queueId, subscription, QueueOptions.DEFAULT, 0))
                .map(subscription.equals("billing"));
    }

    /** What there is to look at in each queue from now on. */
    public void store(Message message) {
        stored = message;
    }

    @Override
    public <Q extends Record, A extends Record> Future<A> ask(int shard, ShardQuestion<Q, A> question, Q query) {
        Future<?> response = query instanceof ExportAsk export ? exports.apply(export) : answer(shard, query);
        return response.map(question.answer()::cast);
    }

    private Future<?> answer(int shard, Record query) {
        if (query instanceof Peek peek) {
            return peek(peek);
        } else if (query instanceof DeferredPage.Query asked) {
            return unless(shard == failingShard, deferred(asked));
        } else if (query instanceof SchedulePage.Query) {
            return unless(shard == failingShard, schedules());
        } else if (query instanceof UsagePage.Query usage) {
            return Future.succeededFuture(UsagePage.empty(usage));
        } else if (query instanceof ConsumerGroupPage.Query || query instanceof TransactionPage.Query) {
            return unless(shard == failingShard, ofKafka(query));
        } else if (query instanceof ExpiryPage.Query) {
            return Future.succeededFuture(ExpiryPage.EMPTY);
        } else if (query instanceof OutboxLoads.Query) {
            return unless(failing, OutboxLoads.EMPTY);
        } else if (query instanceof QueueSurvey.Query) {
            return unless(failing, QueueSurvey.EMPTY);
        } else if (query instanceof UsePage.Query) {
            return unless(failing, UsePage.EMPTY);
        } else if (query instanceof NeededFloors.Query) {
            return neededFloors.get();
        } else if (query instanceof PlacedFloors.Query) {
            return Future.succeededFuture(new PlacedFloors(List.of()));
        } else if (query instanceof LocalsPage.Query) {
            return Future.succeededFuture(LocalsPage.EMPTY);
        } else if (query instanceof PolicyPage.Query) {
            Map<Long, RoutingChange> all = homePolicies;
            return Future.succeededFuture(new PolicyPage(true, all.size(), 0, RoutingPage.of(all)));
        } else if (query instanceof SubscriptionSurvey.Query asked) {
            return Future.succeededFuture(survey(asked));
        } else if (query instanceof MatchSurvey.Query asked) {
            return Future.succeededFuture(survey(asked));
        } else if (query instanceof DurablePage.Query asked) {
            return Future.succeededFuture(
                    durables.getOrDefault(asked.queueId(), new DurablePage(true, false, List.of(), "")));
        }
        return fixedAnswer(shard, query);
    }

    private Future<?> fixedAnswer(int shard, Record query) {
        if (query instanceof PolicyQuery) {
            return Future.succeededFuture(RoutingPage.of(Map.of(
                    0L,
                    new RoutingChange.PutPolicy(PolicySpec.of("short", "^p", "all", 0, Map.of("message-ttl", 5))))));
        } else if (query instanceof QueuePast.Query) {
            return Future.succeededFuture(new QueuePast(List.of(new QueuePast.Point(60_000, 60_000, 1, 2, 3, 4, 5))));
        } else if (query instanceof ExchangeRates.Query) {
            return Future.succeededFuture(new ExchangeRates(List.of(new ExchangeRates.Row("events", 5_000, 3, 2, 1))));
        } else if (query instanceof RoutingPage.OfQueue asked) {
            return answer(shard, new RoutingPage.Wanted(asked.groupId(), true, asked.afterId(), asked.most()));
        } else if (query instanceof StreamRead search) {
            return unless(
                    shard == failingShard,
                    new StreamPage(search.cursors().stream().map(this::searched).toList()));
        } else if (query instanceof RouteProbe) {
            return Future.succeededFuture(new RouteProbe.Result(List.of(), List.of(), "", 0));
        } else if (query instanceof RoutingPage.Wanted wanted) {
            return Future.succeededFuture(RoutingPage.of(Map.of(
                    1L,
                    wanted.ofBindings()
                            ? new RoutingChange.Bind(BindingSpec.of("events", "paid", "#"))
                            : new RoutingChange.DeclareExchange(ExchangeSpec.of("events", ExchangeType.TOPIC)))));
        }
        throw new UnsupportedOperationException("these shards have no answer to " + query);
    }

    /** The time of each message is its offset, and one step of a search reads at most 25 messages. */
    private StreamPage.Part searched(StreamRead.Cursor cursor) {
        long first = figures.getOrDefault("firstOffset", 1L);
        long end = figures.getOrDefault("nextOffset", 1L);
        StreamPage.Part part = StreamPage.Part.at(first, end, end, StreamPage.Unread.NONE);
        long reached = Math.clamp(cursor.offset() + 25, first, end);
        if (cursor.timeMs() == StreamRead.NO_TIME) {
            return part;
        }
        return cursor.timeMs() < reached
                ? part.searched(cursor.timeMs(), cursor.timeMs())
                : part.searched(reached, StreamRead.NO_TIME);
    }

    private static Future<Record> unless(boolean away, Record answer) {
        return away ? Future.failedFuture("shard has no leader") : Future.succeededFuture(answer);
    }

    private Future<PeekedMessages> peek(Peek peek) {
        ByteBuf content = Unpooled.buffer();
        MessageWriter.write(stored, content);
        ByteBuffer shown = peek.content() ? content.nioBuffer() : ByteBuffer.allocate(0);
        // A scan for failures follows the cursor, so its page must be the last.
        boolean isScan = !peek.content() && peek.most() > 100;
        return Future.succeededFuture(new PeekedMessages(
                List.of(new InspectedMessage(7, 2, 1, 1_000, 0, shown.remaining(), DEAD_LETTER, shown)),
                isScan ? 0 : 7));
    }

    @Override
    public Future<Optional<ShardEvent.Failed>> seek(int shard, long tenantId, long groupId, SeekCommand seek) {
        return Future.succeededFuture(Optional.empty());
    }

    @Override
    public Future<Optional<ShardEvent.Failed>> tell(int shard, ShardCommand command) {
        told.add(command);
        return shard == failingShard ? Future.failedFuture("no leader") : Future.succeededFuture(Optional.empty());
    }

    @Override
    public Future<RoutingGuard.Answer> changeRouting(int shard, ShardCommand command) {
        return Future.succeededFuture(RoutingGuard.Answer.applied(true));
    }

    @Override
    public ForeignImage.Localized localize(ForeignImage image) {
        throw new UnsupportedOperationException("these shards have no images");
    }

    @Override
    public Optional<Census> census(long tenantId) {
        censusThreads.add(Thread.currentThread().getName());
        return Optional.empty();
    }

    private Record ofKafka(Object query) {
        return query instanceof TransactionPage.Query ? transactions : consumerGroups;
    }

    private static List<DurablePage.Durable> named(String name) {
        return name.equals("billing") ? List.of(new DurablePage.Durable(name, "orders.#", "", 0, false)) : List.of();
    }

    private SubscriptionSurvey survey(SubscriptionSurvey.Query asked) {
        return new SubscriptionSurvey(named(asked.name()), "", 3, 300, 1_000, subscriptionRuns, nextSubscriptionId);
    }

    private MatchSurvey survey(MatchSurvey.Query asked) {
        List<DurablePage.Durable> named = named(asked.name());
        return named.isEmpty() ? MatchSurvey.NOTHING : new MatchSurvey(named, "", 3, false, subscriptionRuns, 300);
    }
}
