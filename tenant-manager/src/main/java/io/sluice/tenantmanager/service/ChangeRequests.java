package io.sluice.tenantmanager.service;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes that the operator or a tenant's key asks for, over whatever protocol: checked, logged, and waited for until
 * they are in force. Safe for any thread.
 */
public final class ChangeRequests {
    /** How long a request waits for data shards, as a rule. */
    public static final long CONFIRM_WAIT_MS = 5_000;

    /** With more partitions, checking a definition takes too long for an event loop. */
    private static final int FEW_PARTITIONS = 100;

    final TruncationNotes truncations;

    private final ControlService control;
    private final DataShards shards;
    private final DeclaredFilters filters;
    private final Consequences consequences;

    public ChangeRequests(ControlService control, DataShards shards) {
        this.control = control;
        this.shards = shards;
        this.truncations = new TruncationNotes(control);
        this.filters = new DeclaredFilters(control, shards);
        this.consequences = new Consequences(control, shards);
    }

    /**
     * @param inForce whether all data shards have confirmed it
     * @param notReached the nodes that have not confirmed that they know it
     */
    public record Outcome(ControlResult result, boolean inForce, List<String> notReached) {}

    /** The partitions that a tenant's address means now. */
    List<QueuePart> parts(String tenantName, QueueAddress address) {
        TenantRecord tenant = control.state().tenant(tenantName);
        return tenant == null ? List.of() : tenant.parts(address.group(), address.queue());
    }

    public Consequences consequences() {
        return consequences;
    }

    /** What the command would do now; changes nothing. */
    public Future<Forecast> preview(ControlCommand command, Requester requester) {
        return refusal(command, requester)
                .compose(refused -> refused.isPresent()
                        ? Future.succeededFuture(new Forecast(refused.get(), List.of()))
                        : step(command, () -> consequences.of(command, requester)));
    }

    /** Fails as {@link ControlService#propose} does. @param waitMs longest wait for data shards */
    public Future<Outcome> perform(ControlCommand command, Requester requester, long waitMs) {
        return propose(command, requester).compose(result -> {
            if (!(result instanceof Done done) || isPlacing(command)) {
                return Future.succeededFuture(new Outcome(result, false, List.of()));
            }
            Future<Boolean> settled =
                    done.tasks().isEmpty() ? Future.succeededFuture(true) : control.settled(done.tasks(), waitMs);
            return settled.compose(
                    inForce -> control.spread().map(notReached -> new Outcome(result, inForce, notReached)));
        });
    }

    /** A placement moves many groups, so no request waits for its end. */
    private boolean isPlacing(ControlCommand command) {
        return command instanceof PlacementCommand.PlaceTenant place
                && control.state().placements().tasks().containsKey(place.tenant());
    }

    private Future<ControlResult> propose(ControlCommand command, Requester requester) {
        return refusal(command, requester)
                .compose(refused -> refused.isPresent()
                        ? Future.succeededFuture(refused)
                        : step(command, () -> consequences.checkForm(command, requester)))
                .compose(refused -> refused.isPresent()
                        ? Future.succeededFuture(refused.get())
                        : step(command, () -> control.propose(command, requester.who(), requester.from())));
    }

    private Future<Optional<Refused>> refusal(ControlCommand command, Requester requester) {
        Refused refused = requester.refuse(command);
        return refused != null
                ? Future.succeededFuture(Optional.of(refused))
                : step(command, () -> filters.check(command, requester))
                        .compose(found -> found.isPresent()
                                ? Future.succeededFuture(found)
                                : step(
                                        command,
                                        () -> new PartitionPolicies(control, shards).check(command, requester)));
    }

    /** Begins a step that may go through all definitions of the command's tenant. */
    private <T> Future<T> step(ControlCommand command, Supplier<Future<T>> step) {
        TenantRecord tenant = NamedQueues.of(command).findAny().isEmpty()
                ? null
                : control.state().tenant(command.target().split(":", 2)[0]);
        boolean large = tenant != null
                && tenant.groups().values().stream()
                                .mapToInt(group -> group.queues().size())
                                .sum()
                        > FEW_PARTITIONS;
        return large ? control.offLoop(step) : step.get();
    }

    /** Drops the messages of a queue. @param anew see {@link DataShards#purgeQueue} */
    public Future<ControlResult> purge(ControlCommand.PurgeQueue command, Requester requester, boolean anew) {
        boolean firstAlone = Partitions.numberIn(command.group()) == 0;
        return drop(command, command.group(), command.queue(), requester, at -> {
            // What waits in partition 0 for the others stays.
            Future<?> purged = firstAlone
                    ? shards.tell(
                                    at.group.shard(),
                                    new PurgeQueueCommand(at.done.index(), at.queue.id(), anew)
                                            .forGroup(at.tenant.id(), at.group.id())
                                            .placed())
                            .compose(refusal -> refusal.isEmpty()
                                    ? Future.succeededFuture()
                                    : Future.failedFuture(refusal.get().message()))
                    : shards.purgeQueue(
                            at.group.shard(), at.tenant.id(), at.group.id(), at.done.index(), at.queue.id(), anew);
            return purged.<ControlResult>map(at.done);
        });
    }

    /** Drops the messages of a subscription, or all of it. */
    public Future<ControlResult> dropSubscription(ControlCommand.DropSubscription command, Requester requester) {
        String name = command.subscription();
        String address = command.group() + "/" + command.queue();
        Refused unknown = new Refused(Reason.NOT_FOUND, "", "queue " + address + " has no subscription '" + name + "'");
        return drop(
                command,
                command.group(),
                command.queue(),
                requester,
                at -> shards.dropSubscription(
                                at.group.shard(), at.tenant.id(), at.group.id(), at.queue.id(), name, command.delete())
                        .<ControlResult>map(known -> known ? at.done : unknown));
    }

    /** A partition that a command is about, as it was when that was decided. */
    private record Decided(Done done, TenantRecord tenant, GroupRecord group, QueueRecord queue) {}

    /** On record first, then once at the shard: sent again later it would drop messages that came after. */
    private Future<ControlResult> drop(
            ControlCommand command,
            String group,
            String queue,
            Requester requester,
            Function<Decided, Future<ControlResult>> atShard) {
        return propose(command, requester).compose(result -> {
            if (!(result instanceof Done done)) {
                return Future.succeededFuture(result);
            }
            TenantRecord tenant = Objects.requireNonNull(done.tenant());
            List<QueuePart> parts = tenant.parts(group, queue);
            Function<QueuePart, Future<ControlResult>> call =
                    part -> atShard.apply(new Decided(done, tenant, part.group(), part.queue()));
            // Partition 0 comes first: it forwards messages, and tells new consumers which subscriptions exist.
            return PartitionCalls.each(parts.subList(0, 1), call)
                    .compose(first -> PartitionCalls.each(parts.subList(1, parts.size()), call)
                            .map(others -> others.stream()
                                    .filter(Done.class::isInstance)
                                    .findAny()
                                    .orElse(first.get(0))))
                    .otherwise(failure -> requester.unanswered(parts.get(0).group(), failure));
        });
    }
}
