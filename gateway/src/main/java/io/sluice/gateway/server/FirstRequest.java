package io.sluice.gateway.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import io.sluice.gateway.api.ClientNetwork;
import io.sluice.gateway.api.HttpIntake;
import io.sluice.gateway.binary.BinaryGreeting;
import io.sluice.gateway.link.AcceptedSocket;
import io.sluice.gateway.spi.Wire;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.vertxaccess.VertxSockets;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the input of a new socket until its first request is complete: a frame, the head of an HTTP request, or the
 * start of a TLS handshake. Only then does an event loop that serves sessions take the socket over, and Vert.x set the
 * connection up.
 *
 * <p>A connection of Vert.x uses 14 kB of heap, while this handler uses 2 kB and the received bytes. So clients that
 * connect and send nothing cannot fill the heap.
 *
 * <p><em>Confined to:</em> the channel's event loop, which is first that of new clients, and then the one that takes it
 * over.
 */
final class FirstRequest extends ChannelInboundHandlerAdapter {
    /** What was read from a socket before it had an event loop. */
    static final AttributeKey<ByteBuf> READ_EARLY = AttributeKey.valueOf(FirstRequest.class, "readEarly");

    private static final ByteBuf END_OF_HEAD =
            Unpooled.unreleasableBuffer(Unpooled.copiedBuffer("\r\n\r\n", StandardCharsets.US_ASCII));
    /** Enough for a login with a key. */
    static final int KEY_LOGIN_BYTES = 4096;

    private static final int LENGTH_BYTES = 4;

    /**
     * The limit for the input of all clients that have hung up and still wait for their setup. No tenant is charged for
     * it yet.
     */
    private static final int MAX_KEPT_BYTES = 8 << 20;

    private final Directory directory;
    private final SetupQueue members;
    private final SetupQueue strangers;
    private final Consumer<Channel> eventLoops;
    private ByteBuf gathered = Unpooled.EMPTY_BUFFER;
    private State state = State.GATHERING;
    /** Removes this client from its setup queue. */
    private Runnable giveUp = () -> {};

    private boolean hungUp;
    private long setupNs;

    private enum State {
        GATHERING,
        /** Waiting in a setup queue. */
        WAITING,
        /** Moving from one event loop to the other. */
        LEAVING,
        /** Being set up by Vert.x. */
        ENTERING,
        PASSED
    }

    /**
     * @param members the setup queue for clients that present an API key, by tenant
     * @param strangers the setup queue for all other clients, by network
     * @param eventLoops registers an unregistered channel with an event loop that serves sessions
     */
    FirstRequest(Directory directory, SetupQueue members, SetupQueue strangers, Consumer<Channel> eventLoops) {
        this.directory = directory;
        this.members = members;
        this.strangers = strangers;
        this.eventLoops = eventLoops;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive();
        ByteBuf early = context.channel().attr(READ_EARLY).getAndSet(null);
        if (early != null) {
            context.pipeline().fireChannelRead(early);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int known = gathered.readableBytes();
        try {
            if (gathered.writableBytes() < bytes.readableBytes()) {
                // With spare room, or a request that trickles in would be copied for each byte.
                gathered = Unpooled.buffer(known + known / 8 + bytes.readableBytes())
                        .writeBytes(gathered, 0, known);
            }
            gathered.writeBytes(bytes);
        } finally {
            bytes.release();
        }
        if (state == State.GATHERING && isComplete(gathered, known)) {
            state = State.WAITING;
            context.channel().config().setAutoRead(false);
            awaitSetup(context.channel());
        } else if (state == State.GATHERING) {
            AcceptedSocket.of(context.channel()).buffered(gathered.readableBytes());
        }
    }

    private void awaitSetup(Channel channel) {
        AcceptedSocket socket = AcceptedSocket.of(channel);
        boolean bridge = BridgeGreeting.begins(gathered);
        Credential.Key key = bridge ? BridgeGreeting.keyIn(gathered) : keyIn(gathered);
        long tenantId = key == null ? 0 : directory.tenantOf(key);
        socket.awaitsSetup(tenantId);
        if (tenantId == 0) {
            socket.buffered(gathered.readableBytes());
        }
        // A client of MQTT or of the event-bus bridge may publish and hang up without waiting for an answer.
        boolean mayHangUp = bridge
                || gathered.getByte(0) == MqttGreeting.FIRST_BYTE && key != null && (tenantId != 0 || key.isToken());
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, mayHangUp);
        SetupQueue queue = tenantId == 0 ? strangers : members;
        long owner = tenantId == 0 ? ClientNetwork.of(socket.host()) : tenantId;
        Runnable setup = () -> leave(channel, queue);
        giveUp = () -> queue.remove(owner, setup);
        queue.add(owner, setup);
    }

    /** Returns the client's API key if its first bytes are a whole CONNECT, and otherwise null. */
    static Credential.@Nullable Key keyIn(ByteBuf bytes) {
        if (bytes.getByte(0) == MqttGreeting.FIRST_BYTE) {
            return MqttGreeting.keyIn(bytes);
        }
        return bytes.getByte(0) == 0 ? BinaryGreeting.keyIn(bytes) : null;
    }

    /** Moves the channel to an event loop that serves sessions, because its setup queue has admitted it. */
    private void leave(Channel channel, SetupQueue queue) {
        AcceptedSocket.of(channel).setsUp();
        state = State.LEAVING;
        EventExecutor newClients = channel.eventLoop();
        channel.deregister().addListener(done -> {
            long beganNs = System.nanoTime();
            eventLoops.accept(channel);
            // Report the end after any remaining setup, and after that event loop has read from its clients again.
            EventExecutor loop = channel.eventLoop();
            Runnable finish = () -> {
                long turnNs = System.nanoTime() - beganNs;
                newClients.execute(() -> queue.finished(setupNs, turnNs, System.nanoTime()));
            };
            loop.execute(() -> {
                var unused = loop.schedule(finish, 0, TimeUnit.NANOSECONDS);
            });
        });
    }

    /**
     * On the new event loop, Vert.x sets the connection up during this call, and fires the event again when it has
     * finished.
     */
    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        long beganNs = System.nanoTime();
        if (state == State.LEAVING) {
            state = State.ENTERING;
            // Before the setup, which may stop reading for reasons of its own.
            context.channel().config().setAutoRead(true);
        }
        context.fireChannelRegistered();
        if (state == State.ENTERING) {
            state = State.PASSED;
            context.fireChannelRead(gathered);
            context.fireChannelReadComplete();
            AcceptedSocket.of(context.channel()).isSetUp();
            context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
            context.pipeline().remove(this);
            setupNs = System.nanoTime() - beganNs;
            if (hungUp) {
                VertxSockets.abort(context.channel());
            }
        }
    }

    /** The client reset the connection. Without this, Netty logs each time. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var unused = context.close();
    }

    /**
     * Sends an error frame on a timeout if the client began with a frame of the binary protocol. Other clients get no
     * error, because their protocol is unknown.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof AcceptedSocket.Late late
                && gathered.isReadable()
                && gathered.getByte(0) == 0
                && !BridgeGreeting.begins(gathered)) {
            var unused = context.writeAndFlush(BinaryGreeting.tooLate(late.firstMs()));
        }
        if (event instanceof ChannelInputShutdownEvent && !hungUp) {
            keepAfterHangUp(context.channel());
        }
        context.fireUserEventTriggered(event);
    }

    private void keepAfterHangUp(Channel channel) {
        hungUp = true;
        int bytes = Math.max(0, gathered.readableBytes() - KEY_LOGIN_BYTES);
        channel.closeFuture().addListener(closed -> members.keptBytes.addAndGet(-bytes));
        if (members.keptBytes.addAndGet(bytes) > MAX_KEPT_BYTES && bytes > 0) {
            VertxSockets.abort(channel);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (state == State.WAITING) {
            giveUp.run();
        }
        context.fireChannelInactive();
    }

    /** Whether a request is complete, or can never become a valid one. @param known bytes that were checked before */
    static boolean isComplete(ByteBuf in, int known) {
        int first = in.getByte(0);
        if (first == MqttGreeting.FIRST_BYTE) {
            return MqttGreeting.isComplete(in);
        }
        if (first == 0) {
            // The length of a frame that is allowed before login has two bytes.
            return in.readableBytes() >= LENGTH_BYTES
                    && (in.getInt(0) > Wire.MAX_BYTES_BEFORE_LOGIN
                            || in.readableBytes() - LENGTH_BYTES >= in.getInt(0));
        }
        if (!beginsWithMethod(in) || in.readableBytes() > HttpIntake.MAX_HEAD_BYTES) {
            return true;
        }
        int from = Math.max(0, known - END_OF_HEAD.readableBytes());
        return ByteBufUtil.indexOf(END_OF_HEAD, in.slice(from, in.readableBytes() - from)) >= 0;
    }

    private static boolean beginsWithMethod(ByteBuf in) {
        int end = in.forEachByte(letter -> letter >= 'A' && letter <= 'Z');
        return end < 0 || (end > 0 && in.getByte(end) == ' ');
    }
}
