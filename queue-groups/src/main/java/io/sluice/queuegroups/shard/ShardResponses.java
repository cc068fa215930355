package io.sluice.queuegroups.shard;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.IdleQueues;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.SubscriptionList;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.machine.RouteProbes;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.shard.dispatch.DeferredReader;
import io.sluice.queuegroups.shard.dispatch.PeekReader;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.move.ShardExports;
import io.sluice.queuegroups.shard.read.RecentReaders;
import io.sluice.queuegroups.shard.read.StreamReads;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Responds to each {@link ShardQuestion} while this replica leads. <em>Confined to:</em> the shard's context. */
final class ShardResponses {
    private final Map<ShardQuestion<?, ?>, Answerer> answerers = new IdentityHashMap<>();
    private final ShardReplica replica;
    private final NodeParts node;
    private final QueryScheduler turns;

    private record Answerer(Function<Record, Future<?>> response, DeliveryOptions options) {}

    /** The components that respond to queries which need more than the machine's state. */
    record Readers(StreamReads streams, PeekReader peeks, ShardStats figures) {}

    ShardResponses(ShardReplica replica, NodeParts node, ShardLeader leader, Readers readers, ShardExports exports) {
        this.replica = replica;
        this.node = node;
        this.turns = new QueryScheduler(
                node.router().contention(),
                this::withMachine,
                (delayMs, task) -> node.env().vertx().setTimer(delayMs, fired -> task.run()));
        addQueueQuestions(readers.figures);
        addRoutingQuestions();
        addFloorQuestions();
        add(
                ShardQuestion.MOVE_STATUS,
                query -> leader.ask(machine -> machine.moves().status(query.groupId(), query.moveId())));
        add(
                ShardQuestion.FORWARD_PROSPECT,
                query -> leader.ask(machine -> machine.outboxes().prospect(query, leader.term(), nowMs(machine))));
        RecentReaders recent = readers.streams.recent();
        add(ShardQuestion.USE, query -> use(query).compose(found -> recent.complete(found, leader.ledMs())));
        add(ShardQuestion.IDLE_QUEUES, query -> idleQueues(query, recent, leader.ledMs()));
        add(ShardQuestion.USAGE, this::usage);
        add(
                ShardQuestion.TRANSACTIONS,
                query -> ofGroup(query.groupId(), machine -> machine.groups().transactions(query, nowMs(machine))));
        add(
                ShardQuestion.STREAM_PRODUCERS,
                query -> ofGroup(query.groupId(), machine -> machine.groups().producers(query)));
        add(ShardQuestion.PEEK, query -> peek(query).compose(stored -> readers.peeks.read(query, stored)));
        add(
                ShardQuestion.FAILURES,
                query -> peek(query).compose(stored -> readers.peeks.readOnlyFailures(query, stored)));
        add(
                ShardQuestion.DEFERRED,
                query -> ofGroup(query.groupId(), machine -> machine.deferred().page(query, nowMs(machine)))
                        .compose(found -> new DeferredReader(readers.peeks).read(query, found)));
        add(
                ShardQuestion.SCHEDULES,
                query -> ofGroup(query.groupId(), machine -> machine.deferred().schedules(query))
                        .compose(found -> new DeferredReader(readers.peeks).readSchedules(query, found)));
        add(ShardQuestion.STREAMS, readers.streams::answer);
        add(
                ShardQuestion.LINKED_STREAMS,
                query -> readers.streams.answer(query, node.env().tenants()));
        add(
                ShardQuestion.LINK_CURSOR,
                query -> ofGroup(query.groupId(), machine -> machine.groups().linkCursor(query)));
        add(ShardQuestion.EXPORT, exports::answer);
        requireAll();
    }

    private void addQueueQuestions(ShardStats figures) {
        fromMachine(ShardQuestion.STATS, ShardResponses::firstGroup, this::stats);
        fromMachine(ShardQuestion.SUBSCRIPTIONS, query -> query.groupId(), this::subscriptions);

        fromMachine(
                ShardQuestion.SURVEY,
                query -> query.groupId(),
                (machine, query) -> machine.groups().survey(query, nowMs(machine)));
        fromMachine(
                ShardQuestion.EXPIRY,
                query -> query.groupId(),
                (machine, query) -> machine.groups().expiry(query, nowMs(machine)));
        fromMachine(
                ShardQuestion.LOCALS,
                query -> query.groupId(),
                (machine, query) -> machine.groups().temporaryState(query));
        fromMachine(
                ShardQuestion.QUEUE_PAST,
                query -> query.groupId(),
                (machine, query) -> figures.past(query, nowMs(machine)));
        fromMachine(
                ShardQuestion.DURABLES,
                query -> query.groupId(),
                (machine, query) -> machine.groups().durables(query));
        fromMachine(
                ShardQuestion.SUBSCRIPTION_SURVEY,
                query -> query.groupId(),
                (machine, query) -> machine.groups().subscriptionSurvey(query, nowMs(machine)));
        fromMachine(
                ShardQuestion.MATCH_SURVEY,
                query -> query.groupId(),
                (machine, query) -> machine.groups().matchSurvey(query));
        fromMachine(
                ShardQuestion.OUTBOXES,
                query -> query.tenantId(),
                (machine, query) -> machine.outboxes().loads(query));
        fromMachine(
                ShardQuestion.CONSUMER_GROUPS,
                query -> query.groupId(),
                (machine, query) -> machine.groups().consumerGroups(query));
    }

    private void addFloorQuestions() {
        add(
                ShardQuestion.NEEDED_FLOORS,
                query -> ofGroup(query.groupId(), machine -> machine.groups().neededFloors(query, nowMs(machine))));
        add(
                ShardQuestion.PLACED_FLOORS,
                query -> ofGroup(query.groupId(), machine -> machine.groups().placedFloors(query)));
    }

    private void addRoutingQuestions() {
        fromMachine(ShardQuestion.ROUTE, query -> query.groupId(), RouteProbes::run);
        fromMachine(
                ShardQuestion.ROUTING,
                query -> query.groupId(),
                (machine, query) -> machine.groups().routing(query));
        fromMachine(
                ShardQuestion.QUEUE_BINDINGS,
                query -> query.groupId(),
                (machine, query) -> machine.groups().bindings(query));
        fromMachine(
                ShardQuestion.EXCHANGE_RATES,
                query -> query.groupId(),
                (machine, query) -> machine.groups().rates(query, nowMs(machine)));
        fromMachine(
                ShardQuestion.POLICIES,
                query -> query.groupId(),
                (machine, query) -> machine.groups().policies(query));
        fromMachine(
                ShardQuestion.HOME_POLICIES,
                query -> query.groupId(),
                (machine, query) -> machine.groups().homePolicies(query));
    }

    private void requireAll() {
        for (ShardQuestion<?, ?> question : ShardQuestion.all()) {
            if (!answerers.containsKey(question)) {
                throw new IllegalStateException("ShardResponses needs a line for " + question);
            }
        }
    }

    private <Q extends Record, A extends Record> void add(
            ShardQuestion<Q, A> question, Function<Q, Future<A>> response) {
        answerers.put(
                question,
                new Answerer(query -> response.apply(question.query().cast(query)), BusCodecs.forAnswer(question)));
    }

    /**
     * Registers a query that the machine's state alone can serve.
     *
     * @param subject returns the id of the group or tenant under which the query is scheduled
     */
    private <Q extends Record, A extends Record> void fromMachine(
            ShardQuestion<Q, A> question, ToLongFunction<Q> subject, BiFunction<ShardMachine, Q, A> response) {
        add(question, query -> turns.ask(subject.applyAsLong(query), machine -> response.apply(machine, query)));
    }

    /** Looks at the machine between two entries, on another thread. */
    private Future<?> withMachine(Consumer<ShardMachine> task) {
        Function<ShardMachine, Boolean> look = machine -> {
            task.accept(machine);
            return true;
        };
        return node.threads()
                .questions()
                .executeBlocking(() -> replica.machine().read(look), false);
    }

    void answer(ShardAsk.Asking asking, Message<Object> message) {
        Answerer answerer = Objects.requireNonNull(answerers.get(asking.question()));
        answerer.response
                .apply(asking.query())
                .onSuccess(found -> message.reply(found, answerer.options))
                .onFailure(failure -> ShardRequests.fail(message, failure));
    }

    private static long firstGroup(QueueReports.Query query) {
        return query.queues().isEmpty() ? 0 : query.queues().get(0).groupId();
    }

    private QueueReports stats(ShardMachine machine, QueueReports.Query query) {
        Map<Long, QueueReports.Report> reports = new HashMap<>();
        for (QueueId queue : query.queues()) {
            QueueDetails details = machine.queues().details(queue.groupId(), queue.queueId());
            if (details != null) {
                long nowMs = machine.timeMs() + idleMs(machine);
                details = machine.queues().withExcessRetention(details, queue.groupId(), queue.queueId(), nowMs);
                reports.put(
                        queue.queueId(),
                        new QueueReports.Report(
                                node.stats().stuck().addTo(details.agedBy(idleMs(machine)), queue.queueId()),
                                node.stats().traffic().in(queue.queueId(), details.stats()),
                                node.stats().traffic().out(queue.queueId(), details.stats()),
                                machine.groups().quarantinedIndex(queue.groupId()) > 0));
            }
        }
        return new QueueReports(reports);
    }

    private SubscriptionList subscriptions(ShardMachine machine, SubscriptionList.Query query) {
        return new SubscriptionList(
                machine.queues().subscriptions(query.groupId(), query.queueId(), query.after(), query.most()).stream()
                        .map(stats -> stats.agedBy(idleMs(machine)))
                        .toList());
    }

    private Future<List<StoredMessage>> peek(Peek peek) {
        return turns.ask(
                        peek.groupId(),
                        machine -> Optional.ofNullable(machine.queues().peek(peek)))
                .compose(stored -> stored.isPresent()
                        ? Future.succeededFuture(stored.get())
                        : Future.failedFuture(ShardRequests.refusal(ErrorCode.NOT_FOUND, "no such queue")));
    }

    private Future<UsePage> use(UsePage.Query query) {
        return ofGroup(query.groupId(), machine -> machine.groups().use(query, nowMs(machine)));
    }

    private Future<IdleQueues> idleQueues(IdleQueues.Query query, RecentReaders recent, long ledMs) {
        return ofGroup(query.groupId(), machine -> machine.groups().idleQueues(query, nowMs(machine)))
                .map(idle -> new IdleQueues(recent.unread(idle, query.idleMs(), ledMs)));
    }

    /** @param look returns null if the group is not in this shard */
    private <T> Future<T> ofGroup(long groupId, Function<ShardMachine, @Nullable T> look) {
        return turns.ask(groupId, machine -> Optional.ofNullable(look.apply(machine)))
                .compose(found -> found.isPresent()
                        ? Future.succeededFuture(found.get())
                        : Future.failedFuture(ShardRequests.refusal(ErrorCode.NOT_FOUND, "no such group")));
    }

    /** Each memory shard counts from 0, so its term is part of the source. */
    private Future<UsagePage> usage(UsagePage.Query query) {
        long term =
                ShardNumbers.isMemoryShard(replica.shard()) ? replica.machine().term() : 0;
        long source = term * ShardNumbers.COUNT + replica.shard() + 1;
        return turns.ask(query.tenantId(), machine -> machine.groups().usagePage(source, query));
    }

    private long nowMs(ShardMachine machine) {
        return machine.timeMs() + idleMs(machine);
    }

    /** The machine's time is that of its last entry, and ages count up to now. */
    private long idleMs(ShardMachine machine) {
        return Math.max(0, replica.clock().getAsLong() - machine.timeMs());
    }
}
