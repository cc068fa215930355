package io.sluice.queuegroups.api.command;

import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The reason that a consumer gives with a nack. The log stores it as a message whose body is the text, and whose key is
 * the consumer. So it is encrypted, relocated and moved as any message is.
 */
public record FailureReason(String text, String consumer) {
    /** Returns the reason within the limits of {@link LastFailure}, or null if no text remains. */
    public static @Nullable FailureReason of(String text, String consumer) {
        LastFailure clean = new LastFailure(text, /* timestampMs= */ 0, consumer);
        return clean.reason().isEmpty() ? null : new FailureReason(clean.reason(), clean.consumer());
    }

    /** Estimates the heap that a gateway needs for this reason until it is logged: as text, and in a command. */
    public int heapBytes() {
        return 120 + 5 * (text.length() + consumer.length());
    }

    ByteBuffer toMessage() {
        return MessageWriter.toBuffer(Message.of(text).withKey(consumer));
    }

    /** Decodes a reason that was read from the log. */
    public static LastFailure read(ByteBuffer message, long atMs) {
        int at = message.position();
        String text = new String(MessageReader.body(message, at), StandardCharsets.UTF_8);
        return new LastFailure(text, atMs, MessageFormat.key(message, at));
    }
}
