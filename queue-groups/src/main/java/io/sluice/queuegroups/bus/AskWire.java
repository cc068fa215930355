package io.sluice.queuegroups.bus;

import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardCommand;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Requests between nodes: {@code u8 version, u8 kind}, then a command in its log form or what the record has, in order.
 */
final class AskWire implements LocalCodec.WireForm<ShardAsk> {
    private static final byte VERSION = 1;
    private static final byte DEFINE = 1;
    private static final byte STATS = 2;
    private static final byte VERSIONS = 3;
    private static final byte MOVE = 4;
    private static final byte MOVE_STATE = 5;
    private static final byte LOOK = 6;
    private static final byte SUBSCRIPTIONS = 7;
    private static final byte SURVEYING = 9;
    private static final byte ROUTE = 11;
    private static final byte ROUTINGS = 12;
    private static final byte POLICIES = 13;
    private static final byte CONSUMER_GROUPS = 15;
    private static final byte LOCALS = 8;
    private static final byte USED = 20;
    private static final byte EXPORTING = 21;
    private static final byte OVERDUE = 22;
    private static final byte SURVEYING_ARRIVALS = 23;
    private static final byte OUTBOXES = 24;
    private static final byte SURVEYING_SUBJECT = 25;
    private static final byte STREAMS = 30;

    private static final RecordWire<PlainSurvey> PLAIN_SURVEY = new RecordWire<>(PlainSurvey.class);

    private static final RecordWire<ArrivalSurvey> ARRIVAL_SURVEY = new RecordWire<>(ArrivalSurvey.class);

    /** A query for queues with their arrivals. */
    record ArrivalSurvey(PlainSurvey plain, List<QueueSurvey.Arriving> arrivals) {
        QueueSurvey.Query query() {
            return new QueueSurvey.Query(
                    plain.groupId,
                    plain.afterId,
                    plain.queues,
                    plain.policyChange,
                    plain.presenceId,
                    arrivals,
                    QueueSurvey.Subject.QUEUES);
        }
    }

    /** A query without arrivals, as nodes of format 4 read it. */
    record PlainSurvey(
            long groupId, long afterId, List<QueueSurvey.Proposed> queues, ByteBuffer policyChange, long presenceId) {
        QueueSurvey.Query query() {
            return new QueueSurvey.Query(groupId, afterId, queues, policyChange, presenceId);
        }
    }

    @Override
    public void write(Buffer target, ShardAsk ask) {
        target.appendByte(VERSION);
        if (ask instanceof ShardAsk.Define define) {
            target.appendByte(DEFINE);
            CommandWire.writeCommand(target, define.command());
        } else if (ask instanceof ShardAsk.OfStreams streams) {
            RecordWire.STREAM_READ.write(target.appendByte(STREAMS), streams.read());
        } else if (ask instanceof ShardAsk.Stats stats) {
            target.appendByte(STATS).appendInt(stats.queues().size());
            stats.queues().forEach(queue -> target.appendLong(queue.groupId()).appendLong(queue.queueId()));
        } else if (ask instanceof ShardAsk.Surveying surveying) {
            writeSurvey(target, surveying.query());
        } else if (ask instanceof ShardAsk.OfOutboxes outboxes) {
            RecordWire.OUTBOXES_QUERY.write(target.appendByte(OUTBOXES), outboxes.query());
        } else if (ask instanceof ShardAsk.Locals locals) {
            RecordWire.LOCALS_QUERY.write(target.appendByte(LOCALS), locals.query());
        } else if (ask instanceof ShardAsk.OfRoute route) {
            RecordWire.ROUTE_PROBE.write(target.appendByte(ROUTE), route.probe());
        } else if (ask instanceof ShardAsk.Routings routings) {
            RecordWire.ROUTING_WANTED.write(target.appendByte(ROUTINGS), routings.wanted());
        } else if (ask instanceof ShardAsk.OfPolicies policies) {
            RecordWire.POLICY_QUERY.write(target.appendByte(POLICIES), policies.query());
        } else if (ask instanceof ShardAsk.OfConsumerGroups groups) {
            RecordWire.CONSUMER_GROUPS_QUERY.write(target.appendByte(CONSUMER_GROUPS), groups.query());
        } else if (ask instanceof ShardAsk.Exporting exporting) {
            RecordWire.EXPORT_ASK.write(target.appendByte(EXPORTING), exporting.step());
        } else if (ask instanceof ShardAsk.Overdue overdue) {
            RecordWire.EXPIRY_QUERY.write(target.appendByte(OVERDUE), overdue.query());
        } else if (ask instanceof ShardAsk.Used used) {
            RecordWire.USAGE_QUERY.write(target.appendByte(USED), used.query());
        } else if (ask instanceof ShardAsk.Versions) {
            target.appendByte(VERSIONS);
        } else if (ask instanceof ShardAsk.Move move) {
            MoveOrder order = move.order();
            target.appendByte(MOVE).appendLong(order.tenantId()).appendLong(order.groupId());
            target.appendLong(order.moveId()).appendInt(order.toShard());
        } else if (ask instanceof ShardAsk.MoveState state) {
            target.appendByte(MOVE_STATE).appendLong(state.groupId()).appendLong(state.moveId());
        } else if (ask instanceof ShardAsk.Subscriptions list) {
            target.appendByte(SUBSCRIPTIONS).appendLong(list.groupId()).appendLong(list.queueId());
            Buffer after = Buffer.buffer(list.after());
            target.appendInt(list.most()).appendInt(after.length()).appendBuffer(after);
        } else if (ask instanceof ShardAsk.Look look) {
            Peek peek = look.peek();
            target.appendByte(LOOK).appendLong(peek.tenantId()).appendLong(peek.groupId());
            target.appendLong(peek.queueId()).appendLong(peek.after()).appendInt(peek.most());
            target.appendByte((byte) peek.part().ordinal())
                    .appendByte((byte) (peek.whole() ? 2 : peek.content() ? 1 : 0));
        }
    }

    private static void writeSurvey(Buffer target, QueueSurvey.Query query) {
        PlainSurvey plain = new PlainSurvey(
                query.groupId(), query.afterId(), query.queues(), query.policyChange(), query.presenceId());
        if (query.subject() != QueueSurvey.Subject.QUEUES) {
            RecordWire.SURVEY_QUERY.write(target.appendByte(SURVEYING_SUBJECT), query);
        } else if (query.arrivals().isEmpty()) {
            PLAIN_SURVEY.write(target.appendByte(SURVEYING), plain);
        } else {
            ARRIVAL_SURVEY.write(target.appendByte(SURVEYING_ARRIVALS), new ArrivalSurvey(plain, query.arrivals()));
        }
    }

    @Override
    public ShardAsk read(Buffer source, int position) {
        CommandWire.requireVersion(source.getByte(position), VERSION);
        return switch (source.getByte(position + 1)) {
            case DEFINE -> define(source, position + 2);
            case STREAMS -> new ShardAsk.OfStreams(RecordWire.STREAM_READ.read(source, position + 2));
            case STATS -> new ShardAsk.Stats(queues(source, position + 2));
            case SURVEYING ->
                new ShardAsk.Surveying(PLAIN_SURVEY.read(source, position + 2).query());
            case OUTBOXES -> new ShardAsk.OfOutboxes(RecordWire.OUTBOXES_QUERY.read(source, position + 2));
            case SURVEYING_ARRIVALS ->
                new ShardAsk.Surveying(ARRIVAL_SURVEY.read(source, position + 2).query());
            case SURVEYING_SUBJECT -> new ShardAsk.Surveying(RecordWire.SURVEY_QUERY.read(source, position + 2));
            case LOCALS -> new ShardAsk.Locals(RecordWire.LOCALS_QUERY.read(source, position + 2));
            case ROUTE -> new ShardAsk.OfRoute(RecordWire.ROUTE_PROBE.read(source, position + 2));
            case ROUTINGS -> new ShardAsk.Routings(RecordWire.ROUTING_WANTED.read(source, position + 2));
            case CONSUMER_GROUPS ->
                new ShardAsk.OfConsumerGroups(RecordWire.CONSUMER_GROUPS_QUERY.read(source, position + 2));
            case POLICIES -> new ShardAsk.OfPolicies(RecordWire.POLICY_QUERY.read(source, position + 2));
            case EXPORTING -> new ShardAsk.Exporting(RecordWire.EXPORT_ASK.read(source, position + 2));
            case OVERDUE -> new ShardAsk.Overdue(RecordWire.EXPIRY_QUERY.read(source, position + 2));
            case USED -> new ShardAsk.Used(RecordWire.USAGE_QUERY.read(source, position + 2));
            case VERSIONS -> new ShardAsk.Versions();
            case MOVE -> new ShardAsk.Move(order(source, position + 2));
            case MOVE_STATE -> new ShardAsk.MoveState(source.getLong(position + 2), source.getLong(position + 10));
            case SUBSCRIPTIONS -> subscriptions(source, position + 2);
            case LOOK -> new ShardAsk.Look(peek(source, position + 2));
            default -> throw new IllegalArgumentException("unknown request " + source.getByte(position + 1));
        };
    }

    private static List<QueueId> queues(Buffer source, int position) {
        List<QueueId> queues = new ArrayList<>();
        for (int i = 0; i < source.getInt(position); i++) {
            int at = position + 4 + i * 16;
            queues.add(new QueueId(source.getLong(at), source.getLong(at + 8)));
        }
        return queues;
    }

    private static ShardAsk define(Buffer source, int position) {
        ShardCommand command = CommandWire.readCommand(source, position);
        if (command == null) {
            throw new IllegalArgumentException("unknown command type " + (source.getByte(position + 4) & 0xFF));
        }
        return new ShardAsk.Define(command);
    }

    /** Names are ASCII. */
    private static ShardAsk subscriptions(Buffer source, int position) {
        int nameAt = position + 24;
        return new ShardAsk.Subscriptions(
                source.getLong(position),
                source.getLong(position + 8),
                source.getString(nameAt, nameAt + source.getInt(position + 20)),
                source.getInt(position + 16));
    }

    private static Peek peek(Buffer source, int position) {
        return new Peek(
                source.getLong(position),
                source.getLong(position + 8),
                source.getLong(position + 16),
                Peek.Part.values()[source.getByte(position + 36)],
                source.getLong(position + 24),
                source.getInt(position + 32),
                source.getByte(position + 37) != 0,
                source.getByte(position + 37) == 2);
    }

    private static MoveOrder order(Buffer source, int position) {
        return new MoveOrder(
                source.getLong(position),
                source.getLong(position + 8),
                source.getLong(position + 16),
                source.getInt(position + 24));
    }
}
