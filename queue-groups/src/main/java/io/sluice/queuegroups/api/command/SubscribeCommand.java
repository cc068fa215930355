package io.sluice.queuegroups.api.command;

import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.CommandType;

/**
 * A consumer wants a queue's messages; {@code sender} is its number.
 *
 * <p>Layout 1: {@code u64 queueId, u32 prefetchCount, u64 prefetchBytes, string subscription, string filter, u8 flags,
 * string keyName}.
 *
 * @param subscription that it shares with others
 * @param keyName with which the client logged in
 */
public record SubscribeCommand(
        long queueId, int prefetchCount, long prefetchBytes, SubscriptionSpec subscription, String keyName)
        implements Payload {
    private static final int DURABLE = 1;

    /** To a work queue, or to a topic with a subscription of its own. */
    public SubscribeCommand(long queueId, int prefetchCount, long prefetchBytes) {
        this(queueId, prefetchCount, prefetchBytes, SubscriptionSpec.NONE, "");
    }

    @Override
    public CommandType type() {
        return CommandType.SUBSCRIBE;
    }

    @Override
    public void write(PayloadWriter out) {
        out.i64(queueId).i32(prefetchCount).i64(prefetchBytes);
        out.string(subscription.name()).string(subscription.filter()).u8(subscription.durable() ? DURABLE : 0);
        out.string(keyName);
    }

    public static SubscribeCommand read(PayloadReader in) {
        SubscribeCommand command = new SubscribeCommand(
                in.i64(),
                in.count(),
                in.i64(),
                new SubscriptionSpec(in.string(), in.string(), (in.u8() & DURABLE) != 0),
                in.string());
        in.end();
        return command;
    }
}
