package io.sluice.tenantmanager.service.change;

import io.sluice.tenantmanager.admission.Usage;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.HeapList;
import io.sluice.tenantmanager.lists.KeyUseList;
import io.sluice.tenantmanager.lists.ZstdList;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.check.BacklogMergeCheck;
import io.sluice.tenantmanager.service.check.CompressionCheck;
import io.sluice.tenantmanager.service.check.DeclaredFilterCheck;
import io.sluice.tenantmanager.service.check.PartitionPolicyCheck;
import io.sluice.tenantmanager.service.check.PolicyRouteCheck;
import io.sluice.tenantmanager.service.check.TransactionCheck;
import io.sluice.tenantmanager.service.check.UndeleteCheck;
import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.Consequences;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inuse.Removal;
import io.sluice.tenantmanager.service.inuse.Removals;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch;
import io.sluice.tenantmanager.service.permission.ChangePermissions;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Checks, makes and audits every administrative change that an operator or a tenant's API key requests, over any route
 * or protocol. A caller describes the change as a {@link ChangeOrder}, and passes it to {@link #perform}.
 * {@code ChangeDoorTest} fails if other code appends a request to the control log, or changes a shard. Safe for any
 * thread.
 */
public final class ChangeRequests {
    /** The default time for which a request waits for the confirmation of the data shards. */
    public static final long CONFIRM_WAIT_MS = PartitionCalls.TIMEOUT_MS;

    /**
     * If the tenant and the command together have more partitions than this, checking takes too long for an event loop.
     */
    private static final int FEW_PARTITIONS = 100;

    private static final Forecast NOT_ASKED = new Forecast(Consequences.NO_DEFINITION, List.of());

    private final ControlService control;
    private final PolicyRouteCheck routes;
    private final DeclaredFilterCheck filters;
    private final BacklogMergeCheck merges;
    private final PartitionPolicyCheck policies;
    private final UndeleteCheck undeletions;
    private final TransactionCheck transactions;
    private final CompressionCheck compression;
    private final Consequences consequences;
    private final Removals removals;
    private final ShardChanges shardChanges;
    private final AuditWriter audit;

    /** The queries that the checks send to all nodes. */
    public record NodeQueries(KeyUseList keys, ZstdList zstd, HeapList heap) {}

    /** @param usage returns the last reported usage of the tenant with that id */
    public ChangeRequests(
            Vertx vertx,
            ControlService control,
            DataShards shards,
            LongFunction<Usage> usage,
            NodeQueries nodes,
            Samples samples) {
        this.control = control;
        this.routes = new PolicyRouteCheck(control, shards);
        this.filters = new DeclaredFilterCheck(control, shards);
        this.merges = new BacklogMergeCheck(
                control, shards, nodes.heap, id -> usage.apply(id).storageBytes());
        this.policies = new PartitionPolicyCheck(control, shards);
        this.undeletions =
                new UndeleteCheck(vertx, control, shards, id -> usage.apply(id).storageBytes());
        this.transactions = new TransactionCheck(control, shards);
        this.compression = new CompressionCheck(control, nodes.zstd);
        this.consequences = new Consequences(control, shards);
        this.removals = new Removals(new ShardUseSearch(control, shards), nodes.keys, samples, usage);
        this.shardChanges = new ShardChanges(control.state(), shards, consequences, removals, control.definitions());
        this.audit = new AuditWriter((note, by) -> control.propose(note, by.auditName(), by.from()));
    }

    /**
     * The outcome of a change, or its predicted outcome in a dry run.
     *
     * @param confirmed whether all data shards have confirmed the change
     * @param unconfirmedNodes the nodes that have not confirmed that they have applied it
     * @param count the number of affected messages; see {@link ChangeOrder.DirectResult}
     * @param uses the findings on items in use that the change affects
     */
    public record Outcome(
            ControlResult result,
            List<Consequence> consequences,
            boolean confirmed,
            List<String> unconfirmedNodes,
            long count,
            List<UseFinding> uses) {
        private Outcome(
                ControlResult result,
                List<Consequence> consequences,
                boolean inForce,
                List<String> notReached,
                long count) {
            this(result, consequences, inForce, notReached, count, List.of());
        }

        private Outcome with(List<UseFinding> found) {
            return new Outcome(result, consequences, confirmed, unconfirmedNodes, count, found);
        }

        private static Outcome unmade(ControlResult result, List<Consequence> consequences) {
            return new Outcome(result, consequences, /* inForce= */ false, List.of(), /* count= */ 0);
        }
    }

    public ControlState state() {
        return control.state();
    }

    /** Returns the builder of the orders for state that only the data shards have. */
    public ShardChanges shardChanges() {
        return shardChanges;
    }

    /**
     * Checks a change's permission, validity and quotas, and which messages it drops. Unless it is refused or a dry
     * run, then makes the change and audits it. Most quotas are checked only in that last step, by the shard that
     * counts them.
     *
     * <p>Fails as {@link ControlService#propose} does.
     */
    public Future<Outcome> perform(ChangeOrder order, Requester requester, PerformOptions options) {
        Steps steps = order instanceof ChangeOrder.Direct direct
                ? new DirectSteps(direct, requester, options)
                : new LoggedSteps((ChangeOrder.Logged) order, requester, options);
        return steps.obstacle()
                .compose(obstacle -> obstacle.isPresent()
                        ? Future.succeededFuture(Outcome.unmade(obstacle.get(), List.of()))
                        : forecast(steps, requester, options.safety())
                                .compose(forecast -> decide(steps, requester, options, forecast)
                                        .map(outcome -> outcome.with(forecast.uses()))));
    }

    /**
     * Counts the messages that the change drops, and then searches for items in use. In this order, a message that
     * arrives after the count still shows up as a use.
     */
    private static Future<Forecast> forecast(Steps steps, Requester requester, SafetyOptions safety) {
        return steps.forecast()
                .compose(counted -> safety.reportsUses() && counted.result() instanceof Done
                        ? steps.removal(counted.result())
                                .compose(removal -> removal.addTo(counted, requester))
                                .map(safety::select)
                        : Future.succeededFuture(counted));
    }

    private static Future<Outcome> decide(Steps steps, Requester requester, PerformOptions options, Forecast forecast) {
        Optional<Refused> refusal = steps.onlyCreates() ? forecast.refusalOfNewQueue() : Optional.empty();
        if (!options.dryRun()) {
            refusal = refusal.or(() -> forecast.refusal(requester.force(), options.keepMessages()))
                    .or(() -> options.safety().refusal(forecast));
        }
        if (refusal.isPresent()) {
            return Future.succeededFuture(Outcome.unmade(refusal.get(), List.of()));
        }
        return options.dryRun()
                ? Future.succeededFuture(Outcome.unmade(forecast.result(), forecast.consequences()))
                : steps.make(forecast);
    }

    /** The steps of {@link #perform} that differ between the two kinds of {@link ChangeOrder}. */
    private interface Steps {
        Future<Optional<Refused>> obstacle();

        Future<Forecast> forecast();

        Future<Removal> removal(ControlResult foreseen);

        /** Returns whether the request only creates a queue, and so does not consent to any loss. */
        boolean onlyCreates();

        Future<Outcome> make(Forecast forecast);
    }

    private final class DirectSteps implements Steps {
        private final ChangeOrder.Direct order;
        private final Requester requester;
        private final PerformOptions options;

        DirectSteps(ChangeOrder.Direct order, Requester requester, PerformOptions options) {
            this.order = order;
            this.requester = requester;
            this.options = options;
        }

        @Override
        public Future<Optional<Refused>> obstacle() {
            Principal key = requester.key();
            Refused denied =
                    key == null ? null : Refused.forbidden(order.denial().apply(key));
            Function<Requester, Future<Optional<Refused>>> other = order.obstacle();
            return denied != null || other == null
                    ? Future.succeededFuture(Optional.ofNullable(denied))
                    : other.apply(requester);
        }

        @Override
        public Future<Forecast> forecast() {
            Function<Requester, Future<Forecast>> forecast = options.reportsLosses() ? order.forecast() : null;
            return forecast == null ? Future.succeededFuture(NOT_ASKED) : forecast.apply(requester);
        }

        @Override
        public Future<Removal> removal(ControlResult foreseen) {
            return Future.succeededFuture(order.removal());
        }

        @Override
        public boolean onlyCreates() {
            return false;
        }

        @Override
        public Future<Outcome> make(Forecast forecast) {
            return order.act().apply(requester).compose(made -> {
                Refused refused = made.refused();
                if (refused != null) {
                    return Future.succeededFuture(Outcome.unmade(refused, List.of()));
                }
                Outcome outcome = new Outcome(
                        Consequences.NO_DEFINITION,
                        forecast.consequences(),
                        /* inForce= */ true,
                        List.of(),
                        made.count());
                return made.recorded()
                        ? audit.write(order.note(), requester).map(outcome)
                        : Future.succeededFuture(outcome);
            });
        }
    }

    private final class LoggedSteps implements Steps {
        private final ChangeOrder.Logged order;
        private final ControlCommand command;
        private final Requester requester;
        private final PerformOptions options;

        LoggedSteps(ChangeOrder.Logged order, Requester requester, PerformOptions options) {
            this.order = order;
            this.command = order.command();
            this.requester = requester;
            this.options = options;
        }

        @Override
        public Future<Optional<Refused>> obstacle() {
            if (order.restates() && command instanceof ControlCommand.PutQueue put) {
                return Future.succeededFuture(Optional.ofNullable(
                        requester.refusalToManage(put.group(), put.queue().name())));
            }
            ChangePermissions permissions = new ChangePermissions(control.state(), requester.force());
            List<Supplier<Future<Optional<Refused>>>> checks = List.of(
                    () -> Future.succeededFuture(Optional.ofNullable(permissions.refuse(command, requester.key()))),
                    () -> routes.check(command, requester),
                    () -> filters.check(command, requester),
                    () -> merges.check(command),
                    () -> policies.check(command, requester),
                    () -> transactions.check(command, requester),
                    () -> undeletions.check(command, requester),
                    () -> compression.check(command));
            Future<Optional<Refused>> found = Future.succeededFuture(Optional.empty());
            for (Supplier<Future<Optional<Refused>>> check : checks) {
                found = found.compose(
                        earlier -> earlier.isPresent() ? Future.succeededFuture(earlier) : step(command, check));
            }
            return found;
        }

        @Override
        public Future<Forecast> forecast() {
            // Only a definition drops messages that its request does not name.
            boolean wanted =
                    options.reportsLosses() || NamedQueues.of(command).findAny().isPresent() && !order.restates();
            return options.dryRun() || options.safety().reportsUses() || wanted && consequences.mayDrop(command)
                    ? step(
                            command,
                            () -> consequences.of(
                                    command,
                                    requester,
                                    options.safety().assumed().unshared()))
                    : Future.succeededFuture(NOT_ASKED);
        }

        @Override
        public Future<Removal> removal(ControlResult foreseen) {
            return step(
                    command,
                    () -> Future.succeededFuture(
                            removals.of(command, foreseen, options.safety().assumed())));
        }

        @Override
        public boolean onlyCreates() {
            return !order.restates()
                    && command instanceof ControlCommand.PutQueue put
                    && put.mode() == ControlCommand.PutQueue.Mode.CREATE;
        }

        @Override
        public Future<Outcome> make(Forecast forecast) {
            List<Consequence> predicted = forecast.consequences();
            BiFunction<Done, Requester, Future<ControlResult>> atShards = order.atShards();
            // A purge is appended only for its audit record. The audit log is limited, so a purge that finds no
            // messages is not appended.
            Future<ControlResult> decided = isPurge(command) && forecast.countedNothing()
                    ? Future.succeededFuture(forecast.result())
                    : shardChanges
                            .before(command)
                            .compose(ready -> step(
                                    command, () -> control.propose(command, requester.auditName(), requester.from())));
            return decided.compose(result -> {
                if (!(result instanceof Done done) || isPlacing(command) || options.waitMs() == 0) {
                    return Future.succeededFuture(Outcome.unmade(result, predicted));
                }
                return atShards != null
                        ? atShards.apply(done, requester)
                                .map(last ->
                                        new Outcome(last, predicted, /* inForce= */ true, List.of(), /* count= */ 0))
                        : inForce(done, predicted, options.waitMs());
            });
        }
    }

    private static boolean isPurge(ControlCommand command) {
        return command instanceof ControlCommand.PurgeQueue
                || command instanceof ControlCommand.DropSubscription drop && !drop.delete();
    }

    private Future<Outcome> inForce(Done done, List<Consequence> predicted, long waitMs) {
        Future<Boolean> settled =
                done.tasks().isEmpty() ? Future.succeededFuture(true) : control.awaitTasks(done.tasks(), waitMs);
        return settled.compose(inForce -> control.awaitOtherNodes()
                .map(notReached -> new Outcome(done, predicted, inForce, notReached, /* count= */ 0)));
    }

    /** Returns whether the command has started to move a tenant's groups to other shards. No request waits for that. */
    private boolean isPlacing(ControlCommand command) {
        return command instanceof PlacementCommand.PlaceTenant place
                && control.state().placements().tasks().containsKey(place.tenant());
    }

    /**
     * Runs a step that may iterate over all definitions of the command and of its tenant. If there are many, it moves
     * the step from the event loop to a worker thread.
     */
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
        return partitions + NamedQueues.of(command).count() > FEW_PARTITIONS ? control.runOnWorker(step) : step.get();
    }
}
