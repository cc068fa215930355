package io.sluice.gatewayamqp091;

import io.netty.buffer.ByteBuf;
import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.GatewayRequests;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.FrameLayout;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitDecoder;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An open connection: its channels, and what they share. It passes the client's frames to their channel. */
final class RabbitSession {
    /** Of commands that wait for earlier ones of their channels; beyond it, the socket is not read. */
    private static final int MAX_WAITING_BYTES = 256 * 1024;

    final RabbitConnection connection;
    final VirtualHost host;
    final RabbitWriter writer;
    final GatewayRequests requests;
    final RabbitDecoder decoder;
    final PartialContents contents;
    final BlockedNotice blocking;
    final DirectReplies replies;
    final OutgoingReplies outgoingReplies = new OutgoingReplies(this);
    final QueueMethods queues;
    final SettingReports settings;
    final PropertyReports properties;
    final AdapterSession gateway;
    private final Int2ObjectOpenHashMap<RabbitChannel> channels = new Int2ObjectOpenHashMap<>();
    private final Set<ChannelConsumers> unwritten = new LinkedHashSet<>();
    private long waitingBytes;
    private @Nullable Future<?> closed;

    RabbitSession(RabbitConnection connection, VirtualHost host, int maxMessageBytes) {
        this.connection = connection;
        this.host = host;
        this.writer = connection.writer;
        this.gateway = connection.gateway;
        this.requests = gateway.requests;
        this.decoder = new RabbitDecoder(host.caller().key().tenant(), connection.node.nowMs());
        this.contents = new PartialContents(maxMessageBytes, connection.core);
        this.blocking = new BlockedNotice(connection);
        this.replies = new DirectReplies(requests, decoder, connection.wire);
        this.settings = new SettingReports(connection.core, host);
        this.properties = new PropertyReports(connection.core, host);
        this.queues = new QueueMethods(host, requests, connection.node.admin(), replies);
    }

    void frame(int type, int number, ByteBuf payload) {
        RabbitChannel channel = channels.get(number);
        if (channel != null) {
            channel.frame(type, payload);
            return;
        }
        MethodId method = type == FrameLayout.METHOD ? MethodId.read(new FieldReader(payload)) : MethodId.NONE;
        int max = connection.handshake.maxChannel();
        if (number > max) {
            throw ReplyCode.NOT_ALLOWED.because("channel " + number + " exceeds the negotiated channel_max of " + max);
        } else if (method == MethodId.CHANNEL_OPEN) {
            checkRoomForChannel();
            channels.put(number, new RabbitChannel(this, number));
            writer.method(number, MethodId.CHANNEL_OPEN_OK, out -> out.longText(""));
        } else if (method != MethodId.CHANNEL_CLOSE_OK) {
            throw ReplyCode.CHANNEL_ERROR.because("expected 'channel.open' on channel " + number);
        }
    }

    private void checkRoomForChannel() {
        String full = channels.isEmpty()
                ? connection.core.heap().overdraftRefusal(RabbitChannel.OWN_BYTES, OverdraftPurpose.CONSUME)
                : connection.core.heap().refusal(RabbitChannel.OWN_BYTES);
        if (full != null) {
            throw ReplyCode.RESOURCE_ERROR.because(full);
        }
    }

    void forget(RabbitChannel channel) {
        channels.remove(channel.number, channel);
        channel.heap.close();
        channel.unackedHeap.close();
        unwritten.remove(channel.consumers);
    }

    void publish(BufferedPublish publish) {
        gateway.publisher.publish(host.group(), publish);
    }

    /** Charges commands that wait; less than 0 gives back. */
    void hold(long bytes) {
        boolean wasFull = waitingBytes > MAX_WAITING_BYTES;
        waitingBytes += bytes;
        connection.wire.inflow().charge(bytes);
        if (wasFull != (waitingBytes > MAX_WAITING_BYTES)) {
            connection.input.pause(!wasFull);
        }
    }

    /** Whether the client takes deliveries. If not, these consumers continue when it does. */
    boolean isWritableFor(ChannelConsumers consumers) {
        boolean writable = connection.wire.writable();
        if (!writable) {
            unwritten.add(consumers);
        }
        return writable;
    }

    void writable() {
        List<ChannelConsumers> waiting = List.copyOf(unwritten);
        unwritten.clear();
        waiting.forEach(ChannelConsumers::deliver);
    }

    /** Completes when all that the client has sent so far has its outcome. */
    Future<?> served() {
        return forAll(RabbitChannel::served);
    }

    /** Completes when unacked messages are back in their queues, and exclusive queues are gone. */
    Future<?> close() {
        if (closed == null) {
            closed = served().compose(served -> forAll(RabbitChannel::release))
                    .compose(released -> queues.dropExclusive());
        }
        return closed;
    }

    private Future<?> forAll(Function<RabbitChannel, Future<?>> step) {
        return Future.join(List.copyOf(channels.values()).stream().map(step).toList());
    }

    /** The connection ends now. The gateway ends its consumers. */
    void abandon() {
        List.copyOf(channels.values()).forEach(RabbitChannel::abandon);
    }
}
