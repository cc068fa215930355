package io.sluice.tenantmanager.rest.request;

import io.sluice.log.api.NotLeaderException;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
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

/** Takes requests through {@link ChangeRequests}, and answers once their change is in force, or after a while. */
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
     * Performs the command, or tells what it would do where the request is a dry run, and answers the view of the
     * outcome.
     */
    public void run(Request request, ControlCommand command, Function<Done, JsonObject> view) {
        run(request, command, view, done -> null);
    }

    /** @param flaw why it did not come about after all, once nothing is open any more, or null */
    public void run(
            Request request,
            ControlCommand command,
            Function<Done, JsonObject> view,
            Function<Done, @Nullable Problem> flaw) {
        then(request, ChangeOrder.of(command), outcome -> {
            Done done = (Done) outcome.result();
            Supplier<JsonObject> body =
                    () -> told(view.apply(done), outcome).put("changes", Views.changes(done.changes()));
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

    /** Answers a request that repeats what is in force, and so needs no command. */
    public void unchanged(Request request, int status, JsonObject view) {
        Done nothing = new Done(false, null, List.of(), List.of(), 0);
        if (request.dryRun()) {
            request.answer(200, preview(nothing, List.of()));
        } else {
            String see = request.ctx().request().path();
            request.answer(status, (status == 202 ? view.put("see", see) : view).put("changes", new JsonArray()));
        }
    }

    /** For a change whose success must mean that it is in force. It always waits, and answers 503 in place of 202. */
    public void runToTheEnd(Request request, ControlCommand command, Function<Done, JsonObject> view) {
        then(request, ChangeOrder.of(command), ChangeRequests.CONFIRM_WAIT_MS, outcome -> {
            Done done = (Done) outcome.result();
            if (outcome.confirmed()) {
                request.answer(200, told(view.apply(done), outcome).put("changes", Views.changes(done.changes())));
            } else {
                request.refuse(Problem.unavailable("the change is on record, but a shard has yet to follow:"
                        + " send the request again until it answers 200 or 404"));
            }
        });
    }

    /** For a change in shards, whose answer is known. */
    public void run(Request request, ChangeOrder order, JsonObject answer) {
        then(request, order, outcome -> request.answer(200, told(answer, outcome)));
    }

    /** Answers a refusal, a failure and a dry run itself. @param made goes on after the change */
    public void then(Request request, ChangeOrder order, Consumer<Outcome> made) {
        then(request, order, request.asynchronous() ? 1 : ChangeRequests.CONFIRM_WAIT_MS, made);
    }

    private void then(Request request, ChangeOrder order, long waitMs, Consumer<Outcome> made) {
        PerformOptions terms =
                new PerformOptions(request.dryRun(), request.isTrue("keepMessages"), true, waitMs, safety(request));
        perform(request, order, terms)
                .map(outcome -> {
                    if (outcome.result() instanceof Refused refused) {
                        request.refuse(Problem.of(refused));
                    } else if (outcome.result() instanceof Done done) {
                        if (order instanceof ChangeOrder.Logged logged) {
                            RetentionWarning.of(logged.command(), done.tenant()).ifPresent(request::warn);
                        }
                        warn(request, outcome);
                        if (terms.dryRun()) {
                            request.answer(200, () -> withUses(preview(done, outcome.consequences()), outcome));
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

    /** For one step of a request, under other terms than it names. Answers nothing. */
    public Future<Outcome> perform(Request request, ChangeOrder order, PerformOptions terms) {
        return changes.perform(order, request.requester(), terms);
    }

    /** Adds the consequences of a change to its answer. */
    public static JsonObject told(JsonObject answer, Outcome outcome) {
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

    /** Answers what went wrong behind the interface. */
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
        // For a repetition, "nothing was changed" would be true only of this attempt.
        boolean saysNothingChanged = request.caller().isOperator() && failure instanceof NotLeaderException;
        if (secrets != null && problem.status() == 503 && (secrets.mayBeRepetition() || !saysNothingChanged)) {
            secrets.refuseAsUnknown();
            return;
        }
        // Names of nodes and the like are not for tenants.
        request.refuse(
                request.caller().isOperator() || problem.status() != 503
                        ? problem
                        : Problem.unavailable("it is not known whether the change was made: send the request again"));
    }
}
