package io.sluice.gatewayeventbus;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.FrameOutput;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Wire;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes frames to one client, in the form of its transport. After the end they are dropped. */
final class BridgeOutput {
    private static final int SOCKJS_GO_AWAY = 3000;
    private static final int PING_BYTES = 2;

    private final Wire wire;
    private final BridgeTransport transport;
    private final FrameOutput bytes;
    private final LinkMeters meters;
    private boolean binary;
    private boolean ended;

    BridgeOutput(Wire wire, BridgeTransport transport, FrameOutput bytes, LinkMeters meters) {
        this.wire = wire;
        this.transport = transport;
        this.bytes = bytes;
        this.meters = meters;
    }

    static String sockJsClose(String reason) {
        return JsonText.quote(new StringBuilder("c[" + SOCKJS_GO_AWAY + ","), reason)
                .append(']')
                .toString();
    }

    /** The Java client sends and reads only binary messages of a WebSocket, while a page wants text. */
    void useBinary(boolean on) {
        binary = on && transport == BridgeTransport.WEB_SOCKET;
    }

    void open() {
        if (transport == BridgeTransport.SOCKJS) {
            writeMessage("o", false);
        }
    }

    /** The SockJS bridge answers no ping, and its client would warn of a pong. */
    void pong() {
        if (transport == BridgeTransport.TCP) {
            write("{\"type\":\"pong\"}", false);
        }
    }

    void heartbeat() {
        if (transport != BridgeTransport.TCP && !ended) {
            wire.outflow().wroteResponse(PING_BYTES, wire.ping());
        }
        if (transport == BridgeTransport.SOCKJS) {
            writeMessage("h", false);
        }
    }

    /** @param send whether one handler of the client is to get it, and not all */
    void message(String address, @Nullable String replyAddress, BridgeMessage message, boolean send) {
        StringBuilder out = new StringBuilder(message.body().length() + 160);
        out.append("{\"type\":\"").append(transport.messageType).append('"');
        JsonText.field(out, "address", address);
        JsonText.field(out, "replyAddress", replyAddress);
        out.append(",\"headers\":{");
        String comma = "";
        for (Map.Entry<String, String> header : message.headers().entrySet()) {
            JsonText.quote(JsonText.quote(out.append(comma), header.getKey()).append(':'), header.getValue());
            comma = ",";
        }
        out.append("},\"body\":").append(message.body());
        if (transport == BridgeTransport.TCP) {
            out.append(",\"send\":").append(send);
        }
        write(out.append('}'), true);
    }

    /**
     * @param source the address that it concerns
     * @param replyAddress of the request that failed. Clients give a frame to the handlers of its {@code address}, so
     *     no other error has one
     */
    void error(@Nullable String source, @Nullable String replyAddress, BridgeFailure failure) {
        StringBuilder out = new StringBuilder("{\"type\":\"err\"");
        JsonText.field(out, "address", replyAddress);
        JsonText.field(out, "sourceAddress", source);
        out.append(",\"failureCode\":").append(failure.failureCode);
        JsonText.field(out, "failureType", failure.failureType);
        JsonText.field(out, "message", failure.getMessage());
        JsonText.field(out, "body", transport == BridgeTransport.TCP ? null : failure.label);
        write(out.append('}'), false);
    }

    private void write(CharSequence json, boolean delivery) {
        if (transport == BridgeTransport.SOCKJS) {
            writeMessage(JsonText.quote(new StringBuilder("a["), json).append(']'), delivery);
        } else if (transport == BridgeTransport.WEB_SOCKET) {
            writeMessage(json, delivery);
        } else if (!ended) {
            append(bytes.begin(), json);
            bytes.end(delivery);
        }
    }

    /** Appends a frame as TCP has it. */
    static ByteBuf append(ByteBuf out, CharSequence json) {
        int length = ByteBufUtil.utf8Bytes(json);
        ByteBufUtil.reserveAndWriteUtf8(out.writeInt(length), json, length);
        return out;
    }

    private void writeMessage(CharSequence text, boolean delivery) {
        if (ended) {
            return;
        }
        int length = ByteBufUtil.utf8Bytes(text);
        meters.framesOut().add(1);
        meters.bytesOut().add(length);
        Outflow outflow = wire.outflow();
        if (delivery) {
            outflow.deliver(length);
        } else {
            outflow.answer(length);
        }
        if (binary) {
            ByteBuf out = wire.buffer(length);
            ByteBufUtil.reserveAndWriteUtf8(out, text, length);
            outflow.wrote(wire.write(out));
        } else {
            outflow.wrote(wire.write(text.toString()));
        }
    }

    /** The socket is gone. */
    void mute() {
        ended = true;
    }

    /** @param reason empty if there is none to tell */
    void close(String reason) {
        if (transport == BridgeTransport.TCP) {
            bytes.close();
        } else if (!ended) {
            if (transport == BridgeTransport.SOCKJS) {
                writeMessage(sockJsClose(reason), false);
            }
            wire.close(reason);
        }
        ended = true;
    }

    void abort() {
        ended = true;
        bytes.abort();
    }
}
