package io.sluice.client;

import io.sluice.protocol.Interchange;
import io.sluice.protocol.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts between Vert.x's {@link ReplyException} and a reply message whose headers describe the failure. The server's
 * event-bus bridge uses the same headers. Stateless.
 */
final class VertxFailures {
    private static final int NO_CODE = -1;

    private VertxFailures() {}

    /**
     * Converts a failure into a reply. An exception that is not a {@link ReplyException} gets the type {@code ERROR}.
     */
    static Message encode(Throwable failure) {
        ReplyException known = failure instanceof ReplyException reply
                ? reply
                : new ReplyException(ReplyFailure.ERROR, NO_CODE, failure.getMessage());
        String text = Objects.requireNonNullElse(known.getMessage(), "");
        return VertxBodies.encode(null)
                // A stack trace must not make the failure too large for a header.
                .withHeader(Interchange.FAIL, text.substring(0, Math.min(text.length(), Interchange.MAX_VALUE_BYTES)))
                .withHeader(Interchange.FAIL_CODE, Integer.toString(known.failureCode()))
                .withHeader(Interchange.FAIL_TYPE, known.failureType().name());
    }

    /** Returns the failure that a reply contains, or null if it is a normal reply. */
    static @Nullable ReplyException failureOf(ReplyMessage reply) {
        if (!reply.isFailure()) {
            return null;
        }
        Map<String, String> headers = reply.headers();
        ReplyFailure type = Arrays.stream(ReplyFailure.values())
                .filter(each -> each.name().equals(headers.get(Interchange.FAIL_TYPE)))
                .findFirst()
                .orElse(ReplyFailure.RECIPIENT_FAILURE);
        return new ReplyException(type, code(headers.get(Interchange.FAIL_CODE)), headers.get(Interchange.FAIL));
    }

    private static int code(@Nullable String text) {
        try {
            return text == null ? NO_CODE : Integer.parseInt(text);
        } catch (NumberFormatException notANumber) {
            return NO_CODE;
        }
    }
}
