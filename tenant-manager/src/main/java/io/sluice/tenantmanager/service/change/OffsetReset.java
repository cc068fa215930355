package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.forecast.Consequence;
import io.sluice.tenantmanager.service.forecast.Consequences;
import io.sluice.tenantmanager.service.forecast.Forecast;
import io.sluice.tenantmanager.service.inspect.OffsetLookup;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.sluice.tenantmanager.service.permission.ChangePermissions;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.service.reconcile.GroupFloors;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One request to reset the offsets of a consumer group (ADR 0308). Its {@link #order} looks the new offsets up, stores
 * them with one command, and lowers the floors of streams with {@code keepUnacked}. Safe for any thread.
 */
public final class OffsetReset {
    private static final int MAX_SHOWN_ID_CHARS = 255;

    /** Matches the ids that are safe to paste into a shell. */
    private static final Pattern SHELL_WORD = Pattern.compile("[\\w%][\\w%.:@/+-]{0,254}");

    private final ControlState state;
    private final DataShards shards;
    private final Wanted wanted;
    private final String subject;

    private volatile List<TopicMoves> moves = List.of();
    private volatile boolean lacksFloors;

    /**
     * What the request names.
     *
     * @param home the queue group that stores the consumer group
     * @param to the start, the end, an offset that counts from 0, or a time
     */
    public record Wanted(
            TenantRecord tenant,
            GroupRecord home,
            String consumerGroup,
            boolean create,
            List<Topic> topics,
            StartPosition to) {}

    /**
     * One stream to reset.
     *
     * @param parts all its partitions, or one
     * @param committed the present offsets, by partition
     */
    public record Topic(QueueRecord stream, List<QueuePart> parts, Map<Integer, Long> committed) {}

    public record TopicMoves(QueueRecord stream, List<Move> partitions) {}

    /**
     * The change in one partition. Offsets count from 0.
     *
     * @param from null if the group has no offset there
     */
    public record Move(int partition, @Nullable Long from, long to, long first, long end) {
        long skipped() {
            return Math.max(0, to - Math.max(first, Objects.requireNonNullElse(from, first)));
        }
    }

    OffsetReset(ControlState state, DataShards shards, Wanted wanted) {
        this.state = state;
        this.shards = shards;
        this.wanted = wanted;
        this.subject = describe(wanted.consumerGroup);
    }

    /** Names a consumer group in errors and in the audit log. */
    public static String describe(String id) {
        return "consumer group "
                + TransactionReader.quote(
                        id.length() > MAX_SHOWN_ID_CHARS ? id.substring(0, MAX_SHOWN_ID_CHARS) + "…" : id);
    }

    /**
     * @param active whether to refuse the reset because the present offsets were read while the group had members. Had
     *     they left since, the machine would accept it, and the response would show outdated old offsets
     * @param charge counts operations against the rate limit of the requester
     */
    public ChangeOrder order(boolean active, IntConsumer charge) {
        return new ChangeOrder.Direct(
                new Note(
                        "reset offsets",
                        wanted.tenant.name() + ":" + wanted.home.name(),
                        subject + " in " + scope() + " to " + wanted.to),
                this::denial,
                requester -> active
                        ? Future.succeededFuture(Optional.of(refusalForMembers(wanted.consumerGroup)))
                        : lookUp(requester, charge),
                requester -> Future.succeededFuture(new Forecast(Consequences.NO_DEFINITION, List.of(skipping()))),
                ShardChanges.refusingIfUnavailable(wanted.home, this::store));
    }

    /** Returns the old and new offsets, once the order has been performed or previewed. */
    public List<TopicMoves> moves() {
        return moves;
    }

    /** Returns whether the offsets were stored, but a partition with {@code keepUnacked} did not get its floor. */
    public boolean lacksFloors() {
        return lacksFloors;
    }

    private String scope() {
        return wanted.topics.size() == 1
                ? QueuePart.addressOf(wanted.topics.getFirst().parts)
                : wanted.topics.size() + " topics";
    }

    private @Nullable String denial(Principal key) {
        return ChangePermissions.firstDenial(wanted.topics.stream()
                .map(topic -> ChangePermissions.deniedManage(key, wanted.home.name(), topic.stream.name())));
    }

    private Future<Optional<Refused>> lookUp(Requester requester, IntConsumer charge) {
        List<QueuePart> parts =
                wanted.topics.stream().flatMap(topic -> topic.parts.stream()).toList();
        long timeMs = wanted.to.kind() == StartPosition.Kind.TIME ? wanted.to.value() : StreamRead.NO_TIME;
        return new OffsetLookup(shards, wanted.tenant.id(), timeMs, charge)
                .find(parts)
                .map(found -> plan(found, parts.size()))
                .otherwise(failure -> Optional.of(requester.shardUnavailable(wanted.home, failure)));
    }

    private Optional<Refused> plan(Map<Long, StreamPage.Part> found, int partitionCount) {
        if (found.size() < partitionCount) {
            return Optional.of(Refused.conflict(
                    "topic",
                    "the search for the new offsets took over " + OffsetLookup.MAX_MS / 1_000
                            + " s: reset one topic or one partition at a time"));
        }
        moves = wanted.topics.stream()
                .map(topic -> new TopicMoves(
                        topic.stream,
                        topic.parts.stream()
                                .map(part -> move(topic, part, found))
                                .toList()))
                .toList();
        return Optional.empty();
    }

    /** Streams count their offsets from 1. */
    private Move move(Topic topic, QueuePart part, Map<Long, StreamPage.Part> found) {
        StreamPage.Part place = Objects.requireNonNull(found.get(part.queue().id()));
        long first = place.firstOffset() - 1;
        long end = place.endOffset() - 1;
        long to = switch (wanted.to.kind()) {
            case EARLIEST -> first;
            case OFFSET -> wanted.to.value();
            case TIME -> place.offset() - 1;
            case LATEST -> end;
            case DEFAULT, LAST -> throw new IllegalArgumentException("a reset cannot go to " + wanted.to.kind());
        };
        return new Move(part.number(), topic.committed.get(part.number()), Math.clamp(to, first, end), first, end);
    }

    private Consequence skipping() {
        long skipped = moves.stream()
                .flatMap(topic -> topic.partitions.stream())
                .mapToLong(Move::skipped)
                .sum();
        String count = skipped == 0 ? "no message" : "up to " + Consequence.plural(skipped, "message");
        String id = SHELL_WORD.matcher(wanted.consumerGroup).matches() ? wanted.consumerGroup : "ID";
        String undo = "sluice consumer-group reset " + wanted.tenant.name() + " " + id + " --group "
                + wanted.home.name() + " --topic TOPIC --partition PARTITION --to OLD";
        return Consequence.loss(wanted.home.name() + ": " + subject + " skips " + count, skipped)
                .undoneBy(skipped == 0 ? "" : undo);
    }

    private Future<DirectResult> store() {
        long tenantId = wanted.tenant.id();
        List<ResetOffsetsCommand.Topic> topics = moves.stream()
                .map(topic -> new ResetOffsetsCommand.Topic(
                        topic.stream.name(),
                        topic.stream.lastingId(tenantId),
                        topic.partitions.getFirst().partition,
                        topic.partitions.stream().map(Move::to).toList()))
                .toList();
        GroupRecord home = wanted.home;
        var command = new ResetOffsetsCommand(wanted.consumerGroup, wanted.create, topics);
        return PartitionCalls.withTimeout(home, shards.tell(home.shard(), command.forGroup(tenantId, home.id())))
                .compose(refusal -> refusal.isPresent()
                        ? Future.succeededFuture(DirectResult.of(refused(
                                subject, refusal.get().code(), refusal.get().message())))
                        : lowerFloors().map(DirectResult.CHANGED));
    }

    public static Refused refusalForMembers(String id) {
        return refused(describe(id), ErrorCode.ALREADY_EXISTS, ResetOffsetsCommand.HAS_MEMBERS);
    }

    private static Refused refused(String subject, ErrorCode code, String reason) {
        String message = subject + " was not reset, because " + reason;
        return switch (code) {
            case NOT_FOUND -> Refused.notFound(message);
            case QUOTA_EXCEEDED -> Refused.quota("id", message);
            default -> Refused.conflict("id", message);
        };
    }

    /** Never fails: the offsets are stored, and the periodic upkeep places the missing floors. */
    private Future<Void> lowerFloors() {
        Set<String> streams = moves.stream().map(topic -> topic.stream.name()).collect(Collectors.toSet());
        return GroupFloors.of(state, shards, wanted.home.id(), streams)
                .lowerFor(wanted.consumerGroup)
                .onFailure(failure -> lacksFloors = true)
                .otherwiseEmpty();
    }
}
