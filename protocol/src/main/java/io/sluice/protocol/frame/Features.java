package io.sluice.protocol.frame;

import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;

/** Bits of the feature field of CONNECT and CONNECTED: what both sides set is in force. */
public final class Features {
    /** The server sends {@link Settled}. */
    public static final long SETTLED = 1;

    /** The client can decompress bodies compressed with LZ4; without it the server may refuse to deliver them. */
    public static final long LZ4 = 2;

    /** SUBSCRIBE and RECEIVE may have options, UNSUBSCRIBE may delete, and a PUBLISH may be mandatory. */
    public static final long SUBSCRIPTION_OPTIONS = 4;

    /** The server takes {@link OpenReplies} and {@link SendReply}. */
    public static final long REPLIES = 1024;

    /** The server sends {@link GroupDurability}. */
    public static final long DURABILITY = 2048;

    /** The server takes {@link Publish#TRANSACTION}. */
    public static final long TRANSACTIONS = 256;

    /** The server takes {@link ChangeRouting}, and sections of a PUBLISH that name an exchange. */
    public static final long EXCHANGES = 65_536;

    /** The server takes {@link Claim}, {@link ChangePresence} and {@link Declare}. */
    public static final long PRESENCES = 4096;

    /** The client reads messages within {@link io.sluice.protocol.MessageBounds#WIDE}; others get them narrowed. */
    public static final long WIDE_MESSAGES = 1 << 20;

    /** The server sends {@link GroupPartitions}. */
    public static final long PARTITIONS = 1 << 24;

    /** The server sends {@link LeaderHint}. */
    public static final long LEADER_HINTS = 1 << 25;

    /** The server sends {@link AckOverdue}, and a release can have the delay {@link Nack#QUEUE_BACKOFF}. */
    public static final long OVERDUE_ACKS = 1 << 27;

    /** The server sends {@link Held}, and takes {@link SettleReceipts.Action#KEEP}. */
    public static final long HOLDS = 1 << 26;

    /** The server may delay acks by a tenth of a second to log them together, and takes {@link FlushAcks}. */
    public static final long DELAYED_ACKS = 1 << 28;

    /**
     * The server takes messages with a {@link io.sluice.protocol.Deferral}, {@link Decide}, {@link ListDeferred} and
     * {@link CheckPrepared}.
     */
    public static final long DEFERRED_MESSAGES = 1 << 29;

    /**
     * The server takes messages with a {@link io.sluice.protocol.ScheduleSection}, {@link ListSchedules}, and the
     * decisions from {@link io.sluice.protocol.Decision#MAKE_DUE} on.
     */
    public static final long SCHEDULES = 1 << 23;

    /** The server takes the subscription option {@code mode}, and sends {@link ActiveChanged}. */
    public static final long ACTIVE_CONSUMER = 1 << 30;

    /** The server takes the subscription options {@code priority} and {@code memberId}. */
    public static final long CONSUMER_PRIORITIES = 1 << 22;

    /** The server sends {@link Warning}. */
    public static final long WARNINGS = 1 << 21;

    /** The bits that each format version brought, from version 1 on. */
    private static final long[] BROUGHT = {
        SETTLED | LZ4,
        0,
        REPLIES | DURABILITY | SUBSCRIPTION_OPTIONS | TRANSACTIONS | EXCHANGES | PRESENCES,
        WIDE_MESSAGES | PARTITIONS | LEADER_HINTS,
        0,
        HOLDS | OVERDUE_ACKS | DELAYED_ACKS | DEFERRED_MESSAGES | ACTIVE_CONSUMER,
        SCHEDULES | CONSUMER_PRIORITIES | WARNINGS
    };

    private Features() {}

    /** The bits that a request needs if its subscription has options. */
    static long forOptions(SubscriptionSpec subscription) {
        return SUBSCRIPTION_OPTIONS
                | (subscription.mode() == SubscriptionMode.DEFAULT ? 0 : ACTIVE_CONSUMER)
                | (subscription.rank().isDefault() ? 0 : CONSUMER_PRIORITIES);
    }

    /** The bits that a gateway may confirm while that {@link io.sluice.protocol.FormatVersion} is in force. */
    public static long inVersion(int version) {
        long bits = 0;
        for (int i = 0; i < Math.min(version, BROUGHT.length); i++) {
            bits |= BROUGHT[i];
        }
        return bits;
    }
}
