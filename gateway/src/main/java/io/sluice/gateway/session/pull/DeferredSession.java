package io.sluice.gateway.session.pull;

import io.sluice.gateway.session.lookup.QueueLookup;
import io.sluice.gateway.session.scope.OpenRequests;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.api.DeferredPage.Item;
import io.sluice.queuegroups.api.DeferredPage.Part;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.CheckPreparedCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Serves one session's decisions, lists and checks of scheduled and prepared messages. They all go to the home group.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class DeferredSession {
    private final SessionScope scope;
    private final QueueLookup lookup;
    private final OpenRequests requests;
    private final PageReads pages;

    public DeferredSession(SessionScope scope, QueueLookup lookup) {
        this.scope = scope;
        this.lookup = lookup;
        this.requests = new OpenRequests(scope);
        this.pages = new PageReads(scope);
    }

    /**
     * See {@link Operations#decide}. A decision costs as much as an ack, since each message gets one. One that
     * changes nothing costs an operation.
     */
    public Future<DeferralOutcome> decide(String address, String id, Decision decision, long token) {
        requireName("id", id);
        requireFormat(decision.feature());
        QueueRef queue = resolve(address, scope.principal.permissions()::mayPublish, "publish to");
        DecideCommand command = new DecideCommand(queue.queueId(), decision, id, token);
        scope.flow.operations.settled(1);
        return send(scope.route(queue), command, TextHeap.bytes(id))
                .recover(
                        cause -> Future.failedFuture(cause instanceof Refusal refusal ? queue.explain(refusal) : cause))
                .andThen(result -> scope.flow.operations.charge(
                        result.failed() || (result.result() & DecideCommand.UNCHANGED) != 0 ? 1 : 0))
                .map(DecideCommand::outcomeOf);
    }

    /** See {@link Operations#listDeferred}. */
    public Future<DeferredPage> list(String address, boolean prepared, String after, int maxMessages) {
        QueueRef queue = resolve(address, scope.principal.permissions()::mayConsume, "consume");
        Cursor cursor = admitList(after);
        DeferredPage.Query query = DeferredPage.Query.of(
                scope.principal.tenantId(),
                new QueueId(queue.groupId(), queue.queueId()),
                prepared ? Part.PREPARED : Part.SCHEDULED,
                cursor,
                maxMessages,
                true);
        return read(queue.shard(), query, "there is no queue " + address);
    }

    /** See {@link Operations#listSchedules}. */
    public Future<SchedulePage> listSchedules(String address, String after, int maxMessages) {
        requireFormat(FormatFeature.SCHEDULES);
        QueueRef queue = resolve(address, scope.principal.permissions()::mayConsume, "consume");
        SchedulePage.Query query = new SchedulePage.Query(
                scope.principal.tenantId(),
                queue.groupId(),
                queue.queueId(),
                admitList(after),
                maxMessages,
                "",
                /* whole= */ true);
        return read(
                () -> scope.loop.node().router().ask(queue.shard(), ShardQuestion.SCHEDULES, query),
                page -> page.items().stream().map(SchedulePage.Item::content),
                "there is no queue " + address);
    }

    /** Returns the cursor of a list, unless the list must be refused. */
    private Cursor admitList(String after) {
        Cursor cursor = Cursor.parse(after);
        if (cursor == null) {
            throw Refusal.of(ErrorCode.BAD_FRAME, "the cursor is not from a page: omit it for the first page");
        } else if (scope.flow.deliverThrottle.paused()) {
            throw new Refusal(
                    ErrorCode.THROTTLED, "this tenant's deliveries are throttled; try again", PageReads.RETRY_MS);
        }
        return cursor;
    }

    /**
     * See {@link Operations#checkPrepared}. It does not wait for the delivery rate, which busy consumers could keep
     * exhausted. It reads little, since each message gets a limited number of checks.
     */
    public Future<List<Item>> check(String group, String owner, int maxMessages) {
        requireName("owner", owner);
        requireFormat(FormatFeature.DEFERRED_MESSAGES);
        GroupView home = lookup.homeGroup(group);
        if (!scope.principal.permissions().mayTransactIn(group)) {
            String denied = "API key " + scope.principal.keyName() + " may publish to no queue of that queue group";
            throw Refusal.of(ErrorCode.FORBIDDEN, denied);
        } else if (home == null) {
            throw Refusal.of(
                    ErrorCode.NOT_FOUND,
                    Names.isValid(group) ? "there is no queue group " + group : "no queue group can have that name");
        }
        // Logins that share the name of an API key may have different permissions.
        Predicate<String> permitted = queue -> scope.principal.permissions().mayPublish(group, queue);
        return overdue(home, owner, maxMessages, List.of())
                .compose(found -> found.stream().map(Item::queue).allMatch(permitted)
                        ? Future.succeededFuture(found)
                        : overdue(home, owner, maxMessages, idsOf(home, permitted.negate())))
                .map(found -> found.stream()
                        .filter(each -> permitted.test(each.queue()))
                        .toList())
                .compose(own -> take(scope.route(home), own));
    }

    private static List<Long> idsOf(GroupView group, Predicate<String> queueNames) {
        return group.queues().entrySet().stream()
                .filter(each -> queueNames.test(each.getKey()))
                .map(each -> each.getValue().queueId())
                .toList();
    }

    private Future<List<Item>> overdue(GroupView home, String owner, int maxMessages, List<Long> skippedQueueIds) {
        DeferredPage.Query query = new DeferredPage.Query(
                scope.principal.tenantId(),
                home.groupId(),
                /* queueId= */ 0,
                Part.OVERDUE,
                Cursor.START,
                Math.min(maxMessages, CheckPreparedCommand.MAX_COUNT),
                scope.principal.keyName(),
                owner,
                skippedQueueIds,
                /* whole= */ true);
        return read(home.shard(), query, "there is no queue group " + home.name())
                .map(DeferredPage::items);
    }

    /** Returns those of the overdue messages whose check this session has got. */
    private Future<List<Item>> take(Route route, List<Item> overdue) {
        if (overdue.isEmpty()) {
            return Future.succeededFuture(overdue);
        }
        Payload command = new CheckPreparedCommand(overdue.stream()
                .map(each -> new CheckPreparedCommand.Overdue(
                        each.queueId(), each.checkCount(), each.deferral().id()))
                .toList());
        return send(route, command, overdue.stream().mapToLong(Item::bytes).sum())
                .map(taken -> IntStream.range(0, overdue.size())
                        .filter(i -> (taken >>> i & 1) != 0)
                        .mapToObj(overdue::get)
                        .toList());
    }

    private Future<DeferredPage> read(int shard, DeferredPage.Query query, String missing) {
        return read(
                () -> scope.loop.node().router().ask(shard, ShardQuestion.DEFERRED, query),
                page -> page.items().stream().map(Item::content),
                missing);
    }

    private <T> Future<T> read(Supplier<Future<T>> question, Function<T, Stream<ByteBuffer>> contents, String missing) {
        if (!pages.isReady()) {
            String reason = "another list or check of this connection is open, or its memory is used up; try again";
            throw new Refusal(ErrorCode.THROTTLED, reason, PageReads.RETRY_MS);
        }
        scope.takeOperations(1);
        return requests.open(0, done -> pages.read(question, contents, missing).onComplete(done));
    }

    private Future<Long> send(Route route, Payload command, long bytes) {
        return requests.open(
                bytes,
                done -> requests.runWhenAllowed(() -> requests.call(route, command, done, event -> {
                    if (event instanceof ShardEvent.Decided decided) {
                        done.complete(decided.response());
                    } else if (event instanceof ShardEvent.Failed failed) {
                        done.fail(Refusal.of(failed));
                    }
                })));
    }

    /** Returns partition 0 of a defined queue, whichever partition the address names. */
    private QueueRef resolve(String address, BiPredicate<String, String> permitted, String action) {
        requireFormat(FormatFeature.DEFERRED_MESSAGES);
        QueueAddress parsed = QueueAddress.parse(address);
        if (parsed == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, String.valueOf(QueueAddress.problem(address)));
        } else if (!permitted.test(parsed.group(), parsed.queue())) {
            String denied = "API key " + scope.principal.keyName() + " may not " + action + " " + address;
            throw Refusal.of(ErrorCode.FORBIDDEN, denied);
        }
        GroupView home = lookup.homeGroup(Partitions.home(parsed.group()));
        QueueView queue = home == null ? null : home.queues().get(parsed.queue());
        if (home == null || queue == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "there is no queue " + address);
        }
        return new QueueRef(home.name(), parsed.queue(), home.shard(), home.groupId(), queue.queueId());
    }

    private void requireFormat(FormatFeature feature) {
        if (!scope.clusterAllows(feature)) {
            throw feature == FormatFeature.SCHEDULES ? Refusal.schedulesTooNew() : Refusal.deferralsTooNew();
        }
    }

    private static void requireName(String what, String text) {
        String problem = Deferral.nameProblem(what, text);
        if (problem != null) {
            throw Refusal.of(ErrorCode.BAD_FRAME, problem);
        }
    }

    /**
     * Stops retransmitting the pending commands, which the shard may still apply, and completes none of their futures.
     */
    public void end() {
        requests.end();
    }
}
