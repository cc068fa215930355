package io.sluice.tenantmanager.rest.request;

import io.sluice.log.api.NotLeaderException;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.ChangeRequests.Outcome;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.change.QueueMerges;
import io.sluice.tenantmanager.service.change.SafetyOptions;
import io.sluice.tenantmanager.service.change.ShardChanges;
import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.Assumption;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the change that a request of the admin API asks for, and sends the HTTP response. Handlers build the
 * command; this class passes it to {@link ChangeRequests} with the request's options, such as {@code dryRun} and
 * {@code safe}, and converts refusals and failures to errors.
 *
 * <p>A control command is first committed in the control shard. It is <em>confirmed</em> once the affected data shards
 * have applied it too. The response waits for that, and has status 202 if it takes too long.
 */
public final class ChangeResponder {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeResponder.class);

    /** One policy or plan can cause a warning for each of thousands of queues or tenants. */
    private static final int MAX_WARNINGS = 20;

    private final ChangeRequests changes;
    private final Assumption assumed;

    public ChangeResponder(ChangeRequests changes) {
        this(changes, Assumption.NONE);
    }

    private ChangeResponder(ChangeRequests changes, Assumption assumed) {
        this.changes = changes;
        this.assumed = assumed;
    }

    /** Returns a responder whose dry runs treat these changes as made. */
    public ChangeResponder assuming(Assumption earlier) {
        return new ChangeResponder(changes, earlier);
    }

    public QueueMerges merges(Request request, ControlState state, DataShards shards) {
        return new QueueMerges(request.ctx().vertx(), state, shards, changes);
    }

    public ShardChanges inShards() {
        return changes.shardChanges();
    }

    /**
     * Performs the command, and responds with the view of its result. A dry run responds with what the command would
     * do.
     */
    public void run(Request request, ControlCommand command, Function<Done, JsonObject> view) {
        run(request, command, view, done -> null);
    }

    /**
     * Performs the command, and lets the caller turn a confirmed change into an error.
     *
     * @param flaw called once the shards have confirmed the change; returns an error if the change had no effect after
     *     all, and otherwise null
     */
    public void run(
            Request request,
            ControlCommand command,
            Function<Done, JsonObject> view,
            Function<Done, @Nullable Problem> flaw) {
        then(request, ChangeOrder.of(command), outcome -> {
            Done done = (Done) outcome.result();
            Supplier<JsonObject> body =
                    () -> withConsequences(view.apply(done), outcome).put("changes", Views.changes(done.changes()));
            Problem problem = outcome.confirmed() ? flaw.apply(done) : null;
            if (problem != null) {
                request.refuse(problem);
            } else if (outcome.confirmed()) {
                request.answer(done.created() ? 201 : 200, body);
            } else {
                pending(request, command, body);
            }
        });
    }

    /** Responds to a request that asks for what is already the case, and so needs no command. */
    public void unchanged(Request request, int status, JsonObject view) {
        Done nothing = new Done(/* created= */ false, null, List.of(), List.of(), /* index= */ 0);
        if (request.dryRun()) {
            request.answer(200, preview(nothing, List.of()));
        } else {
            String see = request.ctx().request().path();
            request.answer(status, (status == 202 ? view.put("see", see) : view).put("changes", new JsonArray()));
        }
    }

    /**
     * Performs a command for which the client must not take 202 as success. It ignores {@code Prefer: respond-async},
     * and responds with 503 if the shards do not confirm the change in time.
     */
    public void runToTheEnd(Request request, ControlCommand command, Function<Done, JsonObject> view) {
        then(request, ChangeOrder.of(command), ChangeRequests.CONFIRM_WAIT_MS, outcome -> {
            Done done = (Done) outcome.result();
            if (outcome.confirmed()) {
                request.answer(
                        200, withConsequences(view.apply(done), outcome).put("changes", Views.changes(done.changes())));
            } else {
                request.refuse(Problem.unavailable("the change is logged, but a shard has not confirmed it yet:"
                        + " send the request again until the response is 200 or 404"));
            }
        });
    }

    /** Performs a change in the data shards, and responds with the given JSON. */
    public void run(Request request, ChangeOrder order, JsonObject answer) {
        then(request, order, outcome -> request.answer(200, withConsequences(answer, outcome)));
    }

    /** Performs a change in the data shards. The response has the details, also in a dry run. */
    public void runWithDetails(Request request, ChangeOrder order, Supplier<JsonObject> details) {
        then(
                request,
                order,
                ChangeRequests.CONFIRM_WAIT_MS,
                details,
                outcome -> request.answer(200, () -> withConsequences(details.get(), outcome)));
    }

    /**
     * Performs the change. This method sends the response for a refusal, a failure or a dry run.
     *
     * @param made called in all other cases, after the change; it must send the response
     */
    public void then(Request request, ChangeOrder order, Consumer<Outcome> made) {
        then(request, order, request.asynchronous() ? 1 : ChangeRequests.CONFIRM_WAIT_MS, made);
    }

    private void then(Request request, ChangeOrder order, long waitMs, Consumer<Outcome> made) {
        then(request, order, waitMs, JsonObject::new, made);
    }

    /** @param previewed further fields of the response to a dry run */
    private void then(
            Request request, ChangeOrder order, long waitMs, Supplier<JsonObject> previewed, Consumer<Outcome> made) {
        PerformOptions options = new PerformOptions(
                request.dryRun(), request.isTrue("keepMessages"), /* reportsLosses= */ true, waitMs, safety(request));
        String tenant = request.ctx().pathParam("tenant");
        TenantRecord before = tenant == null ? null : changes.state().tenant(tenant);
        perform(request, order, options)
                .map(outcome -> {
                    if (outcome.result() instanceof Refused refused) {
                        request.refuse(Problem.of(refused));
                    } else if (outcome.result() instanceof Done done) {
                        TenantRecord after = done.tenant();
                        if (order instanceof ChangeOrder.Logged logged && after != null) {
                            QueueWarnings.add(request, logged.command(), before, after);
                        }
                        warn(request, outcome);
                        if (options.dryRun()) {
                            request.answer(
                                    200,
                                    () -> withUses(preview(done, outcome.consequences()), outcome)
                                            .mergeIn(previewed.get()));
                        } else {
                            made.accept(outcome);
                        }
                    }
                    return outcome;
                })
                .onFailure(failure -> failed(request, failure));
    }

    private static void warn(Request request, Outcome outcome) {
        List<String> warnings = outcome.uses().stream()
                .filter(UseFinding::isWarning)
                .map(UseFinding::what)
                .toList();
        warnings.stream().limit(MAX_WARNINGS).forEach(request::warn);
        if (warnings.size() > MAX_WARNINGS) {
            request.warn((warnings.size() - MAX_WARNINGS) + " further changes may do harm");
        }
    }

    private SafetyOptions safety(Request request) {
        boolean safe = request.isTrue("safe");
        return new SafetyOptions(
                safe || request.dryRun(),
                safe,
                request.isTrue("safeSettings"),
                Set.copyOf(Arrays.asList(request.parameter("allow", "").split(","))),
                assumed);
    }

    /**
     * Performs one of several changes that a request needs, with these options instead of the request's own. Sends no
     * response.
     */
    public Future<Outcome> perform(Request request, ChangeOrder order, PerformOptions options) {
        return changes.perform(order, request.requester(), options);
    }

    /**
     * Adds three lists to the response, unless they are empty: the change's consequences, such as dropped messages; the
     * items in use that it affected; and the nodes that have not confirmed it.
     */
    public static JsonObject withConsequences(JsonObject answer, Outcome outcome) {
        if (!outcome.unconfirmedNodes().isEmpty()) {
            answer.put("nodesNotReached", new JsonArray(outcome.unconfirmedNodes()));
        }
        withUses(answer, outcome);
        return outcome.consequences().isEmpty() ? answer : answer.put("consequences", view(outcome.consequences()));
    }

    private static JsonObject withUses(JsonObject answer, Outcome outcome) {
        JsonArray uses = Views.array(
                outcome.uses().stream().filter(each -> !each.isWarning()).toList(), each -> {
                    JsonObject view = JsonObject.of("item", each.item(), "what", each.what(), "known", each.known());
                    return each.tenant().isEmpty() ? view : view.put("tenant", each.tenant());
                });
        return uses.isEmpty() ? answer : answer.put("inUse", uses);
    }

    private static JsonArray view(List<Consequence> consequences) {
        return Views.array(consequences, each -> {
            JsonObject view = JsonObject.of("what", each.what(), "drops", each.drops());
            if (each.drops() && each.messages() != Consequence.UNCOUNTED) {
                view.put("messages", each.messages());
            }
            if (each.needsForce()) {
                view.put("needsForce", true);
            }
            if (!each.item().isEmpty()) {
                view.put("item", each.item());
            }
            return each.undoCommand().isEmpty() ? view : view.put("wayBack", each.undoCommand());
        });
    }

    private static JsonObject preview(Done done, List<Consequence> consequences) {
        return JsonObject.of("dryRun", true, "created", done.created(), "changes", Views.changes(done.changes()))
                .put("consequences", view(consequences))
                .put("drops", consequences.stream().anyMatch(Consequence::drops))
                .put("needsForce", consequences.stream().anyMatch(Consequence::needsForce));
    }

    private static void pending(Request request, ControlCommand command, Supplier<JsonObject> body) {
        String see = request.caller().isOperator()
                ? "/v1/pending?tenant=" + command.target().split(":", 2)[0]
                : request.ctx().request().path();
        request.ctx().response().putHeader("Location", see);
        request.answer(202, () -> body.get().put("status", "pending").put("see", see));
    }

    /** Responds to a change that failed with an exception. */
    private static void failed(Request request, Throwable failure) {
        Problem problem = Problem.of(failure);
        if (problem.status() == 500) {
            LOG.error(
                    "{} {} failed",
                    request.ctx().request().method(),
                    request.ctx().request().path(),
                    failure);
        }
        GeneratedSecrets secrets = GeneratedSecrets.of(request);
        // For a retry, "nothing was changed" would be true only of this attempt.
        boolean saysNothingChanged = request.caller().isOperator() && failure instanceof NotLeaderException;
        if (secrets != null && problem.status() == 503 && (secrets.mayBeRepetition() || !saysNothingChanged)) {
            secrets.refuseAsUnknown();
            return;
        }
        // Tenants must not see internals such as the names of nodes.
        request.refuse(
                request.caller().isOperator() || problem.status() != 503
                        ? problem
                        : Problem.unavailable("it is not known whether the change was made: send the request again"));
    }
}
