package io.sluice.tenantmanager.service;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.RedriveStatus;
import io.sluice.queuegroups.api.command.PickMessagesCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has queues send their messages back, for the operator or a tenant's key, over whatever protocol: checked, and put on
 * record. Safe for any thread.
 */
public final class Redrives {
    private static final Logger LOG = LoggerFactory.getLogger(Redrives.class);

    private final ChangeRequests changes;
    private final DataShards shards;

    public Redrives(ChangeRequests changes, DataShards shards) {
        this.changes = changes;
        this.shards = shards;
    }

    /** A queue as it is defined now. @param parts all its partitions, or one */
    public record Source(TenantRecord tenant, List<QueuePart> parts) {
        GroupRecord group() {
            return parts.get(0).group();
        }

        private QueueRecord queue() {
            return parts.get(0).queue();
        }

        private String address() {
            return QueuePart.addressOf(parts);
        }

        private Refused invalid(String field, String message) {
            return new Refused(Reason.INVALID, field, message);
        }
    }

    /**
     * Which messages go where.
     *
     * @param to a queue of the same group, null for where each came from
     * @param most so many of the oldest
     * @param perSecond 0 for as fast as possible
     * @param positions only these, at once; empty for the oldest
     * @param where only those that match
     */
    public record Order(@Nullable String to, long most, int perSecond, List<Long> positions, Selector where) {
        /** The id of the target in that group, or 0. */
        long targetIn(GroupRecord group) {
            QueueRecord target = to == null ? null : group.queues().get(to);
            return target == null ? 0 : target.id();
        }
    }

    /** @param refused null where it was done @param messages that go, or went */
    public record Outcome(@Nullable Refused refused, long messages) {}

    /** Begins to send messages back; they go on when this completes. */
    public Future<Outcome> send(Source from, Order order, Requester requester) {
        Refused refused = refuse(from, order.to(), requester);
        if (refused == null && order.to() == null && order.positions().isEmpty() && servesOnlyStreams(from)) {
            refused = from.invalid(
                    "to",
                    from.address() + " has the dead letters of a stream, which takes none back:"
                            + " name a work queue, or seek the subscription");
        }
        if (refused != null) {
            return Future.succeededFuture(new Outcome(refused, 0));
        }
        Future<Outcome> sent = order.positions().isEmpty()
                ? begin(from, order)
                : pick(
                        from,
                        new PickMessagesCommand(
                                from.queue().id(), false, order.targetIn(from.group()), order.positions()));
        String where = order.to() == null ? "to where they came from" : "to " + order.to();
        return answer(from, requester, sent, "redrive", order.where().isAll() ? where : where + ", by a selector");
    }

    /** Why messages may not go there, or null. */
    private static @Nullable Refused refuse(Source from, @Nullable String to, Requester requester) {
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
                                    : ", which takes no dead letters back: name a work queue"));
        }
        // Without a target, messages may go to any queue of the group.
        Stream<QueueRecord> targets = target == null ? from.group().queues().values().stream() : Stream.of(target);
        return Stream.concat(Stream.of(from.queue()), targets)
                .map(queue -> requester.refuse(group, queue.name()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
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

    /** Why the requester may not stop a redrive or discard messages there, or null. */
    private static @Nullable Refused refuseChange(Source from, Requester requester, String remedy) {
        Refused refused = requester.refuse(from.group().name(), from.queue().name());
        return refused != null || from.queue().form() == GroupForm.WORK
                ? refused
                : from.invalid("queue", from.address() + " is " + kind(from.queue()) + ", not a work queue: " + remedy);
    }

    private Future<Outcome> begin(Source from, Order order) {
        return new PartitionFigures(shards).all(from.parts()).compose(reports -> {
            RedriveStatus last = PartitionSums.of(reports).details().redrive();
            if (last != null && last.running()) {
                String busy = from.address() + " is sending messages back, " + last.moved() + " of " + last.wanted()
                        + " so far: stop that first";
                return Future.succeededFuture(new Outcome(new Refused(Reason.CONFLICT, "", busy), 0));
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
                    ? Future.succeededFuture(new Outcome(refused, 0))
                    : redrive(from, part -> commands.get(from.parts().indexOf(part)));
        });
    }

    private Future<Outcome> redrive(Source from, Function<QueuePart, RedriveCommand> command) {
        return PartitionCalls.each(
                        from.parts(),
                        part -> shards.redrive(
                                part.group().shard(),
                                from.tenant().id(),
                                part.group().id(),
                                command.apply(part)))
                .map(counts -> new Outcome(
                        null, counts.stream().mapToLong(Long::longValue).sum()));
    }

    private Future<Outcome> pick(Source from, PickMessagesCommand pick) {
        if (from.parts().size() > 1) {
            return Future.succeededFuture(new Outcome(
                    from.invalid(
                            "positions",
                            "each partition has its own positions: name the one that has the messages, such as "
                                    + from.parts().get(0).address()),
                    0));
        }
        return PartitionCalls.inTime(
                        from.group(),
                        shards.pick(
                                from.group().shard(),
                                from.tenant().id(),
                                from.group().id(),
                                pick))
                .map(messages -> new Outcome(null, messages));
    }

    /** How far the queue is that sends messages back, or did so last; null where it never did. */
    public Future<@Nullable RedriveStatus> progress(Source from) {
        return new PartitionFigures(shards)
                .all(from.parts())
                .map(PartitionSums::of)
                .map(report -> report.details().redrive());
    }

    /** Sends no more. */
    public Future<Outcome> stop(Source from, Requester requester) {
        Refused refused = refuseChange(from, requester, "name its dead-letter queue");
        return refused != null
                ? Future.succeededFuture(new Outcome(refused, 0))
                : answer(
                        from,
                        requester,
                        redrive(from, part -> new RedriveCommand(part.queue().id(), 0, 0, 0)),
                        "redrive",
                        "stopped");
    }

    /** Drops single messages. */
    public Future<Outcome> discard(Source from, List<Long> positions, Requester requester) {
        Refused refused = refuseChange(from, requester, "purge it, or one of its subscriptions");
        return refused != null
                ? Future.succeededFuture(new Outcome(refused, 0))
                : answer(
                        from,
                        requester,
                        pick(from, new PickMessagesCommand(from.queue().id(), true, 0, positions)),
                        "discard",
                        positions.size() + " messages");
    }

    private Future<Outcome> answer(
            Source from, Requester requester, Future<Outcome> done, String action, String details) {
        String target = from.tenant().name() + ":" + from.address();
        return done.onSuccess(outcome -> {
                    if (outcome.refused() == null) {
                        changes.perform(new Note(action, target, details), requester, 1)
                                .onFailure(failure ->
                                        LOG.warn("{} {} could not be put on record", action, target, failure));
                    }
                })
                .otherwise(failure -> new Outcome(requester.unanswered(from.group(), failure), 0));
    }
}
