package io.sluice.tenantmanager.rest.request;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.service.ChangeRequests;
import io.sluice.tenantmanager.service.Consequence;
import io.sluice.tenantmanager.service.Consequences;
import io.sluice.tenantmanager.service.Forecast;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers requests that change something, once it is in force or after a while. */
public final class ChangeResponder {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeResponder.class);

    private final ChangeRequests changes;

    public ChangeResponder(ChangeRequests changes) {
        this.changes = changes;
    }

    /**
     * Performs the command, or tells what it would do where the request is a dry run, and answers the view of the
     * outcome.
     */
    public void run(Request request, ControlCommand command, Function<Done, JsonObject> view) {
        run(request, command, view, done -> null);
    }

    /** Puts on record what the caller did elsewhere. */
    public void note(Request request, String action, String target, String details) {
        changes.perform(new ControlCommand.Note(action, target, details), request.requester(), 1)
                .onFailure(
                        failure -> LOG.warn("{} {} ({}) could not be put on record", action, target, details, failure));
    }

    /** @param flaw why it did not come about after all, once nothing is open any more, or null */
    public void run(
            Request request,
            ControlCommand command,
            Function<Done, JsonObject> view,
            Function<Done, @Nullable Problem> flaw) {
        if (request.dryRun() || consequences().mayDrop(command)) {
            checked(request, forecast(request, command), told -> perform(request, command, view.andThen(told), flaw));
        } else {
            perform(request, command, view, flaw);
        }
    }

    public Consequences consequences() {
        return changes.consequences();
    }

    private Future<Forecast> forecast(Request request, ControlCommand command) {
        return request.dryRun()
                ? changes.preview(command, request.requester()).map(found -> {
                    if (found.result() instanceof Done done) {
                        RetentionWarning.of(command, done.tenant()).ifPresent(request::warn);
                    }
                    return found;
                })
                : consequences().of(command, request.requester());
    }

    /**
     * Answers a dry run, or refuses a change for what it drops, or has it made.
     *
     * @param change gets a function that adds the consequences to its answer
     */
    public void checked(Request request, Future<Forecast> forecast, Consumer<UnaryOperator<JsonObject>> change) {
        forecast.compose(found -> request.offLoop(() -> {
                    if (request.dryRun()) {
                        preview(request, found);
                    } else {
                        found.refusal(request.isTrue("force"), request.isTrue("keepMessages"))
                                .ifPresentOrElse(
                                        refused -> request.refuse(Problem.of(refused)),
                                        () -> change.accept(
                                                answer -> found.consequences().isEmpty()
                                                        ? answer
                                                        : withConsequences(answer, found)));
                    }
                    return found;
                }))
                .onFailure(failure -> failed(request, failure));
    }

    private static JsonObject withConsequences(JsonObject answer, Forecast forecast) {
        return answer.put("consequences", Views.array(forecast.consequences(), each -> {
            JsonObject view = JsonObject.of("what", each.what(), "drops", each.drops());
            if (each.drops() && each.messages() != Consequence.UNCOUNTED) {
                view.put("messages", each.messages());
            }
            return each.wayBack().isEmpty() ? view : view.put("wayBack", each.wayBack());
        }));
    }

    private void perform(
            Request request,
            ControlCommand command,
            Function<Done, JsonObject> view,
            Function<Done, @Nullable Problem> flaw) {
        changes.perform(
                        command,
                        request.requester().forcing(),
                        request.asynchronous() ? 1 : ChangeRequests.CONFIRM_WAIT_MS)
                .onFailure(failure -> failed(request, failure))
                .onSuccess(outcome -> {
                    if (outcome.result() instanceof Refused refused) {
                        request.refuse(Problem.of(refused));
                    } else if (outcome.result() instanceof Done done) {
                        RetentionWarning.of(command, done.tenant()).ifPresent(request::warn);
                        answer(
                                request,
                                command,
                                done,
                                outcome.inForce(),
                                view.andThen(json -> withNotReached(json, outcome.notReached())),
                                flaw);
                    }
                });
    }

    private static JsonObject withNotReached(JsonObject answer, List<String> nodes) {
        return nodes.isEmpty() ? answer : answer.put("nodesNotReached", new JsonArray(nodes));
    }

    /** Drops the messages of a queue. */
    public void purge(Request request, ControlCommand.PurgeQueue command, JsonObject answer) {
        checked(
                request,
                forecast(request, command),
                told -> answer(request, changes.purge(command, request.requester(), false), told.apply(answer)));
    }

    /** Drops the messages of a subscription, or all of it. */
    public void drop(Request request, ControlCommand.DropSubscription command, JsonObject answer) {
        checked(
                request,
                forecast(request, command),
                told -> answer(request, changes.dropSubscription(command, request.requester()), told.apply(answer)));
    }

    private static void answer(Request request, Future<ControlResult> outcome, JsonObject answer) {
        outcome.onFailure(failure -> failed(request, failure)).onSuccess(result -> {
            if (result instanceof Refused refused) {
                request.refuse(Problem.of(refused));
            } else {
                request.answer(200, answer);
            }
        });
    }

    private static void preview(Request request, Forecast forecast) {
        ControlResult result = forecast.result();
        if (result instanceof Refused refused) {
            request.refuse(Problem.of(refused));
        } else if (result instanceof Done done) {
            request.answer(
                    200,
                    withConsequences(
                                    JsonObject.of(
                                            "dryRun",
                                            true,
                                            "created",
                                            done.created(),
                                            "changes",
                                            Views.changes(done.changes())),
                                    forecast)
                            .put("drops", forecast.consequences().stream().anyMatch(Consequence::drops))
                            .put("needsForce", forecast.consequences().stream().anyMatch(Consequence::needsForce)));
        }
    }

    private static void answer(
            Request request,
            ControlCommand command,
            Done done,
            boolean inForce,
            Function<Done, JsonObject> view,
            Function<Done, @Nullable Problem> flaw) {
        Problem problem = inForce ? flaw.apply(done) : null;
        if (problem != null) {
            request.refuse(problem);
        } else if (inForce) {
            request.answer(
                    done.created() ? 201 : 200, () -> view.apply(done).put("changes", Views.changes(done.changes())));
        } else {
            pending(request, command, done, view);
        }
    }

    private static void pending(Request request, ControlCommand command, Done done, Function<Done, JsonObject> view) {
        String target = command.target();
        int colon = target.indexOf(':');
        String see = request.caller().isOperator()
                ? "/v1/pending?tenant=" + (colon < 0 ? target : target.substring(0, colon))
                : request.ctx().request().path();
        request.ctx().response().putHeader("Location", see);
        request.answer(
                202,
                () -> view.apply(done)
                        .put("changes", Views.changes(done.changes()))
                        .put("status", "pending")
                        .put("see", see));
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
        // Names of nodes and the like are not for tenants.
        request.refuse(
                request.caller().isOperator() || problem.status() != 503
                        ? problem
                        : Problem.unavailable("it is not known whether the change was made: send the request again"));
    }
}
