package io.sluice.protocol.frame;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.DeadLetterReason;
import io.sluice.protocol.Decision;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.Durability;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.ScheduleStatus;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Random frames of every type. */
final class SampleFrames {
    private final Random random;

    SampleFrames(long seed) {
        random = new Random(seed);
    }

    /** One frame of each type, with random content. */
    List<Frame> all() {
        List<Frame> frames = new ArrayList<>();
        for (FrameType type : FrameType.values()) {
            frames.add(of(type));
        }
        return frames;
    }

    Frame of(FrameType type) {
        return switch (type) {
            case CONNECT ->
                new Connect(1, random.nextInt(256), random.nextLong(), u31(), text(), text(), text(), bytes());
            case OPEN_PRODUCER -> new OpenProducer(u31(), random.nextBoolean(), text(), text());
            case PUBLISH -> publish();
            case CLOSE_PRODUCER -> new CloseProducer(u31(), random.nextBoolean());
            case SUBSCRIBE ->
                new Subscribe(u31(), u31(), u31(), text(), new SubscriptionSpec(text(), text(), random.nextBoolean()));
            case RESUME_CONSUMER -> new ResumeConsumer(u31(), random.nextLong(), u63(), u31(), u31(), text(), u31());
            case SET_PREFETCH -> new SetPrefetch(u31(), u31(), u31());
            case ACK -> new Ack(u31(), ranges());
            case NACK -> new Nack(u31(), Nack.Outcome.values()[random.nextInt(3)], random.nextInt(9) - 1, ranges());
            case UNSUBSCRIBE -> new Unsubscribe(u31());
            case CLOSE -> new Close();
            case RECEIVE -> new Receive(u31(), u31(), u31(), u31(), u31(), text(), text());
            case SETTLE_RECEIPTS ->
                new SettleReceipts(
                        u31(), SettleReceipts.Action.values()[random.nextInt(5)], u31(), List.of(bytes(), bytes()));
            case BROWSE -> new Browse(u31(), u63(), u31(), text(), text());
            case FLUSH_ACKS -> new FlushAcks(u31());
            case CANCEL_RECEIVE -> new CancelReceive(u31());
            case OPEN_REPLIES -> new OpenReplies(u31());
            case REPLY -> new SendReply(u31(), text(), messages(1));
            case CLAIM, CLAIMED, CHANGE_PRESENCE, PRESENCE_CHANGED, PRESENCE_LOST, DECLARE, DECLARED ->
                ofPresence(type);
            case CHANGE_ROUTING ->
                new ChangeRouting(
                        u31(),
                        text(),
                        new RoutingChange.Bind(
                                new BindingSpec(text(), text(), random.nextBoolean(), text(), Map.of(text(), text()))));
            case HEARTBEAT -> new Heartbeat();
            case DECIDE, LIST_DEFERRED, CHECK_PREPARED, DECIDED, DEFERRED_LISTED -> ofDeferral(type);
            case LIST_SCHEDULES, SCHEDULES_LISTED, SCHEDULED -> ofSchedule(type);
            default -> ofServer(type);
        };
    }

    private Frame ofDeferral(FrameType type) {
        return switch (type) {
            case DECIDE -> new Decide(u31(), Decision.values()[random.nextInt(3)], text(), text(), random.nextLong());
            case LIST_DEFERRED -> new ListDeferred(u31(), random.nextBoolean(), u31(), text(), text());
            case CHECK_PREPARED -> new CheckPrepared(u31(), u31(), text(), text());
            case DECIDED -> new Decided(u31(), DeferralOutcome.values()[random.nextInt(5)]);
            default -> new DeferredListed(u31(), text(), List.of(deferred(), deferred()));
        };
    }

    private Frame ofSchedule(FrameType type) {
        ByteBuffer message = new ScheduleSection(new Repetition(0, text(), text(), u63()))
                .attachTo(messages(1), Deferral.afterDelay(text(), 0));
        var status = new ScheduleStatus(random.nextBoolean(), u63(), u63(), u63(), u63());
        return switch (type) {
            case LIST_SCHEDULES -> new ListSchedules(u31(), u31(), text(), text());
            case SCHEDULED -> new Scheduled(u31(), u63(), random.nextBoolean());
            default -> new SchedulesListed(u31(), text(), List.of(new SchedulesListed.Item(u63(), status, message)));
        };
    }

    private DeferredListed.Item deferred() {
        ByteBuffer message = Deferral.prepared(text(), text(), u31()).attachTo(messages(1));
        return new DeferredListed.Item(text(), u63(), u63(), u31(), random.nextBoolean(), message);
    }

    private Frame ofPresence(FrameType type) {
        LocalQueueSpec spec = new LocalQueueSpec(
                random.nextBoolean(),
                random.nextBoolean(),
                u63(),
                QueueOptions.DEFAULT.with(QueueOption.ALIAS, text()),
                text());
        return switch (type) {
            case CLAIM ->
                new Claim(
                        u31(),
                        text(),
                        text(),
                        ClaimMode.values()[random.nextInt(3)],
                        u63(),
                        spec.exclusive() ? null : new Claim.Will(text(), u63(), messages(1)));
            case CLAIMED -> new Claimed(u31(), u63(), random.nextBoolean(), Map.of(text(), text()));
            case CHANGE_PRESENCE -> new ChangePresence(u31(), text(), random.nextInt(4), u63(), Map.of(text(), text()));
            case PRESENCE_CHANGED -> new PresenceChanged(u31());
            case PRESENCE_LOST -> new PresenceLost(text(), code(), text());
            case DECLARE ->
                new Declare(u31(), DeclareAction.values()[random.nextInt(4)], text(), random.nextInt(4), spec);
            default -> new Declared(u31(), random.nextBoolean(), random.nextBoolean(), u63(), u31(), spec);
        };
    }

    private DeadLetter deadLetter() {
        return random.nextBoolean()
                ? null
                : new DeadLetter(
                        text(), text(), DeadLetterReason.values()[random.nextInt(3)], u31(), u31(), random.nextLong());
    }

    private Frame ofServer(FrameType type) {
        return switch (type) {
            case CONNECTED ->
                new Connected(1, random.nextLong(), text(), text(), bytes(), u31(), u31(), u31(), List.of(text()));
            case PRODUCER_OPENED -> new ProducerOpened(u31(), u31(), u63(), u63(), random.nextBoolean());
            case CONFIRM -> new Confirm(u31(), ranges());
            case REJECT -> new Reject(u31(), 7, 7 + u31(), code(), text(), u31());
            case PUBLISH_CREDIT -> new PublishCredit(u31(), u63());
            case SUBSCRIBED ->
                new Subscribed(
                        u31(),
                        u31(),
                        random.nextLong(),
                        u31(),
                        u31(),
                        random.nextBoolean(),
                        new QueueBounds(u63(), u63(), u63()));
            case DELIVER -> new Deliver(u31(), u63(), 3, u31(), random.nextLong(), u63(), deadLetter(), messages(3));
            case SETTLED -> new Settled(u31(), u63());
            case ACTIVE_CHANGED -> new ActiveChanged(u31(), random.nextBoolean());
            case ACK_OVERDUE -> new AckOverdue(u31(), u63());
            case THROTTLED -> new Throttled(text(), text(), u31(), random.nextLong(), u63());
            case CONSUMER_CLOSED -> new ConsumerClosed(u31(), code(), text());
            case PRODUCER_CLOSED -> new ProducerClosed(u31(), code(), text());
            case ERROR -> new Failure(u31(), code(), text());
            case GOAWAY -> new GoAway(code(), text(), List.of(text(), text()));
            case PREFETCH_SET -> new PrefetchSet(u31(), u31(), u63());
            case BROWSED -> new Browsed(u31(), u63(), List.of(item(), item()));
            case REPLIES_OPENED -> new RepliesOpened(u31(), text());
            case REPLIED -> new Replied(u63(), messages(1));
            case DURABILITY -> new GroupDurability(text(), Durability.ofWire(random.nextInt(4)));
            case LEADER_HINT -> new LeaderHint(text());
            case WARNING -> new Warning(text());
            case HELD -> new Held(text(), text());
            case PARTITIONS ->
                new GroupPartitions(
                        text(),
                        List.of(new GroupPartitions.Divided(
                                text(), random.nextBoolean(), new Partitioner(12, text(), text(), text()))));
            case ROUTING_CHANGED -> new RoutingChanged(u31());
            case UNROUTED -> new Unrouted(u31(), u63(), u31(), u31());
            case CLOSED -> new Closed();
            case RECEIVED -> new Received(u31(), List.of(item(), item()));
            case RECEIPTS_SETTLED -> new ReceiptsSettled(u31(), List.of(ReceiptsSettled.State.values()));
            default -> throw new IllegalStateException("no sample of " + type);
        };
    }

    private Received.Item item() {
        return new Received.Item(bytes(), u31(), random.nextLong(), random.nextLong(), deadLetter(), messages(1));
    }

    private Publish publish() {
        ByteBuffer first = messages(2);
        ByteBuffer second = messages(1);
        ByteBuffer both = ByteBuffer.allocate(first.remaining() + second.remaining());
        List<Publish.Section> sections = List.of(
                new Publish.Section("created", 2, first.remaining()),
                new Publish.Section("paid", 1, second.remaining()));
        both.put(first).put(second).flip();
        List<byte[]> receipts = random.nextBoolean() ? List.of() : List.of(bytes(), bytes());
        return new Publish(u31(), random.nextInt(4), 1 + u31(), sections, receipts, both);
    }

    ByteBuffer messages(int count) {
        ByteBuffer all = ByteBuffer.allocate(64 * 1024);
        for (int i = 0; i < count; i++) {
            all.put(MessageWriter.toBuffer(
                    Message.of(bytes()).withKey(text()).withHeader("a", text()).withTtlMs(random.nextInt(3))));
        }
        return all.flip();
    }

    private Ranges ranges() {
        long[] bounds = new long[2 * random.nextInt(5)];
        long next = 1;
        for (int i = 0; i < bounds.length; i++) {
            next += random.nextInt(1000) + 1;
            bounds[i] = next;
        }
        return Ranges.ofBounds(bounds);
    }

    /** Frames about subscriptions, with the fields at their end that may be left out. */
    static List<Frame> withOptions() {
        SubscriptionSpec spec = new SubscriptionSpec("s", "a.#", false)
                .withWhere("a = '\\'\nOR b")
                .withStart(StartPosition.time(1_500))
                .withExpireAfterMs(7);
        return List.of(
                new Subscribe(1, 2, 3, "g/q", spec.withExclusive(true)),
                new Receive(1, 2, 3, 4, 5, "g/q", spec),
                new Publish(
                        1,
                        0,
                        2,
                        List.of(new Publish.Section("", 1, 10, new Routing("x", List.of("cc"), true))),
                        ByteBuffer.allocate(10).putInt(0, 6)),
                SetPrefetch.stop(1, 2),
                new Unsubscribe(1, true));
    }

    private ErrorCode code() {
        // Those of format version 1: a further code must not change the pinned samples.
        return ErrorCode.values()[random.nextInt(ErrorCode.CONFLICT.ordinal() + 1)];
    }

    private int u31() {
        return random.nextInt() & 0x7FFFFFFF;
    }

    private long u63() {
        return random.nextLong() & Long.MAX_VALUE;
    }

    private String text() {
        StringBuilder text = new StringBuilder();
        int length = random.nextInt(20);
        for (int i = 0; i < length; i++) {
            text.append("aé€0/😀 ".charAt(i % 5));
        }
        return text.toString();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(200)];
        random.nextBytes(bytes);
        return bytes;
    }
}
