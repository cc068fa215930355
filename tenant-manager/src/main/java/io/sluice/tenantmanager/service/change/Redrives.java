package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.RedriveState;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.tenantmanager.api.FlowAccess;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.PartitionStats;
import io.sluice.tenantmanager.service.inspect.PartitionSums;
import io.sluice.tenantmanager.service.permission.ChangePermissions;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link ChangeOrder}s that start or stop a <em>redrive</em>, or discard single messages. A redrive moves
 * the messages of a work queue, usually dead letters, back to the queue that they came from or to another queue of the
 * same group. Safe for any thread.
 */
public record Redrives(DataShards shards) {
    /**
     * The queue from which messages are redriven.
     *
     * @param parts all its partitions, or one
     */
    public record Source(TenantRecord tenant, List<QueuePart> parts) {
        public GroupRecord group() {
            return parts.get(0).group();
        }

        private QueueRecord queue() {
            return parts.get(0).queue();
        }

        private String address() {
            return QueuePart.addressOf(parts);
        }

        private Note note(String action, String details) {
            return new Note(action, tenant.name() + ":" + address(), details);
        }

        private Refused invalid(String field, String message) {
            return new Refused(Reason.INVALID, field, message);
        }
    }

    /**
     * The messages to redrive, and their target.
     *
     * @param to a queue of the same group, or null for the queue that each message came from
     * @param max the maximum number of messages, oldest first
     * @param perSecond the maximum rate, or 0 for no limit
     * @param positions the positions of single messages to redrive at once; empty for the oldest messages
     * @param where the selector that the messages must match
     */
    public record Order(@Nullable String to, long max, int perSecond, List<Long> positions, Selector where) {
        /** Returns the id of the target queue in that group, or 0. */
        long targetIn(GroupRecord group) {
            QueueRecord target = to == null ? null : group.queues().get(to);
            return target == null ? 0 : target.id();
        }
    }

    /**
     * Returns the order that starts a redrive, which then continues in the background unless it names single positions.
     * The count in its result is the number of messages to redrive.
     */
    public ChangeOrder start(Source from, Order order) {
        Refused invalid = invalid(from, order.to());
        if (invalid == null && order.to() == null && order.positions().isEmpty() && servesOnlyStreams(from)) {
            invalid = from.invalid(
                    "to",
                    from.address() + " has the dead letters of a stream, which cannot be redriven into it:"
                            + " name a work queue, or seek the subscription");
        }
        String where = order.to() == null ? "to where they came from" : "to " + order.to();
        return order(
                from,
                from.note("redrive", order.where().isAll() ? where : where + ", by a selector"),
                key -> ChangePermissions.firstDenial(
                        Stream.of(denied(key, from, order.to()), deniedSelector(key, from, order.where()))),
                invalid,
                () -> order.positions().isEmpty()
                        ? begin(from, order)
                        : pick(
                                from,
                                new PickMessagesCommand(
                                        from.queue().id(),
                                        /* discard= */ false,
                                        order.targetIn(from.group()),
                                        order.positions())));
    }

    /**
     * Returns the order that redrives the messages of one group of failures at once. The count in its result is the
     * number of moved messages, without those whose target is full or gone.
     *
     * @param to as in {@link Order}
     * @param positions the messages of each partition
     */
    public ChangeOrder sendGroup(
            Source from, String groupId, @Nullable String to, Map<QueuePart, List<Long>> positions) {
        Order order = new Order(to, Long.MAX_VALUE, /* perSecond= */ 0, List.of(), Selector.ALL);
        List<Map.Entry<QueuePart, List<Long>>> picks = positions.entrySet().stream()
                .flatMap(all -> all.getValue().stream()
                        .gather(Gatherers.windowFixed(PickMessagesCommand.MAX))
                        .map(some -> Map.entry(all.getKey(), some)))
                .toList();
        return order(
                from,
                from.note("redrive", "group " + groupId + " to " + (to == null ? "where it came from" : to)),
                key -> ChangePermissions.firstDenial(
                        Stream.of(denied(key, from, to), deniedReading(key, from, "a redrive by group"))),
                invalid(from, to),
                () -> PartitionCalls.each(
                                picks,
                                each -> each.getKey().group(),
                                each -> pick(from, each.getKey(), order, each.getValue()))
                        .map(counts -> DirectResult.messages(
                                counts.stream().mapToLong(Long::longValue).sum())));
    }

    private Future<Long> pick(Source from, QueuePart part, Order order, List<Long> positions) {
        var pick = new PickMessagesCommand(
                part.queue().id(), /* discard= */ false, order.targetIn(part.group()), positions);
        return shards.pick(
                part.group().shard(), from.tenant().id(), part.group().id(), pick);
    }

    /**
     * Returns the order that resumes the redrive of a merge; see {@link QueueMerges}. The shards start that redrive by
     * themselves, but stop it if its target, the successor, is deleted.
     */
    ChangeOrder.Direct merge(Source from, String successor) {
        Function<QueuePart, RedriveCommand> command = part -> {
            QueueRecord defined = part.group().queues().get(successor);
            long toId = defined == null ? LocalQueueIds.of(part.group().id(), successor) : defined.id();
            return new RedriveCommand(part.queue().id(), toId, Long.MAX_VALUE, /* perSecond= */ 0);
        };
        return order(
                from,
                from.note("redrive", "to " + successor + ", as a merge"),
                key -> ChangePermissions.deniedManage(key, from.group().name(), successor),
                null,
                () -> progress(from)
                        .map(last -> last == null || last.state() == RedriveState.STOPPED)
                        .compose(anew ->
                                redrive(from, command).map(anew ? DirectResult.CHANGED : DirectResult.UNRECORDED)));
    }

    private static @Nullable String denied(Principal key, Source from, @Nullable String to) {
        String group = from.group().name();
        // Without a target, messages may go to any queue of the group, but only to one that they were in.
        Stream<String> targets = to == null ? from.group().queues().keySet().stream() : Stream.of(to);
        String denied = ChangePermissions.firstDenial(
                Stream.concat(Stream.of(from.queue().name()), targets)
                        .map(queue -> ChangePermissions.deniedManage(key, group, queue)));
        return denied != null || to == null
                ? denied
                : FlowAccess.deniedMove(key, group, from.queue().name(), to);
    }

    /**
     * Returns why the API key may not use the selector, or null. It needs the permission to consume, because the number
     * of matches reveals the content of messages.
     */
    private static @Nullable String deniedSelector(Principal key, Source from, Selector where) {
        return where.isAll() ? null : deniedReading(key, from, "a selector");
    }

    private static @Nullable String deniedReading(Principal key, Source from, String reader) {
        String group = Partitions.home(from.group().name());
        return key.permissions().mayConsume(group, from.queue().name())
                ? null
                : reader + " reads messages, so API key '" + key.keyName() + "' needs the permission consume:" + group
                        + "/" + from.queue().name() + " for it";
    }

    /** Returns why messages cannot be redriven from this queue to that target, or null. */
    private static @Nullable Refused invalid(Source from, @Nullable String to) {
        String group = from.group().name();
        QueueRecord target = to == null ? null : from.group().queues().get(to);
        if (from.queue().form() != GroupForm.WORK) {
            return from.invalid(
                    "queue",
                    from.address() + " is " + kind(from.queue())
                            + ": messages that failed there are in its dead-letter queue");
        }
        if (to != null && (target == null || target.id() == from.queue().id())) {
            return from.invalid("to", "must be another queue of group '" + group + "', is '" + to + "'");
        }
        if (target != null && target.form() != GroupForm.WORK) {
            return from.invalid(
                    "to",
                    "queue '" + to + "' is " + kind(target)
                            + (target.form() == GroupForm.TOPIC
                                    ? ": without 'to', each message goes back to the subscription in which it failed"
                                    : ", which cannot be the target of a redrive: name a work queue"));
        }
        return null;
    }

    private static boolean servesOnlyStreams(Source from) {
        return from.group().queues().values().stream()
                .filter(queue -> queue.deadLetterQueue().equals(from.queue().name()))
                .map(QueueRecord::form)
                .distinct()
                .toList()
                .equals(List.of(GroupForm.STREAM));
    }

    private static String kind(QueueRecord queue) {
        return queue.form() == GroupForm.STATE
                ? "a state queue"
                : "a " + queue.form().label();
    }

    private static @Nullable Refused unlessWorkQueue(Source from, String remedy) {
        return from.queue().form() == GroupForm.WORK
                ? null
                : from.invalid("queue", from.address() + " is " + kind(from.queue()) + ", not a work queue: " + remedy);
    }

    private Future<DirectResult> begin(Source from, Order order) {
        return new PartitionStats(shards).all(from.parts()).compose(reports -> {
            RedriveStatus last = PartitionSums.of(reports).details().redrive();
            if (last != null && last.running()) {
                String busy = from.address() + " has a redrive in progress, with " + last.moved() + " of "
                        + last.wanted() + " messages moved so far: stop that redrive first";
                return Future.succeededFuture(DirectResult.of(Refused.conflict("", busy)));
            }
            RedriveShares shares = new RedriveShares(
                    order,
                    from.parts(),
                    reports.stream()
                            .map(report -> report.details().stats().ready())
                            .toList());
            Refused refused = shares.refusal();
            List<RedriveCommand> commands = shares.commands();
            return refused != null
                    ? Future.succeededFuture(DirectResult.of(refused))
                    : redrive(from, part -> commands.get(from.parts().indexOf(part)));
        });
    }

    private Future<DirectResult> redrive(Source from, Function<QueuePart, RedriveCommand> command) {
        return PartitionCalls.each(
                        from.parts(),
                        part -> shards.redrive(
                                part.group().shard(),
                                from.tenant().id(),
                                part.group().id(),
                                command.apply(part)))
                .map(counts -> DirectResult.messages(
                        counts.stream().mapToLong(Long::longValue).sum()));
    }

    private Future<DirectResult> pick(Source from, PickMessagesCommand pick) {
        if (from.parts().size() > 1) {
            return Future.succeededFuture(DirectResult.of(from.invalid(
                    "positions",
                    "each partition has its own positions: name the one that has the messages, such as "
                            + from.parts().get(0).address())));
        }
        return PartitionCalls.withTimeout(
                        from.group(),
                        shards.pick(
                                from.group().shard(),
                                from.tenant().id(),
                                from.group().id(),
                                pick))
                .map(DirectResult::messages);
    }

    /** Returns the status of the queue's current or last redrive, or null if it never had one. */
    public Future<@Nullable RedriveStatus> progress(Source from) {
        return new PartitionStats(shards)
                .all(from.parts())
                .map(PartitionSums::of)
                .map(report -> report.details().redrive());
    }

    /** Returns the order that stops the queue's redrive. */
    public ChangeOrder stop(Source from) {
        return order(
                from,
                from.note("redrive", "stopped"),
                ShardChanges.managing(from.parts()),
                unlessWorkQueue(from, "name its dead-letter queue"),
                () -> progress(from)
                        .map(last -> last != null && last.running())
                        .otherwise(true)
                        .compose(ran -> redrive(
                                        from,
                                        part -> new RedriveCommand(
                                                part.queue().id(),
                                                /* toQueueId= */ 0,
                                                /* max= */ 0,
                                                /* perSecond= */ 0))
                                .map(ran ? DirectResult.CHANGED : DirectResult.UNRECORDED)));
    }

    /** Returns the order that drops the messages at these positions. Its result has the number of dropped messages. */
    public ChangeOrder discard(Source from, List<Long> positions) {
        return order(
                from,
                from.note("discard", positions.size() + " messages"),
                ShardChanges.managing(from.parts()),
                unlessWorkQueue(from, "purge it, or one of its subscriptions"),
                () -> pick(
                        from,
                        new PickMessagesCommand(
                                from.queue().id(), /* discard= */ true, /* toQueueId= */ 0, positions)));
    }

    private static ChangeOrder.Direct order(
            Source from,
            Note note,
            Function<Principal, @Nullable String> denial,
            @Nullable Refused invalid,
            Supplier<Future<DirectResult>> act) {
        return new ChangeOrder.Direct(
                note,
                denial,
                requester -> Future.succeededFuture(Optional.ofNullable(invalid)),
                null,
                ShardChanges.refusingIfUnavailable(from.group(), act));
    }
}
