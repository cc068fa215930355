package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.EndSessionStateCommand;
import io.sluice.queuegroups.api.command.ExpectLockoutCommand;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.MoveLinkCursorCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SetModeCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.Direct;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.forecast.Consequences;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.sluice.tenantmanager.service.inuse.Removals;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch;
import io.sluice.tenantmanager.service.permission.ChangePermissions;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.service.reconcile.SiblingDefinitions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link ChangeOrder}s for state that only the data shards have: messages, subscriptions, transactions, the
 * temporary queues that clients create, and the stored sessions of clients. The methods that return an order change
 * nothing; the caller passes it to {@link ChangeRequests#perform}. Safe for any thread.
 */
public final class ShardChanges {
    private static final int LOCKOUT_WITHIN_MS = 20_000;
    private static final long ANNOUNCE_WAIT_MS = 1_000;

    private final ControlState state;
    private final DataShards shards;
    private final Consequences consequences;
    private final Removals removals;
    private final ShardUseSearch uses;
    private final SiblingDefinitions definitions;

    ShardChanges(
            ControlState state,
            DataShards shards,
            Consequences consequences,
            Removals removals,
            SiblingDefinitions definitions) {
        this.state = state;
        this.shards = shards;
        this.consequences = consequences;
        this.removals = removals;
        this.uses = removals.search();
        this.definitions = definitions;
    }

    public RoutingChanges routing() {
        return new RoutingChanges(state, shards, consequences, removals, definitions);
    }

    /**
     * If the command suspends or soft-deletes a tenant, announces to its groups that their clients will be
     * disconnected. Their auto-delete queues would otherwise be deleted with their last consumer. The future never
     * fails, since an unavailable shard must not prevent the command.
     */
    Future<?> before(ControlCommand command) {
        boolean locksOut = command instanceof ControlCommand.SuspendTenant suspend && suspend.suspended()
                || command instanceof OffboardingCommand.RetireTenant retire && retire.keepMs() > 0;
        TenantRecord tenant = locksOut ? state.tenant(command.target()) : null;
        if (tenant == null || !state.has(FormatFeature.EXPIRY_HOLDS)) {
            return Future.succeededFuture();
        }
        ExpectLockoutCommand expect = new ExpectLockoutCommand(LOCKOUT_WITHIN_MS);
        return Future.join(tenant.groups().values().stream()
                        .map(group -> shards.tell(group.shard(), expect.forGroup(tenant.id(), group.id())))
                        .toList())
                .timeout(ANNOUNCE_WAIT_MS, TimeUnit.MILLISECONDS)
                .otherwiseEmpty();
    }

    /**
     * Returns the order that drops the messages of a queue.
     *
     * @param anew whether the purge also drops pulled, unacked messages, and resets the queue's duplicate detection
     */
    public ChangeOrder purge(ControlCommand.PurgeQueue command, boolean anew) {
        boolean firstAlone = Partitions.numberIn(command.group()) == 0;
        return drop(command, command.group(), command.queue(), (done, part) -> {
            long tenantId = Objects.requireNonNull(done.tenant()).id();
            GroupRecord group = part.group();
            // A purge of partition 0 alone keeps the messages that wait there to be forwarded to other partitions.
            Future<?> purged = firstAlone
                    ? shards.tell(
                                    group.shard(),
                                    new PurgeQueueCommand(
                                                    done.index(), part.queue().id(), anew)
                                            .forGroup(tenantId, group.id())
                                            .forPartitionZero())
                            .compose(refusal -> refusal.isEmpty()
                                    ? Future.succeededFuture()
                                    : Future.failedFuture(refusal.get().message()))
                    : shards.purgeQueue(
                            group.shard(),
                            tenantId,
                            group.id(),
                            done.index(),
                            part.queue().id(),
                            anew);
            return purged.<ControlResult>map(done);
        });
    }

    /** Returns the order that purges or deletes a subscription. */
    public ChangeOrder dropSubscription(ControlCommand.DropSubscription command) {
        String name = command.subscription();
        Refused unknown = noSubscription(command.group() + "/" + command.queue(), name);
        return drop(
                command,
                command.group(),
                command.queue(),
                (done, part) -> shards.dropSubscription(
                                part.group().shard(),
                                Objects.requireNonNull(done.tenant()).id(),
                                part.group().id(),
                                part.queue().id(),
                                name,
                                command.delete())
                        .<ControlResult>map(known -> known ? done : unknown));
    }

    public static Refused noSubscription(String address, String name) {
        return Refused.notFound("queue " + address + " has no subscription '" + name + "'");
    }

    /**
     * Returns an order that appends the command to the control log, and then calls each partition's shard at most once.
     * A later retry would drop messages that have arrived in the meantime.
     */
    private static ChangeOrder drop(
            ControlCommand command,
            String group,
            String queue,
            BiFunction<Done, QueuePart, Future<ControlResult>> atShard) {
        return new ChangeOrder.Logged(
                command,
                (done, requester) -> {
                    List<QueuePart> parts =
                            Objects.requireNonNull(done.tenant()).parts(group, queue);
                    Function<QueuePart, Future<ControlResult>> call = part -> atShard.apply(done, part);
                    // Partition 0 comes first: it forwards messages, and new consumers get the list of subscriptions
                    // from it.
                    return PartitionCalls.each(parts.subList(0, 1), call)
                            .compose(first -> PartitionCalls.each(parts.subList(1, parts.size()), call)
                                    .map(others -> others.stream()
                                            .filter(Done.class::isInstance)
                                            .findAny()
                                            .orElse(first.get(0))))
                            .otherwise(failure ->
                                    requester.shardUnavailable(parts.get(0).group(), failure));
                },
                false);
    }

    /**
     * Returns the order that pauses or resumes a subscription.
     *
     * @param parts all partitions of its queue, or one
     */
    public ChangeOrder pause(TenantRecord tenant, List<QueuePart> parts, String name, boolean paused) {
        String address = QueuePart.addressOf(parts);
        return new Direct(
                new Note(
                        paused ? "pause subscription" : "resume subscription",
                        tenant.name() + ":" + address + "/" + name,
                        ""),
                managing(parts),
                null,
                null,
                refusingIfUnavailable(
                        parts.get(0).group(),
                        () -> PartitionCalls.each(
                                        parts,
                                        part -> shards.pauseSubscription(
                                                part.group().shard(),
                                                tenant.id(),
                                                part.group().id(),
                                                part.queue().id(),
                                                name,
                                                paused))
                                .map(known -> known.contains(true)
                                        ? DirectResult.CHANGED
                                        : DirectResult.of(noSubscription(address, name)))));
    }

    /**
     * Returns the order that makes a link skip a message that its target queue refuses. A link copies another tenant's
     * stream into a queue of the tenant {@code reader}.
     *
     * @param target the partition that the step names
     */
    public ChangeOrder skip(TenantRecord reader, String link, QueuePart target, LinkStep step) {
        String message = "offset " + (step.next() - 1) + " of partition " + step.partition();
        ShardCommand move = new MoveLinkCursorCommand(step)
                .forGroup(reader.id(), target.group().id());
        return new Direct(
                new Note("skip message", reader.name() + ":" + link, message),
                managing(List.of(target)),
                null,
                null,
                refusingIfUnavailable(
                        target.group(),
                        () -> PartitionCalls.withTimeout(
                                        target.group(),
                                        shards.tell(target.group().shard(), move))
                                .map(refusal -> refusal.isEmpty()
                                        ? DirectResult.CHANGED
                                        : DirectResult.of(Refused.conflict(
                                                "offset",
                                                message + " was not skipped: "
                                                        + refusal.get().message())))));
    }

    /** Returns the order that moves a stream's subscription to another position. */
    public ChangeOrder seek(TenantRecord tenant, List<QueuePart> parts, String name, StartPosition to) {
        return new Direct(
                new Note(
                        "seek subscription", tenant.name() + ":" + QueuePart.addressOf(parts) + "/" + name, "to " + to),
                managing(parts),
                null,
                requester -> consequences.ofSeek(tenant.name(), parts, name, to, requester),
                refusingIfUnavailable(
                        parts.get(0).group(),
                        () -> PartitionCalls.each(
                                        parts,
                                        part -> shards.seek(
                                                part.group().shard(),
                                                tenant.id(),
                                                part.group().id(),
                                                new SeekCommand(part.queue().id(), name, to)))
                                .map(answers -> changedIfKnown("to", answers))));
    }

    public OffsetReset resetOffsets(OffsetReset.Wanted wanted) {
        return new OffsetReset(state, shards, wanted);
    }

    /**
     * Returns the order that changes the mode of a subscription.
     *
     * @param parts all partitions of its queue, or one
     */
    public ChangeOrder setMode(TenantRecord tenant, List<QueuePart> parts, String name, SubscriptionMode mode) {
        Function<QueuePart, ShardCommand> command =
                part -> new SetModeCommand(part.queue().id(), mode, name)
                        .forGroup(tenant.id(), part.group().id());
        return new Direct(
                new Note(
                        "change subscription",
                        tenant.name() + ":" + QueuePart.addressOf(parts) + "/" + name,
                        "mode " + mode.label()),
                managing(parts),
                null,
                null,
                refusingIfUnavailable(
                        parts.get(0).group(),
                        () -> PartitionCalls.each(
                                        parts, part -> shards.tell(part.group().shard(), command.apply(part)))
                                .map(answers -> changedIfKnown("mode", namingPartitions(parts, answers, mode)))));
    }

    /**
     * Adds to each refusal which partition has refused, and which partitions now have the mode. Each partition decides
     * independently.
     */
    private static List<Optional<ShardEvent.Failed>> namingPartitions(
            List<QueuePart> parts, List<Optional<ShardEvent.Failed>> answers, SubscriptionMode mode) {
        String changed = IntStream.range(0, parts.size())
                .filter(i -> answers.get(i).isEmpty())
                .mapToObj(i -> String.valueOf(parts.get(i).number()))
                .collect(Collectors.joining(", "));
        String others = "; the partitions that have mode " + mode.label() + " now: " + changed;
        return changed.isEmpty()
                ? answers
                : IntStream.range(0, parts.size())
                        .mapToObj(i -> answers.get(i)
                                .map(failed -> new ShardEvent.Failed(
                                        failed.sender(),
                                        failed.type(),
                                        failed.code(),
                                        "partition " + parts.get(i).number() + ": " + failed.message() + others)))
                        .toList();
    }

    /**
     * Returns the first refusal, or else success. NOT_FOUND counts only if no partition has succeeded, because a
     * subscription need not exist in all partitions.
     */
    private static DirectResult changedIfKnown(String field, List<Optional<ShardEvent.Failed>> answers) {
        boolean known = answers.contains(Optional.empty());
        return answers.stream()
                .flatMap(Optional::stream)
                .filter(failed -> !known || failed.code() != ErrorCode.NOT_FOUND)
                .findFirst()
                .map(failed -> DirectResult.of(
                        switch (failed.code()) {
                            case NOT_FOUND -> Refused.notFound(failed.message());
                            case ALREADY_EXISTS -> Refused.conflict(field, failed.message());
                            default -> Refused.invalid(field, failed.message());
                        }))
                .orElse(DirectResult.CHANGED);
    }

    /**
     * Returns the order that removes the messages before an offset from one partition of a stream. The count in its
     * result is the first offset afterwards.
     *
     * @param isDue returns whether this truncation gets an audit record
     */
    public ChangeOrder truncate(TenantRecord tenant, QueuePart part, long offset, Predicate<Note> isDue) {
        GroupRecord group = part.group();
        String stream = Partitions.home(group.name()) + "/" + part.queue().name();
        Note note = new Note(
                "delete records",
                tenant.name() + ":" + stream,
                "of " + stream + "; repeats within a day may be left out");
        return new Direct(
                note,
                managing(List.of(part)),
                null,
                null,
                refusingIfUnavailable(
                        group,
                        () -> shards.truncate(
                                        group.shard(),
                                        tenant.id(),
                                        group.id(),
                                        new TruncateCommand(part.queue().id(), offset))
                                .map(first -> new DirectResult(null, first > 0 && isDue.test(note), first))));
    }

    /**
     * Returns the order that aborts a Kafka transaction, as its timeout would.
     *
     * @param instance see {@link TransactionPage.Row#instance}; null for the transaction that is open now
     */
    public ChangeOrder abortTransaction(TenantRecord tenant, GroupRecord home, String id, @Nullable String instance) {
        String quoted = TransactionReader.quote(id);
        DirectResult ended = DirectResult.of(Refused.notFound("transaction " + quoted + " of group '" + home.name()
                + "' is unknown or has ended, or has another instance now: list the transactions again"));
        Function<TransactionPage.Row, Future<DirectResult>> abort = row -> {
            var command = new TransactCommand(TransactionStep.forceAbort(id, row.writer(), row.number()));
            return PartitionCalls.withTimeout(home, shards.tell(home.shard(), command.forGroup(tenant.id(), home.id())))
                    .compose(refusal -> refusal.isPresent() && refusal.get().code() != ErrorCode.NOT_FOUND
                            ? Future.failedFuture(refusal.get().message())
                            : Future.succeededFuture(refusal.isPresent() ? ended : DirectResult.CHANGED));
        };
        return new Direct(
                new Note("abort transaction", tenant.name() + ":" + home.name(), "transactional id " + quoted),
                key -> ChangePermissions.deniedManage(key, home.name(), "*"),
                null,
                null,
                refusingIfUnavailable(
                        home,
                        () -> new TransactionReader(state, shards)
                                .open(home, id)
                                .compose(found -> found.filter(
                                                row -> instance == null || instance.equals(row.instance()))
                                        .map(abort)
                                        .orElse(Future.succeededFuture(ended)))));
    }

    public ChangeOrder endSessionState(TenantRecord tenant, GroupRecord group, long sessionStateId) {
        return inGroup(
                new Local(tenant, group, "presence", "session state", Long.toString(sessionStateId), "*"),
                "delete",
                new EndSessionStateCommand(sessionStateId).forGroup(tenant.id(), group.id()),
                requester -> consequences.ofEndingSessionState(group, sessionStateId, requester));
    }

    public ChangeOrder deleteTemporary(TenantRecord tenant, GroupRecord group, String name) {
        return inGroup(
                        new Local(tenant, group, "local queue", "temporary queue", name, name),
                        "delete",
                        DeclareCommand.deletion(name).forGroup(tenant.id(), group.id()),
                        requester -> consequences.ofDeletingTemporary(group, name, requester))
                .removing(uses.ofTemporary(tenant, group, name, /* deletes= */ true));
    }

    public ChangeOrder purgeTemporary(TenantRecord tenant, GroupRecord group, String name) {
        return inGroup(
                        new Local(tenant, group, "local queue", "temporary queue", name, name),
                        "purge",
                        new PurgeQueueCommand(
                                        /* controlIndex= */ 0, LocalQueueIds.of(group.id(), name), /* anew= */ false)
                                .forGroup(tenant.id(), group.id()),
                        requester -> consequences.ofPurgingTemporary(group, name, requester))
                .removing(uses.ofTemporary(tenant, group, name, /* deletes= */ false));
    }

    /**
     * A temporary queue or a session state that a request changes.
     *
     * @param kind its kind, as the audit log names it
     * @param noun its kind, as errors name it
     * @param managed the queue name for which an API key needs the permission to manage
     */
    private record Local(
            TenantRecord tenant, GroupRecord group, String kind, String noun, String name, String managed) {}

    private Direct inGroup(
            Local local, String verb, ShardCommand command, Function<Requester, Future<Forecast>> forecast) {
        GroupRecord group = local.group;
        DirectResult unknown = DirectResult.of(
                Refused.notFound("group '" + group.name() + "' has no " + local.noun + " '" + local.name + "'"));
        return new Direct(
                new Note(verb + " " + local.kind, local.tenant.name() + ":" + group.name() + "/" + local.name, ""),
                key -> ChangePermissions.deniedManage(key, group.name(), local.managed),
                null,
                forecast,
                refusingIfUnavailable(
                        group,
                        () -> PartitionCalls.withTimeout(group, shards.tell(group.shard(), command))
                                .map(refusal -> refusal.isPresent() ? unknown : DirectResult.CHANGED)));
    }

    /**
     * Returns an order that changes nothing, but has the checks and the forecast of soft-deleting a temporary queue.
     * That deletion takes several steps, and this order lets it be refused before the first.
     */
    public ChangeOrder checkSoftDeleteTemporary(TenantRecord tenant, SoftDeleteCommand.RetireItem retire) {
        return new Direct(
                new Note(retire.action(), retire.target(), ""),
                key -> ChangePermissions.deniedManage(key, retire.group(), retire.queue()),
                null,
                requester -> consequences.ofSoftDeletingTemporary(tenant, retire),
                requester -> Future.succeededFuture(DirectResult.UNRECORDED),
                uses.ofTemporary(
                        tenant,
                        Objects.requireNonNull(tenant.group(retire.group())),
                        retire.queue(),
                        /* deletes= */ true));
    }

    static Function<Principal, @Nullable String> managing(List<QueuePart> parts) {
        QueuePart first = parts.get(0);
        return key -> ChangePermissions.deniedManage(
                key, first.group().name(), first.queue().name());
    }

    static Function<Requester, Future<DirectResult>> refusingIfUnavailable(
            GroupRecord group, Supplier<Future<DirectResult>> act) {
        return requester -> act.get().otherwise(failure -> DirectResult.of(requester.shardUnavailable(group, failure)));
    }
}
