package io.sluice.protocol.frame;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The types of frames: their numbers on the wire, who sends them and how a body is read. Numbers are never reused. */
public enum FrameType {
    CONNECT(1, Sender.CLIENT, Connect::read),
    OPEN_PRODUCER(2, Sender.CLIENT, OpenProducer::read),
    PUBLISH(3, Sender.CLIENT, Publish::read),
    CLOSE_PRODUCER(4, Sender.CLIENT, CloseProducer::read),
    SUBSCRIBE(5, Sender.CLIENT, Subscribe::read),
    RESUME_CONSUMER(6, Sender.CLIENT, ResumeConsumer::read),
    SET_PREFETCH(7, Sender.CLIENT, SetPrefetch::read),
    ACK(8, Sender.CLIENT, Ack::read),
    NACK(9, Sender.CLIENT, Nack::read),
    UNSUBSCRIBE(10, Sender.CLIENT, Unsubscribe::read),
    CLOSE(11, Sender.CLIENT, in -> new Close()),
    RECEIVE(12, Sender.CLIENT, Receive::read),
    SETTLE_RECEIPTS(13, Sender.CLIENT, SettleReceipts::read),
    CANCEL_RECEIVE(14, Sender.CLIENT, CancelReceive::read),
    CLAIM(15, Sender.CLIENT, Claim::read),
    CHANGE_PRESENCE(16, Sender.CLIENT, ChangePresence::read),
    DECLARE(17, Sender.CLIENT, Declare::read),
    BROWSE(21, Sender.CLIENT, Browse::read),

    OPEN_REPLIES(24, Sender.CLIENT, OpenReplies::read),
    REPLY(25, Sender.CLIENT, SendReply::read),
    CHANGE_ROUTING(30, Sender.CLIENT, ChangeRouting::read),
    HEARTBEAT(48, Sender.BOTH, in -> new Heartbeat()),

    CONNECTED(64, Sender.SERVER, Connected::read),
    PRODUCER_OPENED(65, Sender.SERVER, ProducerOpened::read),
    CONFIRM(66, Sender.SERVER, Confirm::read),
    REJECT(67, Sender.SERVER, Reject::read),
    PUBLISH_CREDIT(68, Sender.SERVER, PublishCredit::read),
    SUBSCRIBED(69, Sender.SERVER, Subscribed::read),
    DELIVER(70, Sender.SERVER, Deliver::read),
    SETTLED(71, Sender.SERVER, Settled::read),
    THROTTLED(72, Sender.SERVER, Throttled::read),
    CONSUMER_CLOSED(73, Sender.SERVER, ConsumerClosed::read),
    PRODUCER_CLOSED(74, Sender.SERVER, ProducerClosed::read),
    ERROR(75, Sender.SERVER, Failure::read),
    GOAWAY(76, Sender.SERVER, GoAway::read),
    CLOSED(77, Sender.SERVER, in -> new Closed()),
    RECEIVED(78, Sender.SERVER, Received::read),
    RECEIPTS_SETTLED(79, Sender.SERVER, ReceiptsSettled::read),
    CLAIMED(80, Sender.SERVER, Claimed::read),
    PRESENCE_CHANGED(81, Sender.SERVER, PresenceChanged::read),
    PRESENCE_LOST(82, Sender.SERVER, PresenceLost::read),
    DECLARED(83, Sender.SERVER, Declared::read),
    PREFETCH_SET(86, Sender.SERVER, PrefetchSet::read),
    BROWSED(87, Sender.SERVER, Browsed::read),
    REPLIES_OPENED(88, Sender.SERVER, RepliesOpened::read),
    REPLIED(89, Sender.SERVER, Replied::read),
    DURABILITY(90, Sender.SERVER, GroupDurability::read),
    ROUTING_CHANGED(94, Sender.SERVER, RoutingChanged::read),
    UNROUTED(95, Sender.SERVER, Unrouted::read),
    PARTITIONS(96, Sender.SERVER, GroupPartitions::read),
    LEADER_HINT(97, Sender.SERVER, LeaderHint::read),
    HELD(98, Sender.SERVER, Held::read),
    ACK_OVERDUE(99, Sender.SERVER, AckOverdue::read),

    FLUSH_ACKS(31, Sender.CLIENT, FlushAcks::read),

    DECIDE(32, Sender.CLIENT, Decide::read),
    LIST_DEFERRED(33, Sender.CLIENT, ListDeferred::read),
    CHECK_PREPARED(34, Sender.CLIENT, CheckPrepared::read),
    DECIDED(100, Sender.SERVER, Decided::read),
    DEFERRED_LISTED(101, Sender.SERVER, DeferredListed::read),
    LIST_SCHEDULES(40, Sender.CLIENT, ListSchedules::read),
    SCHEDULES_LISTED(104, Sender.SERVER, SchedulesListed::read),
    SCHEDULED(105, Sender.SERVER, Scheduled::read),

    ACTIVE_CHANGED(102, Sender.SERVER, ActiveChanged::read),

    WARNING(103, Sender.SERVER, Warning::read);

    /** A peer that does not know a type with this bit set skips the frame; any other unknown type is an error. */
    public static final int SKIPPABLE = 0x80;

    private static final @Nullable FrameType[] BY_NUMBER = byNumber();

    private final int number;
    private final Sender sender;
    // Method references without captures: as immutable as the enum, which the checker can't see.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Function<BodyReader, Frame> reader;

    FrameType(int number, Sender sender, Function<BodyReader, Frame> reader) {
        this.number = number;
        this.sender = sender;
        this.reader = reader;
    }

    /** The number on the wire, 1–255. */
    public int number() {
        return number;
    }

    public Sender sender() {
        return sender;
    }

    /** Reads a body; what is wrong with it is then in the reader. */
    Frame read(BodyReader in) {
        return reader.apply(in);
    }

    /** The type with this number, or null where this release knows none. */
    public static @Nullable FrameType of(int number) {
        return BY_NUMBER[number & 0xFF];
    }

    private static @Nullable FrameType[] byNumber() {
        @Nullable FrameType[] types = new FrameType[256];
        for (FrameType type : values()) {
            types[type.number] = type;
        }
        return types;
    }

    /** Which side may send a type. */
    public enum Sender {
        CLIENT,
        SERVER,
        BOTH
    }
}
