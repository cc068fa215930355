package io.sluice.tenantmanager.service;

import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * The one door for every change that an operator or a tenant's key asks for, over whatever route or protocol.
 * {@code ChangeDoorTest} refuses code that reaches the control log or changes a shard in another way. Safe for any
 * thread.
 */
public final class ChangeRequests {
    /** How long a request waits for data shards, as a rule. */
    public static final long CONFIRM_WAIT_MS = 5_000;

    /** With more partitions, checking a definition takes too long for an event loop. */
    private static final int FEW_PARTITIONS = 100;

    private static final Forecast NOT_ASKED = new Forecast(Consequences.NO_DEFINITION, List.of());

    private final ControlService control;
    private final PolicyRoutes routes;
    private final DeclaredFilters filters;
    private final PartitionPolicies policies;
    private final ReturnQuotas returns;
    private final Consequences consequences;
    private final ShardChanges inShards;
    private final AuditNotes notes;

    /** @param storedBytes of the tenant with that id, as last reported */
    public ChangeRequests(Vertx vertx, ControlService control, DataShards shards, LongUnaryOperator storedBytes) {
        this.control = control;
        this.routes = new PolicyRoutes(control, shards);
        this.filters = new DeclaredFilters(control, shards);
        this.policies = new PartitionPolicies(control, shards);
        this.returns = new ReturnQuotas(vertx, control, shards, storedBytes);
        this.consequences = new Consequences(control, shards);
        this.inShards = new ShardChanges(control.state(), shards, consequences);
        this.notes = new AuditNotes((note, by) -> control.propose(note, by.who(), by.from()));
    }

    /**
     * What became of a change, or would in a dry run.
     *
     * @param inForce whether all data shards have confirmed it
     * @param notReached the nodes that have not confirmed that they know it
     * @param count see {@link ChangeOrder.Made}
     */
    public record Outcome(
            ControlResult result,
            List<Consequence> consequences,
            boolean inForce,
            List<String> notReached,
            long count) {
        private static Outcome unmade(ControlResult result, List<Consequence> consequences) {
            return new Outcome(result, consequences, false, List.of(), 0);
        }
    }

    /** Makes the orders for what only shards have. */
    public ShardChanges inShards() {
        return inShards;
    }

    /**
     * Checks permission, validity, quota and what is dropped, then makes the change and records it. Quotas that the
     * control state or a shard can count are checked there, in the step that makes the change.
     *
     * <p>Fails as {@link ControlService#propose} does.
     */
    public Future<Outcome> perform(ChangeOrder order, Requester requester, ChangeTerms terms) {
        return obstacle(order, requester)
                .compose(obstacle -> obstacle.isPresent()
                        ? Future.succeededFuture(Outcome.unmade(obstacle.get(), List.of()))
                        : forecast(order, requester, terms)
                                .compose(forecast -> decide(order, requester, terms, forecast)));
    }

    private Future<Optional<Refused>> obstacle(ChangeOrder order, Requester requester) {
        if (order instanceof ChangeOrder.Direct direct) {
            Principal key = requester.key();
            Refused denied =
                    key == null ? null : Refused.forbidden(direct.denial().apply(key));
            return Future.succeededFuture(Optional.ofNullable(denied != null ? denied : direct.invalid()));
        }
        ControlCommand command = ((ChangeOrder.Logged) order).command();
        if (restates(order) && command instanceof ControlCommand.PutQueue put) {
            return Future.succeededFuture(Optional.ofNullable(
                    requester.refuse(put.group(), put.queue().name())));
        }
        ChangePermissions permissions = new ChangePermissions(control.state(), requester.force());
        List<Supplier<Future<Optional<Refused>>>> checks = List.of(
                () -> Future.succeededFuture(Optional.ofNullable(permissions.refuse(command, requester.key()))),
                () -> routes.check(command, requester),
                () -> filters.check(command, requester),
                () -> policies.check(command, requester),
                () -> returns.check(command, requester));
        Future<Optional<Refused>> found = Future.succeededFuture(Optional.empty());
        for (Supplier<Future<Optional<Refused>>> check : checks) {
            found = found.compose(
                    earlier -> earlier.isPresent() ? Future.succeededFuture(earlier) : step(command, check));
        }
        return found;
    }

    private Future<Forecast> forecast(ChangeOrder order, Requester requester, ChangeTerms terms) {
        if (order instanceof ChangeOrder.Direct direct) {
            Function<Requester, Future<Forecast>> forecast = terms.counts() ? direct.forecast() : null;
            return forecast == null ? Future.succeededFuture(NOT_ASKED) : forecast.apply(requester);
        }
        ControlCommand command = ((ChangeOrder.Logged) order).command();
        // Only a definition drops messages that its request does not name.
        boolean wanted = terms.counts() || NamedQueues.of(command).findAny().isPresent() && !restates(order);
        return terms.dryRun() || wanted && consequences.mayDrop(command)
                ? step(command, () -> consequences.of(command, requester))
                : Future.succeededFuture(NOT_ASKED);
    }

    private Future<Outcome> decide(ChangeOrder order, Requester requester, ChangeTerms terms, Forecast forecast) {
        Optional<Refused> refusal = onlyMakes(order) ? forecast.refusalOfNewQueue() : Optional.empty();
        if (!terms.dryRun()) {
            refusal = refusal.or(() -> forecast.refusal(requester.force(), terms.keepMessages()));
        }
        if (refusal.isPresent()) {
            return Future.succeededFuture(Outcome.unmade(refusal.get(), List.of()));
        } else if (terms.dryRun()) {
            return Future.succeededFuture(Outcome.unmade(forecast.result(), forecast.consequences()));
        }
        return order instanceof ChangeOrder.Direct direct
                ? make(direct, requester, forecast.consequences())
                : log((ChangeOrder.Logged) order, requester, terms, forecast);
    }

    private static boolean restates(ChangeOrder order) {
        return order instanceof ChangeOrder.Logged logged && logged.restates();
    }

    private static boolean isPurge(ControlCommand command) {
        return command instanceof ControlCommand.PurgeQueue
                || command instanceof ControlCommand.DropSubscription drop && !drop.delete();
    }

    private static boolean onlyMakes(ChangeOrder order) {
        return order instanceof ChangeOrder.Logged logged
                && !logged.restates()
                && logged.command() instanceof ControlCommand.PutQueue put
                && put.mode() == ControlCommand.PutQueue.Mode.CREATE;
    }

    private Future<Outcome> make(ChangeOrder.Direct order, Requester requester, List<Consequence> told) {
        return order.act().apply(requester).compose(made -> {
            Refused refused = made.refused();
            if (refused != null) {
                return Future.succeededFuture(Outcome.unmade(refused, List.of()));
            }
            Outcome outcome = new Outcome(Consequences.NO_DEFINITION, told, true, List.of(), made.count());
            return made.recorded()
                    ? notes.write(order.note(), requester).map(outcome)
                    : Future.succeededFuture(outcome);
        });
    }

    private Future<Outcome> log(ChangeOrder.Logged order, Requester requester, ChangeTerms terms, Forecast forecast) {
        ControlCommand command = order.command();
        List<Consequence> told = forecast.consequences();
        BiFunction<Done, Requester, Future<ControlResult>> atShards = order.atShards();
        // A purge is logged only for its audit record. One that finds nothing must displace none.
        Future<ControlResult> decided = isPurge(command) && forecast.countedNothing()
                ? Future.succeededFuture(forecast.result())
                : inShards.before(command)
                        .compose(ready ->
                                step(command, () -> control.propose(command, requester.who(), requester.from())));
        return decided.compose(result -> {
            if (!(result instanceof Done done) || isPlacing(command) || terms.waitMs() == 0) {
                return Future.succeededFuture(Outcome.unmade(result, told));
            }
            return atShards != null
                    ? atShards.apply(done, requester).map(last -> new Outcome(last, told, true, List.of(), 0))
                    : inForce(done, told, terms.waitMs());
        });
    }

    private Future<Outcome> inForce(Done done, List<Consequence> told, long waitMs) {
        Future<Boolean> settled =
                done.tasks().isEmpty() ? Future.succeededFuture(true) : control.settled(done.tasks(), waitMs);
        return settled.compose(
                inForce -> control.spread().map(notReached -> new Outcome(done, told, inForce, notReached, 0)));
    }

    /** A placement moves many groups, so no request waits for its end. */
    private boolean isPlacing(ControlCommand command) {
        return command instanceof PlacementCommand.PlaceTenant place
                && control.state().placements().tasks().containsKey(place.tenant());
    }

    /** Begins a step that may go through all definitions of the command and of its tenant. */
    private <T> Future<T> step(ControlCommand command, Supplier<Future<T>> step) {
        if (!Context.isOnEventLoopThread()) {
            return step.get();
        }
        TenantRecord tenant = control.state().tenant(command.target().split(":", 2)[0]);
        long partitions = tenant == null
                ? 0
                : tenant.groups().values().stream()
                        .mapToInt(group -> group.queues().size())
                        .sum();
        return partitions + NamedQueues.of(command).count() > FEW_PARTITIONS ? control.offLoop(step) : step.get();
    }
}
