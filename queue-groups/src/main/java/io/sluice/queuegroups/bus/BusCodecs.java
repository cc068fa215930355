package io.sluice.queuegroups.bus;

import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import java.util.List;

/** The codecs of this package; registered once per Vert.x instance. */
public final class BusCodecs {
    private static final String COMMANDS = "sluice.commands";
    private static final String EVENTS = "sluice.events";
    private static final String ASK = "sluice.ask";
    private static final String REPORT = "sluice.report";
    private static final String STATS = "sluice.stats";
    private static final String SURVEY = "sluice.survey";
    private static final String OUTBOXES = "sluice.outboxes";
    private static final String MOVE_STATUS = "sluice.move-status";
    private static final String MOVE_PROGRESS = "sluice.move-progress";
    private static final String PEEKED = "sluice.peeked";
    private static final String STREAM_PAGE = "sluice.stream-page";
    private static final String ROUTE = "sluice.route";
    private static final String ROUTING = "sluice.routing";
    private static final String LOCALS = "sluice.locals";
    private static final String CONSUMER_GROUPS = "sluice.consumer-groups";
    private static final String USAGE = "sluice.usage-page";
    private static final String EXPIRY = "sluice.expiry-page";
    private static final String EXPORT = "sluice.export";
    private static final String SUBSCRIPTIONS = "sluice.subscriptions";

    private BusCodecs() {}

    public static void register(EventBus bus) {
        bus.registerCodec(new LocalCodec<>(COMMANDS, new CommandWire()));
        bus.registerCodec(new LocalCodec<>(EVENTS, new EventWire()));
        bus.registerCodec(new LocalCodec<>(ASK, new AskWire()));
        bus.registerCodec(new LocalCodec<>(REPORT, RecordWire.LOOP_REPORT));
        bus.registerCodec(new LocalCodec<>(STATS, new QueueReportsWire()));
        bus.registerCodec(new LocalCodec<>(SURVEY, RecordWire.SURVEY));
        bus.registerCodec(new LocalCodec<>(OUTBOXES, RecordWire.OUTBOXES));
        bus.registerCodec(new LocalCodec<>(MOVE_STATUS, RecordWire.MOVE_STATUS));
        bus.registerCodec(new LocalCodec<>(MOVE_PROGRESS, RecordWire.MOVE_PROGRESS));
        bus.registerCodec(new LocalCodec<>(PEEKED, RecordWire.PEEKED));
        bus.registerCodec(new LocalCodec<>(STREAM_PAGE, RecordWire.STREAM_PAGE));
        bus.registerCodec(new LocalCodec<>(ROUTE, RecordWire.ROUTE));
        bus.registerCodec(new LocalCodec<>(ROUTING, RecordWire.ROUTING));
        bus.registerCodec(new LocalCodec<>(LOCALS, RecordWire.LOCALS));
        bus.registerCodec(new LocalCodec<>(CONSUMER_GROUPS, RecordWire.CONSUMER_GROUPS));
        bus.registerCodec(new LocalCodec<>(USAGE, RecordWire.USAGE));
        bus.registerCodec(new LocalCodec<>(EXPIRY, RecordWire.EXPIRY));
        bus.registerCodec(new LocalCodec<>(EXPORT, RecordWire.EXPORT_PART));
        bus.registerCodec(new LocalCodec<>(SUBSCRIPTIONS, new SubscriptionsWire()));
    }

    /** For an event bus that outlives the queue groups. */
    public static void unregister(EventBus bus) {
        List.of(
                        COMMANDS,
                        EVENTS,
                        ASK,
                        REPORT,
                        ROUTE,
                        ROUTING,
                        STATS,
                        SURVEY,
                        OUTBOXES,
                        MOVE_STATUS,
                        MOVE_PROGRESS,
                        PEEKED,
                        STREAM_PAGE,
                        EXPORT,
                        LOCALS,
                        CONSUMER_GROUPS,
                        USAGE,
                        EXPIRY,
                        SUBSCRIPTIONS)
                .forEach(bus::unregisterCodec);
    }

    /** Options for a {@link CommandBatch}; the caller keeps them, so that sending makes nothing new. */
    public static DeliveryOptions forCommands() {
        return new DeliveryOptions().setCodecName(COMMANDS);
    }

    /** Options for an {@link EventBatch}. */
    public static DeliveryOptions forEvents() {
        return new DeliveryOptions().setCodecName(EVENTS);
    }

    /** Options for a {@link ShardAsk}. */
    public static DeliveryOptions forAsk() {
        return new DeliveryOptions().setCodecName(ASK);
    }

    /** Options for a {@link LoopReport}. */
    public static DeliveryOptions forReport() {
        return new DeliveryOptions().setCodecName(REPORT);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.QueueReports}. */
    public static DeliveryOptions forStats() {
        return new DeliveryOptions().setCodecName(STATS);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.QueueSurvey}. */
    public static DeliveryOptions forSurvey() {
        return new DeliveryOptions().setCodecName(SURVEY);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.OutboxLoads}. */
    public static DeliveryOptions forOutboxes() {
        return new DeliveryOptions().setCodecName(OUTBOXES);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.MoveStatus}. */
    public static DeliveryOptions forMoveStatus() {
        return new DeliveryOptions().setCodecName(MOVE_STATUS);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.MoveProgress}. */
    public static DeliveryOptions forMoveProgress() {
        return new DeliveryOptions().setCodecName(MOVE_PROGRESS);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.PeekedMessages}. */
    public static DeliveryOptions forPeeked() {
        return new DeliveryOptions().setCodecName(PEEKED);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.SubscriptionList}. */
    public static DeliveryOptions forSubscriptions() {
        return new DeliveryOptions().setCodecName(SUBSCRIPTIONS);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.LocalsPage}. */
    public static DeliveryOptions forLocals() {
        return new DeliveryOptions().setCodecName(LOCALS);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.ConsumerGroupPage}. */
    public static DeliveryOptions forConsumerGroups() {
        return new DeliveryOptions().setCodecName(CONSUMER_GROUPS);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.RouteProbe.Result}. */
    public static DeliveryOptions forRoute() {
        return new DeliveryOptions().setCodecName(ROUTE);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.RoutingPage}. */
    public static DeliveryOptions forRouting() {
        return new DeliveryOptions().setCodecName(ROUTING);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.ExportPart}. */
    public static DeliveryOptions forExport() {
        return new DeliveryOptions().setCodecName(EXPORT);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.UsagePage}. */
    public static DeliveryOptions forUsage() {
        return new DeliveryOptions().setCodecName(USAGE);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.ExpiryPage}. */
    public static DeliveryOptions forExpiry() {
        return new DeliveryOptions().setCodecName(EXPIRY);
    }

    /** Options for a reply of {@link io.sluice.queuegroups.api.StreamPage}. */
    public static DeliveryOptions forStreamPage() {
        return new DeliveryOptions().setCodecName(STREAM_PAGE);
    }
}
