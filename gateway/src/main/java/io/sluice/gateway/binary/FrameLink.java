package io.sluice.gateway.binary;

import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.ClientLink.Throttling;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.Durability;
import io.sluice.protocol.frame.AckOverdue;
import io.sluice.protocol.frame.ActiveChanged;
import io.sluice.protocol.frame.Closed;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.GroupDurability;
import io.sluice.protocol.frame.GroupPartitions;
import io.sluice.protocol.frame.Heartbeat;
import io.sluice.protocol.frame.Held;
import io.sluice.protocol.frame.LeaderHint;
import io.sluice.protocol.frame.PresenceLost;
import io.sluice.protocol.frame.Replied;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Throttled;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The {@link ClientLink} of the binary protocol, which converts the gateway's events into frames. <em>Confined to:</em>
 * the connection's event loop.
 */
public interface FrameLink extends ClientLink {
    /** Messages in the frame are copied before this returns. */
    void send(Frame frame);

    @Override
    default void loggedIn(Welcome welcome) {
        send(new Connected(
                Connect.VERSION,
                welcome.features(),
                welcome.node(),
                welcome.session(),
                welcome.resumeToken(),
                welcome.maxFrameBytes(),
                welcome.maxMessageBytes(),
                welcome.heartbeatMs(),
                welcome.endpoints()));
    }

    @Override
    default void refused(Refusal refusal) {
        send(new Failure(0, refusal.code, refusal.reason));
    }

    @Override
    default void sentAway(Dismissal dismissal) {
        send(new GoAway(dismissal.code(), dismissal.message(), dismissal.endpoints()));
    }

    @Override
    default void loggedOut() {
        send(new Closed());
    }

    @Override
    default void heartbeatDue() {
        send(new Heartbeat());
    }

    @Override
    default void throttled(Throttling by) {
        send(new Throttled(by.limit(), by.scope(), by.waitMs(), by.tokensLeft(), by.perSecond()));
    }

    @Override
    default void sessionStateLost(String group, Refusal why) {
        send(new PresenceLost(group, why.code, why.reason));
    }

    @Override
    default void replied(long number, ByteBuffer message) {
        send(new Replied(number, message));
    }

    @Override
    default void durability(String group, Durability durability) {
        send(new GroupDurability(group, durability));
    }

    @Override
    default void partitions(String group, List<GroupPartitions.Divided> queues, int maxProducers) {
        send(new GroupPartitions(group, queues));
    }

    @Override
    default void ackOverdue(int handle, long tag) {
        send(new AckOverdue(handle, tag));
    }

    @Override
    default void activeChanged(int handle, boolean active) {
        send(new ActiveChanged(handle, active));
    }

    @Override
    default void held(Hold hold) {
        send(new Held(hold.limit(), hold.scope()));
    }

    @Override
    default void betterNode(String endpoint) {
        send(new LeaderHint(endpoint));
    }

    @Override
    default void delivered(Run run) {
        send(new Deliver(
                run.handle(),
                run.firstTag(),
                run.count(),
                run.deliveryCount(),
                run.timestampMs(),
                run.settledCount(),
                run.deadLetter(),
                run.messages(),
                run.firstOffset(),
                run.failureCount(),
                run.partition(),
                run.partitionTag()));
    }

    @Override
    default void settled(int handle, long count) {
        send(new Settled(handle, count));
    }

    @Override
    default void consumerClosed(int handle, Refusal why) {
        send(new ConsumerClosed(handle, why.code, why.reason));
    }
}
