package io.sluice.tenantmanager.service.forecast;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.QueueSurvey.Surveyed;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Predicts what a change would do to stored messages, as a {@link Forecast}. A dry run shows the forecast, and a real
 * request may be refused because of it.
 *
 * <p>This class collects {@link ConsequenceQuery}s from one helper for each kind of change, and sends them to the data
 * shards. That must happen before the change is appended to the control log, since a data shard cannot refuse it
 * afterwards. Safe for any thread.
 */
public final class Consequences {
    /** The successful result of a change that creates or alters no definition. */
    public static final Done NO_DEFINITION = new Done(/* created= */ false, null, List.of(), List.of(), /* index= */ 0);

    private final ControlService control;
    private final Surveys surveys;
    private final DeletionConsequences deletions;
    private final OptionConsequences options;
    private final RouteConsequences routes;
    private final SinkConsequences sinks;
    private final DataShards shards;

    public Consequences(ControlService control, DataShards shards) {
        this.control = control;
        this.surveys = new Surveys(control.state(), shards);
        this.deletions = new DeletionConsequences(surveys);
        this.options = new OptionConsequences(surveys);
        this.routes = new RouteConsequences(surveys);
        this.sinks = new SinkConsequences(shards);
        this.shards = shards;
    }

    /** Returns whether {@link #of} can find a loss for the command. */
    public boolean mayDrop(ControlCommand command) {
        boolean defines = command instanceof ControlCommand.PutGroup
                || command instanceof ControlCommand.PutQueue
                || command instanceof ControlCommand.PutTenant put
                        && !put.groups().isEmpty()
                        && control.state().tenant(put.tenant()) != null;
        return defines
                || command instanceof OffboardingCommand.PurgeTenant
                || command instanceof SoftDeleteCommand.UndeleteItem
                || command instanceof SoftDeleteCommand.UndeleteSubscription
                || DeletionConsequences.tenantOf(command) != null;
    }

    /**
     * Forecasts what the command would do now.
     *
     * @param unshared the offers and links between tenants that the forecast treats as already removed
     */
    public Future<Forecast> of(ControlCommand command, Requester requester, Set<String> unshared) {
        ControlResult result = control.preview(command, requester.auditName(), unshared);
        if (command instanceof OffboardingCommand.PurgeTenant purge) {
            return Future.succeededFuture(new Forecast(result, List.of(DeletionConsequences.purgedTenant(purge))));
        }
        TenantRecord after = result instanceof Done done ? done.tenant() : null;
        String name = after == null ? DeletionConsequences.tenantOf(command) : after.name();
        TenantRecord before = name == null ? null : control.state().tenant(name);
        if (!(result instanceof Done done) || before == null) {
            return Future.succeededFuture(new Forecast(result, List.of()));
        }
        List<ConsequenceQuery> queries =
                new ArrayList<>(routes.about(command, before).toList());
        deletions.about(command, before).forEach(queries::add);
        new DeferredNotes(control.state(), shards).about(command, before).forEach(queries::add);
        List<Consequence> known = new ArrayList<>(deletions.known(command, before));
        if (after != null) {
            known.addAll(GrowthConsequences.of(before, after));
            known.addAll(deletions.erasedByForm(after));
            queries.addAll(options.about(before, after, command instanceof SoftDeleteCommand.UndeleteItem));
            queries.addAll(GrowthConsequences.about(shards, before, after));
            queries.addAll(sinks.about(before, after));
            queries.addAll(new MatchConsequences(surveys).about(before, after));
            queries.addAll(new BacklogMergeConsequences(surveys).about(before, after));
            queries.addAll(new UndeletionConsequences(surveys).about(command, after));
            queries.addAll(aboutMoves(done, after));
        }
        return displaced(command, before).compose(erased -> {
            known.addAll(erased);
            return runQueries(new Forecast(result, known), queries, requester)
                    .map(forecast -> new ShareConsequences(control.state().shares(), before).addTo(forecast, command));
        });
    }

    /** Returns the losses of earlier soft-deleted items that would be erased to free capacity for this deletion. */
    private Future<List<Consequence>> displaced(ControlCommand command, TenantRecord tenant) {
        KeptContents kept = command instanceof SoftDeleteCommand.RetireItem retire
                ? retire.contents()
                : command instanceof SoftDeleteCommand.RetireSubscription retire ? retire.contents() : null;
        return kept == null
                ? Future.succeededFuture(List.of())
                : control.eraser()
                        .displacedBy(tenant, kept)
                        .map(items ->
                                items.stream().map(DeletionConsequences::erased).toList());
    }

    /** Forecasts a valid change of exchanges, bindings or policies. */
    public Future<Forecast> ofRouting(GroupRecord group, RoutingChange change, Requester requester) {
        List<ConsequenceQuery> queries =
                new ArrayList<>(routes.ofRouting(group, change).toList());
        if (change instanceof RoutingChange.PutPolicy || change instanceof RoutingChange.DeletePolicy) {
            queries.addAll(options.ofPolicy(group, change));
        } else if (change instanceof RoutingChange.DeleteExchange delete
                && control.state().has(FormatFeature.PLUG_IN_EXCHANGES)) {
            long delayQueueId = LocalQueueIds.of(group.id(), DelayHeader.queueOf(delete.name()));
            queries.add(
                    deletions.ofQueue(group, delayQueueId, "delayed exchange " + group.name() + "/" + delete.name()));
        }
        return runQueries(queries, requester);
    }

    public Future<Forecast> ofDeletingTemporary(GroupRecord group, String queue, Requester requester) {
        return runQueries(
                List.of(
                        routes.ofQueue(group, queue),
                        deletions.ofQueue(group, LocalQueueIds.of(group.id(), queue), group.name() + "/" + queue)),
                requester);
    }

    /** Forecasts the deletion of a temporary queue that gets a grace period. */
    public Future<Forecast> ofSoftDeletingTemporary(TenantRecord tenant, SoftDeleteCommand.RetireItem retire) {
        List<Consequence> all = new ArrayList<>(deletions.known(retire, tenant));
        return routes.about(retire, tenant)
                .findAny()
                .map(query -> query.ask().get())
                .orElse(Future.succeededFuture(List.of()))
                .otherwise(List.of(uncounted(retire.group())))
                .map(all::addAll)
                .compose(added -> displaced(retire, tenant))
                .map(all::addAll)
                .map(new Forecast(NO_DEFINITION, all));
    }

    public Future<Forecast> ofPurgingTemporary(GroupRecord group, String queue, Requester requester) {
        return runQueries(List.of(deletions.ofPurge(group, LocalQueueIds.of(group.id(), queue))), requester);
    }

    public Future<Forecast> ofSeek(
            String tenant, List<QueuePart> parts, String name, StartPosition to, Requester requester) {
        return runQueries(List.of(deletions.ofSeek(tenant, parts, name, to)), requester);
    }

    public Future<Forecast> ofEndingSessionState(GroupRecord group, long sessionStateId, Requester requester) {
        return runQueries(
                List.of(routes.ofSessionState(group, sessionStateId), deletions.ofSessionState(group, sessionStateId)),
                requester);
    }

    /** Runs the queries for a change that is no command of the control log, and returns their forecast. */
    public static Future<Forecast> runQueries(List<ConsequenceQuery> queries, Requester requester) {
        return runQueries(new Forecast(NO_DEFINITION, new ArrayList<>()), queries, requester);
    }

    private static Future<Forecast> runQueries(Forecast begun, List<ConsequenceQuery> queries, Requester requester) {
        return Future.future(outcome -> askNext(new ArrayDeque<>(queries), begun, requester, outcome));
    }

    /**
     * Runs the remaining queries one at a time, because a shard applies no entries while it serves one. A shard that
     * does not respond gets no further query.
     */
    private static void askNext(
            ArrayDeque<ConsequenceQuery> left, Forecast forecast, Requester requester, Promise<Forecast> outcome) {
        ConsequenceQuery next = left.peek();
        if (next == null) {
            outcome.complete(forecast);
            return;
        }
        next.ask().get().onComplete(answer -> {
            if (answer.succeeded()) {
                left.remove();
                forecast.consequences().addAll(answer.result());
            } else if (!skipShard(next.group().shard(), left, forecast) && !requester.force()) {
                outcome.complete(new Forecast(requester.shardUnavailable(next.group(), answer.cause()), List.of()));
                return;
            }
            askNext(left, forecast, requester, outcome);
        });
    }

    /** Removes the shard's remaining queries. Returns whether the change may proceed without their responses. */
    private static boolean skipShard(int shard, ArrayDeque<ConsequenceQuery> left, Forecast forecast) {
        List<ConsequenceQuery> skipped =
                left.stream().filter(each -> each.group().shard() == shard).toList();
        left.removeIf(each -> each.group().shard() == shard);
        skipped.stream()
                .filter(each -> each.ifUnavailable() != ConsequenceQuery.IfUnavailable.PASS)
                .map(each -> each.group().name())
                .distinct()
                .forEach(group -> forecast.consequences().add(uncounted(group)));
        return skipped.stream().noneMatch(each -> each.ifUnavailable() == ConsequenceQuery.IfUnavailable.REFUSE);
    }

    private static Consequence uncounted(String group) {
        return Consequence.loss(
                group + ": did not respond, so what the change drops there is not known", Consequence.UNCOUNTED);
    }

    private List<ConsequenceQuery> aboutMoves(Done done, TenantRecord tenant) {
        List<ConsequenceQuery> queries = new ArrayList<>();
        Map<String, String> updates = new TreeMap<>();
        done.changes().forEach(change -> updates.put(change.what(), change.to()));
        for (GroupRecord group : tenant.groups().values()) {
            String storage = updates.get(Change.STORAGE_OF + group.name());
            if (group.ready() && (storage != null || updates.containsKey(Change.SHARD_OF + group.name()))) {
                boolean toMemory = GroupStorage.MEMORY.label().equals(storage);
                queries.add(new ConsequenceQuery(group, () -> ofMove(tenant, group, toMemory)));
            }
        }
        return queries;
    }

    /**
     * Describes the move of a group. A move into memory counts as a loss of the group's messages, which were confirmed
     * as durable. An unavailable shard does not fail the dry run.
     */
    private Future<List<Consequence>> ofMove(TenantRecord tenant, GroupRecord group, boolean toMemory) {
        return surveys.all(group).transform(survey -> {
            String size = survey.failed() ? "its messages" : sum(survey.result(), Surveyed::bytes) + " bytes";
            List<Consequence> found = new ArrayList<>();
            found.add(Consequence.note(
                    group.name() + ": " + size + " are copied, then confirms and deliveries pause briefly"));
            if (toMemory) {
                long messages = survey.failed() ? Consequence.UNCOUNTED : sum(survey.result(), Surveyed::messages);
                found.add(Consequence.loss(
                        group.name() + ": in memory, each restart or change of leader loses all its messages"
                                + (messages > 0 ? ", and it has " + Consequence.plural(messages, "message") : ""),
                        messages));
                control.state().offboarding().items().of(tenant.id()).values().stream()
                        .filter(item -> item.home().id() == group.id())
                        .forEach(item -> found.add(DeletionConsequences.erased(item)));
            }
            return Future.succeededFuture(found);
        });
    }

    private static long sum(QueueSurvey survey, ToLongFunction<Surveyed> figure) {
        return survey.queues().stream().mapToLong(figure).sum();
    }
}
