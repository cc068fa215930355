package io.sluice.app.grid;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.sluice.app.tls.PeerRefusals;
import io.sluice.log.api.PeerGreeting;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.net.NetSocket;
import java.util.List;

/**
 * Checks that the caller on one connection of the event bus means this node, before Vert.x gets its messages.
 *
 * <p>It leaves the pipeline after a greeting. A release before format 7 sends none, and does not notice a wrong node.
 * Its pings name the called node once a second, so this check stays for it. <em>Confined to:</em> the socket's event
 * loop.
 */
final class BusCallerCheck extends ByteToMessageDecoder {
    private final NetSocket socket;
    private final PeerGreeting self;
    private final PeerRefusals refusals;
    private boolean refused;

    private BusCallerCheck(NetSocket socket, PeerGreeting self, PeerRefusals refusals) {
        this.socket = socket;
        this.self = self;
        this.refusals = refusals;
    }

    static void add(NetSocket socket, PeerGreeting self, PeerRefusals refusals) {
        ChannelHandlerContext bus = VertxSockets.handlerContext(socket);
        bus.pipeline().addBefore(bus.name(), "caller-check", new BusCallerCheck(socket, self, refusals));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (refused) {
            in.skipBytes(in.readableBytes());
        } else if (in.readableBytes() >= Integer.BYTES) {
            int length = in.getInt(in.readerIndex());
            try {
                if (length <= in.readableBytes() - Integer.BYTES) {
                    check(context, in.readSlice(Integer.BYTES + length), out);
                }
            } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
                refuse("it sent data that is not a message of the event bus");
            }
        }
    }

    private void check(ChannelHandlerContext context, ByteBuf message, List<Object> out) {
        BusGreeting.Ping ping = BusGreeting.pingIn(message);
        String greeting = ping == null ? null : ping.greeting();
        String refusal;
        if (greeting == null) {
            refusal = ping == null ? "" : self.misdirection("a node", ping.calledNode());
        } else {
            refusal = self.refusal(greeting);
            socket.write(BusGreeting.response(refusal));
        }
        if (!refusal.isEmpty()) {
            refuse(refusal);
        } else if (greeting == null) {
            out.add(message.retain());
        } else {
            context.pipeline().remove(this);
        }
    }

    private void refuse(String why) {
        refused = true;
        refusals.refused(socket.remoteAddress(), why);
        socket.close();
    }
}
