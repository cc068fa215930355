package io.sluice.gateway.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.sluice.tenantmanager.api.Credential;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the key in the first frames of a client of the event-bus bridge, before its socket has an event loop. */
final class BridgeGreeting {
    private static final Pattern HEADER = Pattern.compile("(?i)\"authorization\": ?\"([^\"]++)\"");

    private BridgeGreeting() {}

    static boolean begins(ByteBuf bytes) {
        return bytes.readableBytes() > Integer.BYTES && bytes.getByte(0) == 0 && bytes.getByte(Integer.BYTES) == '{';
    }

    /**
     * Returns the API key, or null. It is a guess, because nothing is parsed. So it may choose the client's setup
     * queue, but must not refuse the client.
     */
    static Credential.@Nullable Key keyIn(ByteBuf bytes) {
        int length = Math.min(bytes.readableBytes(), FirstRequest.KEY_LOGIN_BYTES);
        Matcher header = HEADER.matcher(bytes.toString(0, length, ISO_8859_1));
        // Some JSON libraries escape these two characters of base64.
        return header.find()
                ? Credential.Key.ofBasic(header.group(1).replace("\\/", "/").replace("\\u003d", "="))
                : null;
    }
}
