package io.sluice.queuegroups.shard;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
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
import io.sluice.queuegroups.shard.dispatch.PeekReader;
import io.sluice.queuegroups.shard.figures.ShardFigures;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.move.ShardExports;
import io.sluice.queuegroups.shard.read.RecentReaders;
import io.sluice.queuegroups.shard.read.StreamReads;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers each {@link ShardQuestion} while this replica leads. <em>Confined to:</em> the shard's context. */
final class ShardAnswers {
    private final Map<ShardQuestion<?, ?>, Answerer> answerers = new IdentityHashMap<>();
    private final ShardReplica replica;
    private final NodeParts node;

    private record Answerer(Function<Record, Future<?>> answer, DeliveryOptions options) {}

    /** What answers from more than the machine. */
    record Readers(StreamReads streams, PeekReader peeks, ShardFigures figures) {}

    ShardAnswers(ShardReplica replica, NodeParts node, ShardLeader leader, Readers readers, ShardExports exports) {
        this.replica = replica;
        this.node = node;
        fromMachine(ShardQuestion.STATS, this::stats);
        fromMachine(ShardQuestion.SUBSCRIPTIONS, this::subscriptions);

        fromMachine(ShardQuestion.SURVEY, (machine, query) -> machine.groups().survey(query, nowMs(machine)));
        fromMachine(ShardQuestion.EXPIRY, (machine, query) -> machine.groups().expiry(query, nowMs(machine)));
        fromMachine(ShardQuestion.LOCALS, (machine, query) -> machine.groups().locals(query));
        fromMachine(ShardQuestion.ROUTING, (machine, query) -> machine.groups().routing(query));
        fromMachine(
                ShardQuestion.QUEUE_BINDINGS,
                (machine, query) -> machine.groups().bindings(query));
        fromMachine(
                ShardQuestion.EXCHANGE_RATES,
                (machine, query) -> machine.groups().rates(query, nowMs(machine)));
        fromMachine(ShardQuestion.QUEUE_PAST, (machine, query) -> readers.figures.past(query, nowMs(machine)));
        fromMachine(ShardQuestion.POLICIES, (machine, query) -> machine.groups().policies(query));
        fromMachine(
                ShardQuestion.HOME_POLICIES,
                (machine, query) -> machine.groups().homePolicies(query));
        fromMachine(ShardQuestion.DURABLES, (machine, query) -> machine.groups().durables(query));
        fromMachine(
                ShardQuestion.SUBSCRIPTION_SURVEY,
                (machine, query) -> machine.groups().subscriptionSurvey(query, nowMs(machine)));
        fromMachine(ShardQuestion.ROUTE, RouteProbes::answer);
        fromMachine(
                ShardQuestion.OUTBOXES, (machine, query) -> machine.outboxes().loads(query));
        fromMachine(
                ShardQuestion.CONSUMER_GROUPS,
                (machine, query) -> machine.groups().consumerGroups(query));
        add(
                ShardQuestion.MOVE_STATUS,
                query -> leader.ask(machine -> machine.moves().status(query.groupId(), query.moveId())));
        RecentReaders recent = readers.streams.recent();
        add(ShardQuestion.USE, query -> use(query).compose(found -> recent.complete(found, leader.ledMs())));
        add(ShardQuestion.USAGE, this::usage);
        add(
                ShardQuestion.TRANSACTIONS,
                query -> ofGroup(machine -> machine.groups().transactions(query, nowMs(machine))));
        add(
                ShardQuestion.STREAM_PRODUCERS,
                query -> ofGroup(machine -> machine.groups().producers(query)));
        add(ShardQuestion.PEEK, query -> peek(query, readers.peeks));
        add(ShardQuestion.STREAMS, readers.streams::answer);
        add(ShardQuestion.EXPORT, exports::answer);
        requireAll();
    }

    private void requireAll() {
        for (ShardQuestion<?, ?> question : ShardQuestion.all()) {
            if (!answerers.containsKey(question)) {
                throw new IllegalStateException("ShardAnswers needs a line for " + question);
            }
        }
    }

    private <Q extends Record, A extends Record> void add(ShardQuestion<Q, A> question, Function<Q, Future<A>> answer) {
        answerers.put(
                question,
                new Answerer(query -> answer.apply(question.query().cast(query)), BusCodecs.forAnswer(question)));
    }

    private <Q extends Record, A extends Record> void fromMachine(
            ShardQuestion<Q, A> question, BiFunction<ShardMachine, Q, A> answer) {
        add(question, query -> look(machine -> answer.apply(machine, query)));
    }

    /** Looks at the machine between two entries, on another thread. */
    private <T> Future<T> look(Function<ShardMachine, T> look) {
        return node.threads()
                .questions()
                .executeBlocking(() -> replica.machine().read(look), false);
    }

    void answer(ShardAsk.Asking asking, Message<Object> message) {
        Answerer answerer = Objects.requireNonNull(answerers.get(asking.question()));
        answerer.answer
                .apply(asking.query())
                .onSuccess(found -> message.reply(found, answerer.options))
                .onFailure(failure -> ShardRequests.fail(message, failure));
    }

    private QueueReports stats(ShardMachine machine, QueueReports.Query query) {
        Map<Long, QueueReports.Report> reports = new HashMap<>();
        for (QueueId queue : query.queues()) {
            QueueDetails details = machine.queues().details(queue.groupId(), queue.queueId());
            if (details != null) {
                reports.put(
                        queue.queueId(),
                        new QueueReports.Report(
                                node.figures().stuck().addTo(details.after(idleMs(machine)), queue.queueId()),
                                node.figures().traffic().in(queue.queueId(), details.stats()),
                                node.figures().traffic().out(queue.queueId(), details.stats()),
                                machine.groups().quarantinedIndex(queue.groupId()) > 0));
            }
        }
        return new QueueReports(reports);
    }

    private SubscriptionList subscriptions(ShardMachine machine, SubscriptionList.Query query) {
        return new SubscriptionList(
                machine.queues().subscriptions(query.groupId(), query.queueId(), query.after(), query.most()).stream()
                        .map(stats -> stats.after(idleMs(machine)))
                        .toList());
    }

    private Future<PeekedMessages> peek(Peek peek, PeekReader peeks) {
        return look(machine -> Optional.ofNullable(machine.queues().peek(peek)))
                .compose(stored -> stored.isPresent()
                        ? peeks.read(peek, stored.get())
                        : Future.failedFuture(ShardRequests.refusal(ErrorCode.NOT_FOUND, "no such queue")));
    }

    private Future<UsePage> use(UsePage.Query query) {
        return ofGroup(machine -> machine.groups().use(query, nowMs(machine)));
    }

    /** @param look returns null if the group is not in this shard */
    private <T> Future<T> ofGroup(Function<ShardMachine, @Nullable T> look) {
        return look(machine -> Optional.ofNullable(look.apply(machine)))
                .compose(found -> found.isPresent()
                        ? Future.succeededFuture(found.get())
                        : Future.failedFuture(ShardRequests.refusal(ErrorCode.NOT_FOUND, "no such group")));
    }

    /** Each memory shard counts from 0, so its term is part of the source. */
    private Future<UsagePage> usage(UsagePage.Query query) {
        long term =
                ShardNumbers.isMemoryShard(replica.shard()) ? replica.machine().term() : 0;
        long source = term * ShardNumbers.COUNT + replica.shard() + 1;
        return look(machine -> machine.groups().usagePage(source, query));
    }

    private long nowMs(ShardMachine machine) {
        return machine.timeMs() + idleMs(machine);
    }

    /** The machine's time is that of its last entry, and ages count up to now. */
    private long idleMs(ShardMachine machine) {
        return Math.max(0, replica.clock().getAsLong() - machine.timeMs());
    }
}
