package io.sluice.queuegroups.bus;

import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.MoveStatus;
import io.sluice.queuegroups.api.OutboxLoads;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.UsagePage;
import io.vertx.core.buffer.Buffer;

/** A record as a message between nodes: {@code u8 version}, then its {@link RecordLayout}. Immutable. */
final class RecordWire<T> implements LocalCodec.WireForm<T> {
    static final RecordWire<LoopReport> LOOP_REPORT = new RecordWire<>(LoopReport.class);
    static final RecordWire<QueueSurvey.Query> SURVEY_QUERY = new RecordWire<>(QueueSurvey.Query.class);
    static final RecordWire<QueueSurvey> SURVEY = new RecordWire<>(QueueSurvey.class);
    static final RecordWire<OutboxLoads.Query> OUTBOXES_QUERY = new RecordWire<>(OutboxLoads.Query.class);
    static final RecordWire<OutboxLoads> OUTBOXES = new RecordWire<>(OutboxLoads.class);
    static final RecordWire<LocalsPage.Query> LOCALS_QUERY = new RecordWire<>(LocalsPage.Query.class);
    static final RecordWire<LocalsPage> LOCALS = new RecordWire<>(LocalsPage.class);
    static final RecordWire<ConsumerGroupPage.Query> CONSUMER_GROUPS_QUERY =
            new RecordWire<>(ConsumerGroupPage.Query.class);
    static final RecordWire<ConsumerGroupPage> CONSUMER_GROUPS = new RecordWire<>(ConsumerGroupPage.class);
    static final RecordWire<ExportAsk> EXPORT_ASK = new RecordWire<>(ExportAsk.class);
    static final RecordWire<ExportPart> EXPORT_PART = new RecordWire<>(ExportPart.class);
    static final RecordWire<UsagePage.Query> USAGE_QUERY = new RecordWire<>(UsagePage.Query.class);
    static final RecordWire<UsagePage> USAGE = new RecordWire<>(UsagePage.class);
    static final RecordWire<ExpiryPage.Query> EXPIRY_QUERY = new RecordWire<>(ExpiryPage.Query.class);
    static final RecordWire<ExpiryPage> EXPIRY = new RecordWire<>(ExpiryPage.class);
    static final RecordWire<StreamRead> STREAM_READ = new RecordWire<>(StreamRead.class);
    static final RecordWire<StreamPage> STREAM_PAGE = new RecordWire<>(StreamPage.class);
    static final RecordWire<MoveStatus> MOVE_STATUS = new RecordWire<>(MoveStatus.class);
    static final RecordWire<MoveProgress> MOVE_PROGRESS = new RecordWire<>(MoveProgress.class);
    static final RecordWire<RouteProbe> ROUTE_PROBE = new RecordWire<>(RouteProbe.class);
    static final RecordWire<RouteProbe.Result> ROUTE = new RecordWire<>(RouteProbe.Result.class);
    static final RecordWire<RoutingPage> ROUTING = new RecordWire<>(RoutingPage.class);
    static final RecordWire<RoutingPage.Wanted> ROUTING_WANTED = new RecordWire<>(RoutingPage.Wanted.class);
    static final RecordWire<PolicyQuery> POLICY_QUERY = new RecordWire<>(PolicyQuery.class);
    static final RecordWire<PeekedMessages> PEEKED = new RecordWire<>(PeekedMessages.class, "next", "messages");

    private static final byte VERSION = 1;

    private final RecordLayout<T> layout;

    RecordWire(Class<T> type, String... order) {
        this.layout = new RecordLayout<>(type, order);
    }

    @Override
    public void write(Buffer target, T value) {
        layout.write(target.appendByte(VERSION), value);
    }

    @Override
    public T read(Buffer source, int position) {
        CommandWire.requireVersion(source.getByte(position), VERSION);
        return layout.read(new WireCursor(source, position + 1));
    }
}
