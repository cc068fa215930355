package io.sluice.queuegroups.api.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.CommandType;

/**
 * Adds a consumer to a queue. The command's {@code sender} is the consumer's number. The response is {@code Subscribed}
 * or {@code Failed}.
 *
 * <p>Layout 1: {@code u64 queueId, u32 prefetchCount, u64 prefetchBytes, string subscription, string filter, u8 flags,
 * string keyName}. Layout 3, with the flag {@link #OPTIONS}: {@code string options} precedes {@code keyName}. Layout 4
 * adds the flag {@link #UNRESUMABLE}, and layout 5 the flag {@link #PART}. The option {@code mode} needs layout 6,
 * and {@code priority} and {@code memberId} need layout 7.
 *
 * @param subscription the subscription that the consumer joins, and may share with other consumers
 * @param keyName the name of the API key with which the client logged in
 * @param resumable whether the client may take the consumer over on another connection
 * @param part whether the consumer is a part of a merged consumer: it reads one partition for a client that reads all
 *     partitions, and that has its own tags
 */
public record SubscribeCommand(
        long queueId,
        int prefetchCount,
        long prefetchBytes,
        SubscriptionSpec subscription,
        String keyName,
        boolean resumable,
        boolean part)
        implements Payload {
    public static final int OPTIONS = 1;
    public static final int UNRESUMABLE = 2;
    public static final int PART = 4;

    private static final int DURABLE = 1;

    public SubscribeCommand(
            long queueId,
            int prefetchCount,
            long prefetchBytes,
            SubscriptionSpec subscription,
            String keyName,
            boolean resumable) {
        this(queueId, prefetchCount, prefetchBytes, subscription, keyName, resumable, /* part= */ false);
    }

    public SubscribeCommand(
            long queueId, int prefetchCount, long prefetchBytes, SubscriptionSpec subscription, String keyName) {
        this(queueId, prefetchCount, prefetchBytes, subscription, keyName, /* resumable= */ true);
    }

    /** Creates a command for a work queue, or for a topic on which the consumer gets a private subscription. */
    public SubscribeCommand(long queueId, int prefetchCount, long prefetchBytes) {
        this(queueId, prefetchCount, prefetchBytes, SubscriptionSpec.NONE, "");
    }

    @Override
    public CommandType type() {
        return CommandType.SUBSCRIBE;
    }

    @Override
    public int layout() {
        if (!subscription.rank().isDefault()) {
            return FormatFeature.CONSUMER_PRIORITIES.since();
        }
        if (subscription.mode() != SubscriptionMode.DEFAULT) {
            return FormatFeature.SUBSCRIPTION_MODES.since();
        }
        if (part) {
            return FormatFeature.MERGED_CONSUMERS.since();
        }
        if (!resumable) {
            return FormatFeature.UNRESUMABLE_CONSUMERS.since();
        }
        if (SessionEntries.isSubscription(subscription)) {
            return FormatFeature.SESSION_LINES.since();
        }
        return flags() == 0 ? 1 : SubscriptionSpec.OPTIONS_SINCE;
    }

    @Override
    public int flags() {
        return (subscription.hasOptions() ? OPTIONS : 0) | (resumable ? 0 : UNRESUMABLE) | (part ? PART : 0);
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i32(prefetchCount).i64(prefetchBytes);
        out.string(subscription.name()).string(subscription.filter()).u8(subscription.durable() ? DURABLE : 0);
        if (subscription.hasOptions()) {
            out.string(subscription.options());
        }
        out.string(keyName);
    }

    public static SubscribeCommand read(PayloadReader in) {
        return in.endWith(new SubscribeCommand(
                in.i64(),
                in.count(),
                in.i64(),
                readSubscription(in),
                in.string(),
                (in.flags() & UNRESUMABLE) == 0,
                (in.flags() & PART) != 0));
    }

    private static SubscriptionSpec readSubscription(PayloadReader in) {
        SubscriptionSpec spec = new SubscriptionSpec(in.string(), in.string(), (in.u8() & DURABLE) != 0);
        return (in.flags() & OPTIONS) == 0 ? spec : in.options(spec);
    }
}
