package io.sluice.tenantmanager.service.clients;

import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.NotLeaderException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.transaction.StreamProducers;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.tenantmanager.admission.OpenOperations;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueAdmin.LastRedrive;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.SubscriptionAdmin;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.PutQueue;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.TenantDirectory;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.change.Redrives;
import io.sluice.tenantmanager.service.change.SoftDeletions;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.service.reconcile.GroupFloors;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls with which clients of other brokers' protocols, such as Kafka's admin client, create, change, delete
 * and inspect queues. It passes each change to {@link ChangeRequests}, and translates the result into a {@link Verdict}
 * for the protocol adapter. The calls count against the tenant's rate limit of operations.
 */
public final class ClientQueues implements QueueAdmin {
    private static final long RETRY_MS = 1_000;

    private final ControlState state;
    private final ChangeRequests changes;
    private final TenantDirectory directory;
    private final DataShards shards;
    private final OpenOperations operations;
    private final ClientRedrives redrives;
    private final SoftDeletions deletions;
    private final TruncationAuditFilter truncations;

    public ClientQueues(ControlService control, ChangeRequests changes, DataShards shards, OpenOperations operations) {
        this.state = control.state();
        this.changes = changes;
        this.directory = control.directory();
        this.shards = shards;
        this.operations = operations;
        this.redrives = new ClientRedrives(state, changes, new Redrives(shards));
        this.deletions = new SoftDeletions(control, shards);
        this.truncations = new TruncationAuditFilter(control::nowMs);
    }

    @Override
    public Future<Verdict> create(Caller caller, QueueAddress queue, Settings settings) {
        return put(caller, queue, settings, PutQueue.Mode.CREATE);
    }

    @Override
    public Future<Verdict> change(Caller caller, QueueAddress queue, Settings settings) {
        return put(caller, queue, settings, PutQueue.Mode.PATCH);
    }

    @Override
    public Future<Verdict> createGroup(Caller caller, String group, GroupForm form) {
        TenantView tenant = directory.tenant(caller.key().tenantId());
        if (tenant != null && tenant.groups().containsKey(group)) {
            return Future.succeededFuture(Verdict.ADMITTED);
        }
        String problem = Names.problem("group name", group);
        ControlCommand.GroupSpec spec =
                new ControlCommand.GroupSpec(group, form == GroupForm.WORK ? null : form, List.of());
        return problem != null
                ? Future.succeededFuture(refused(ErrorCode.BAD_FRAME, problem))
                : perform(
                        caller,
                        new ControlCommand.PutGroup(
                                caller.key().tenant(), spec, /* mustExist= */ false, shards.count()));
    }

    @Override
    public Future<Verdict> changeIf(Caller caller, QueueAddress queue, long version, Settings settings) {
        return withSpec(
                queue,
                settings,
                spec -> perform(
                        caller,
                        new PutQueue(caller.key().tenant(), queue.group(), spec, PutQueue.Mode.PATCH, version)));
    }

    @Override
    public Future<Verdict> check(Caller caller, QueueAddress queue, Settings settings) {
        TenantView tenant = directory.tenant(caller.key().tenantId());
        GroupView group = tenant == null ? null : tenant.groups().get(queue.group());
        String name = caller.key().tenant();
        return withSpec(queue, settings, spec -> {
            ControlCommand command = group == null
                    ? new ControlCommand.PutGroup(
                            name,
                            new ControlCommand.GroupSpec(queue.group(), null, List.of(spec)),
                            /* mustExist= */ false,
                            shards.count())
                    : new PutQueue(
                            name,
                            queue.group(),
                            spec,
                            parts(caller, queue).isEmpty() ? PutQueue.Mode.CREATE : PutQueue.Mode.PUT);
            return rateLimited(
                    caller,
                    () -> changes.perform(ChangeOrder.of(command), requester(caller), PerformOptions.DRY_RUN)
                            .map(outcome -> verdict(outcome.result())));
        });
    }

    /** Returns the partitions that the address refers to now. */
    List<QueuePart> parts(Caller caller, QueueAddress address) {
        TenantRecord tenant = state.tenant(caller.key().tenant());
        return tenant == null ? List.of() : tenant.parts(address.group(), address.queue());
    }

    private Future<Verdict> put(Caller caller, QueueAddress queue, Settings settings, PutQueue.Mode mode) {
        return withSpec(
                queue,
                settings,
                spec -> perform(caller, new PutQueue(caller.key().tenant(), queue.group(), spec, mode)));
    }

    private static Future<Verdict> withSpec(
            QueueAddress queue, Settings settings, Function<QueueSpec, Future<Verdict>> request) {
        QueueSpec spec;
        try {
            spec = new QueueSpec(queue.queue(), settings.options(), settings.labels());
        } catch (IllegalArgumentException wrong) {
            return Future.succeededFuture(refused(ErrorCode.BAD_FRAME, String.valueOf(wrong.getMessage())));
        }
        return request.apply(spec);
    }

    @Override
    public Future<Verdict> delete(Caller caller, QueueAddress queue) {
        return perform(caller, new ControlCommand.DeleteQueue(caller.key().tenant(), queue.group(), queue.queue()));
    }

    /**
     * Performs the command. A request that only adds partitions counts as forced. That change can break the order of
     * message keys and so may need {@code force}, but a Kafka client expects the effect and cannot send that flag.
     */
    private Future<Verdict> perform(Caller caller, ControlCommand command) {
        boolean grows = command instanceof PutQueue put
                && put.mode() == PutQueue.Mode.PATCH
                && put.queue().options().keySet().equals(Set.of(QueueOption.PARTITIONS.label()));
        return perform(grows ? requester(caller).forcing() : requester(caller), caller, ChangeOrder.of(command));
    }

    private Future<Verdict> perform(Requester requester, Caller caller, ChangeOrder order) {
        return rateLimited(caller, () -> performNow(requester, order));
    }

    /** Performs an order whose request has passed the rate limit. */
    Future<Verdict> performNow(Caller caller, ChangeOrder order) {
        return performNow(requester(caller), order);
    }

    private Future<Verdict> performNow(Requester requester, ChangeOrder order) {
        return changes.perform(order, requester, PerformOptions.UNREPORTED)
                .map(outcome -> outcome.result() instanceof ControlResult.Done && !outcome.confirmed()
                        ? refused(ErrorCode.UNAVAILABLE, "the change is not effective yet: send the request again")
                        : verdict(outcome.result()));
    }

    @Override
    public Future<Verdict> softDelete(Caller caller, QueueAddress queue) {
        var retire = new SoftDeleteCommand.RetireItem(
                caller.key().tenant(), queue.group(), queue.queue(), Offboarding.DEFAULT_KEEP_MS, /* contents= */ null);
        return rateLimited(
                caller,
                () -> deletions
                        .of(retire)
                        .map(choice -> choice instanceof SoftDeletions.Choice.Soft(ControlCommand soft)
                                ? soft
                                : retire.forGood())
                        .compose(command -> performNow(caller, ChangeOrder.of(command))));
    }

    @Override
    public SubscriptionAdmin subscriptions() {
        return new ClientSubscriptions(this, state, changes, shards, deletions);
    }

    @Override
    public Future<Verdict> purge(Caller caller, QueueAddress queue) {
        var command = new ControlCommand.PurgeQueue(caller.key().tenant(), queue.group(), queue.queue());
        return perform(requester(caller), caller, changes.shardChanges().purge(command, true));
    }

    @Override
    public Future<Verdict> redrive(Caller caller, QueueAddress from, String to, int perSecond) {
        return rateLimited(
                caller,
                () -> redrives.begin(requester(caller), from, to, perSecond).map(ClientQueues::verdict));
    }

    @Override
    public Future<Verdict> stopRedrive(Caller caller, QueueAddress from) {
        return rateLimited(caller, () -> redrives.stop(requester(caller), from).map(ClientQueues::verdict));
    }

    @Override
    public Future<LastRedrive> lastRedrive(Caller caller, QueueAddress from) {
        return rateLimited(
                caller, refused -> new LastRedrive(refused, null), () -> redrives.last(requester(caller), from));
    }

    @Override
    public Future<Counts> count(Caller caller, QueueAddress queue) {
        List<QueuePart> parts = parts(caller, queue);
        if (parts.isEmpty() || !parts.get(0).queue().ready()) {
            return Future.succeededFuture(none(refused(ErrorCode.NOT_FOUND, "there is no queue " + queue)));
        }
        return rateLimited(
                caller,
                ClientQueues::none,
                () -> new PartitionStats(shards)
                        .all(parts)
                        .map(PartitionSums::of)
                        .map(report -> report.details().stats())
                        .map(stats -> new Counts(Verdict.ADMITTED, stats.ready(), stats.delayed(), stats.unacked()))
                        .otherwise(
                                silent -> none(refused(ErrorCode.UNAVAILABLE, "queue " + queue + " did not respond"))));
    }

    @Override
    public Future<Map<QueueAddress, Truncated>> truncate(Caller caller, Map<QueueAddress, Long> offsets) {
        Map<QueueAddress, Truncated> all = new ConcurrentHashMap<>();
        Supplier<Future<Verdict>> each = () -> Future.join(offsets.entrySet().stream()
                        .map(wanted -> truncate(caller, wanted.getKey(), wanted.getValue())
                                .andThen(done -> all.put(wanted.getKey(), done.result())))
                        .toList())
                .map(Verdict.ADMITTED);
        return rateLimited(caller, each).map(verdict -> {
            offsets.keySet().forEach(queue -> all.putIfAbsent(queue, new Truncated(verdict, 0)));
            return all;
        });
    }

    private Future<Truncated> truncate(Caller caller, QueueAddress queue, long offset) {
        TenantRecord tenant = state.tenant(caller.key().tenant());
        List<QueuePart> parts = parts(caller, queue);
        if (tenant == null || parts.size() != 1 || parts.get(0).queue().form() != GroupForm.STREAM) {
            return Future.succeededFuture(
                    new Truncated(refused(ErrorCode.NOT_FOUND, queue + " is not one partition of a stream"), 0));
        }
        ChangeOrder order = changes.shardChanges()
                .truncate(tenant, parts.get(0), offset, note -> truncations.take(caller.key(), note.target()));
        return changes.perform(order, requester(caller), PerformOptions.UNREPORTED)
                .map(outcome -> new Truncated(verdict(outcome.result()), outcome.count()));
    }

    @Override
    public Verdict admitList(Caller caller) {
        return operations.take(caller.key().tenantId());
    }

    @Override
    public Future<ConsumerGroupList> consumerGroups(Caller caller, String group) {
        TenantView tenant = directory.tenant(caller.key().tenantId());
        GroupView home = tenant == null ? null : tenant.group(group);
        if (home == null) {
            return Future.succeededFuture(new ConsumerGroupList(Verdict.ADMITTED, List.of()));
        }
        Function<Verdict, ConsumerGroupList> none = refused -> new ConsumerGroupList(refused, List.of());
        return rateLimited(
                caller,
                none,
                () -> consumerGroupsAfter(home, "", new ArrayList<>())
                        .otherwise(silent ->
                                none.apply(refused(ErrorCode.UNAVAILABLE, "group " + group + " did not respond"))));
    }

    @Override
    public Future<Void> retainFor(long groupId, String consumerGroup, Set<String> streams) {
        return GroupFloors.of(state, shards, groupId, streams).lowerFor(consumerGroup);
    }

    private Future<ConsumerGroupList> consumerGroupsAfter(
            GroupView home, String after, List<ConsumerGroupList.Row> rows) {
        return shards.ask(
                        home.shard(),
                        ShardQuestion.CONSUMER_GROUPS,
                        new ConsumerGroupPage.Query(
                                home.groupId(), "", after, Integer.MAX_VALUE, /* withOffsets= */ false))
                .compose(page -> {
                    page.rows()
                            .forEach(row -> rows.add(
                                    new ConsumerGroupList.Row(row.id(), row.protocolType(), row.memberCount() > 0)));
                    return page.next().isEmpty()
                            ? Future.succeededFuture(new ConsumerGroupList(Verdict.ADMITTED, rows))
                            : consumerGroupsAfter(home, page.next(), rows);
                });
    }

    @Override
    public Future<Paged<TransactionPage>> transactions(Caller caller, int shard, TransactionPage.Query query) {
        return state.has(FormatFeature.KAFKA_TRANSACTIONS)
                ? page(caller, () -> shards.ask(shard, ShardQuestion.TRANSACTIONS, query))
                : QueueAdmin.super.transactions(caller, shard, query);
    }

    @Override
    public Future<Paged<StreamProducers>> producers(Caller caller, int shard, StreamProducers.Query query) {
        return state.has(FormatFeature.KAFKA_TRANSACTIONS)
                ? page(caller, () -> shards.ask(shard, ShardQuestion.STREAM_PRODUCERS, query))
                : QueueAdmin.super.producers(caller, shard, query);
    }

    <P> Future<Paged<P>> page(Caller caller, Supplier<Future<P>> question) {
        Function<Verdict, Paged<P>> none = refused -> new Paged<>(refused, null);
        return rateLimited(
                caller,
                none,
                () -> Surveys.withTimeout(question.get())
                        .map(page -> new Paged<>(Verdict.ADMITTED, page))
                        .otherwise(silent ->
                                none.apply(refused(ErrorCode.UNAVAILABLE, "the group's shard did not respond"))));
    }

    private static Counts none(Verdict refused) {
        return new Counts(refused, /* ready= */ 0, /* delayed= */ 0, /* unacked= */ 0);
    }

    private static Requester requester(Caller caller) {
        return new Requester(caller.key(), caller.from());
    }

    Future<Verdict> rateLimited(Caller caller, Supplier<Future<Verdict>> change) {
        return rateLimited(caller, wait -> wait, () -> change.get().recover(ClientQueues::unavailable));
    }

    /**
     * Runs the request, unless the tenant is over its rate limit of operations or has too many requests in progress.
     *
     * @param refuse creates the response for a tenant that is over its limit
     */
    private <T> Future<T> rateLimited(Caller caller, Function<Verdict, T> refuse, Supplier<Future<T>> request) {
        long tenantId = caller.key().tenantId();
        Verdict.Refused wait = operations.open(tenantId);
        return wait != null
                ? Future.succeededFuture(refuse.apply(wait))
                : request.get().onComplete(any -> operations.close(tenantId));
    }

    private static Future<Verdict> unavailable(Throwable failure) {
        boolean later = failure instanceof NotLeaderException
                || failure instanceof LogUnavailableException
                || failure instanceof TimeoutException;
        return later
                ? Future.succeededFuture(refused(
                        ErrorCode.UNAVAILABLE, "it is not known whether the change was made: send the request again"))
                : Future.failedFuture(failure);
    }

    private static Verdict verdict(ControlResult result) {
        return verdict(result instanceof ControlResult.Refused refused ? refused : null);
    }

    static Verdict verdict(ControlResult.@Nullable Refused refused) {
        return refused == null ? Verdict.ADMITTED : refused(code(refused), refused.message());
    }

    private static ErrorCode code(ControlResult.Refused refused) {
        return switch (refused.reason()) {
            case INVALID -> ErrorCode.BAD_FRAME;
            case FORBIDDEN -> ErrorCode.FORBIDDEN;
            case NOT_FOUND -> ErrorCode.NOT_FOUND;
            case CONFLICT ->
                refused.field().equals(Forecast.TEMPORARY_QUEUE_FIELD) ? ErrorCode.CONFLICT : ErrorCode.ALREADY_EXISTS;
            case QUOTA_EXCEEDED -> ErrorCode.QUOTA_EXCEEDED;
            case UNAVAILABLE -> ErrorCode.UNAVAILABLE;
        };
    }

    static Verdict refused(ErrorCode code, String message) {
        return new Verdict.Refused(code, "", message, code.retryable() ? RETRY_MS : 0);
    }
}
