package io.sluice.gatewayeventbus;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.WireReceiver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Gives the messages of a WebSocket the framing of TCP, so that all transports are paced and paused in one way. */
record WebSocketMessages(BridgeConnection client, boolean sockJs) implements WireReceiver {
    @Override
    public void read(String text) {
        client.out.useBinary(false);
        ByteBuf frames = Unpooled.buffer(Integer.BYTES + text.length());
        if (!sockJs) {
            BridgeOutput.append(frames, text);
        } else if (!unpack(text, frames)) {
            // An empty frame is malformed too, and ends the connection after the frames before it.
            frames.writeInt(0);
        }
        client.input.readMessage(frames);
    }

    @Override
    public void read(ByteBuf message) {
        if (sockJs) {
            read(message.toString(StandardCharsets.UTF_8));
        } else {
            client.out.useBinary(true);
            int bytes = message.readableBytes();
            client.input.readMessage(
                    Unpooled.buffer(Integer.BYTES + bytes).writeInt(bytes).writeBytes(message));
        }
    }

    /** Returns whether the text is empty, a string, or an array of strings. */
    private static boolean unpack(String text, ByteBuf frames) {
        try (JsonParser in = JsonText.parser(text)) {
            boolean array = in.nextToken() == JsonToken.START_ARRAY;
            JsonToken token = array ? in.nextToken() : in.currentToken();
            for (; token == JsonToken.VALUE_STRING; token = in.nextToken()) {
                BridgeOutput.append(frames, in.getText());
            }
            return array ? token == JsonToken.END_ARRAY && in.nextToken() == null : token == null;
        } catch (IOException malformed) {
            return false;
        }
    }

    @Override
    public void closed() {
        client.input.closed();
    }
}
