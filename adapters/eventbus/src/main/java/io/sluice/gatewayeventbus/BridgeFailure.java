package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Interchange;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an {@code err} frame says. It can be thrown while a frame is served, and has no stack trace.
 *
 * <p>Its label is the word that the real bridges have for the case, or else Sluice's error code in lower case.
 */
final class BridgeFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    final String label;

    /** A constant of Vert.x's {@code ReplyFailure}. */
    final String failureType;

    final int failureCode;

    private BridgeFailure(String label, String failureType, int failureCode, String message) {
        super(message, null, false, false);
        this.label = label;
        this.failureType = failureType;
        this.failureCode = failureCode;
    }

    static BridgeFailure of(String label, String reason) {
        return new BridgeFailure(label, "ERROR", -1, label + ": " + reason);
    }

    static BridgeFailure of(Refusal refusal) {
        return of(refusal.code, refusal.reason);
    }

    static BridgeFailure of(ErrorCode code, String reason) {
        return of(code == ErrorCode.FORBIDDEN ? "access_denied" : code.name().toLowerCase(Locale.ROOT), reason);
    }

    /** For a message that was not stored. */
    static BridgeFailure ofSend(String address, Refusal refusal) {
        return switch (refusal.code) {
            case NOT_FOUND ->
                noHandlers(
                        address,
                        refusal.reason
                                + (address.startsWith(BridgeMessage.REPLY_PREFIX) ? "" : "; create the queue first"));
            case NO_ROUTE -> noHandlers(address, "the topic has no subscription for it; register a handler first");
            default -> of(refusal);
        };
    }

    static BridgeFailure noHandlers(String address, String reason) {
        return new BridgeFailure(
                "no_handlers", "NO_HANDLERS", -1, "No handlers for address " + address + ": " + reason);
    }

    /** @param hold for which publishes of the client wait, or null */
    static BridgeFailure timeout(int timeoutMs, @Nullable Hold hold) {
        String message = "Timed out after waiting " + timeoutMs + "(ms) for a reply. The message may still be handled;"
                + " the header timeout sets a longer wait"
                + (hold == null ? "" : ". Sends wait for " + hold.describe());
        return new BridgeFailure("timeout", "TIMEOUT", -1, message);
    }

    /** For a reply that is a failure. A code that is no number becomes -1, and an unknown type the recipient's. */
    static BridgeFailure ofReply(Map<String, String> headers, String message) {
        String code = headers.get(Interchange.FAIL_CODE);
        int number;
        try {
            number = code == null ? -1 : Integer.parseInt(code);
        } catch (NumberFormatException notANumber) {
            number = -1;
        }
        String given = headers.getOrDefault(Interchange.FAIL_TYPE, "");
        String type = List.of("TIMEOUT", "NO_HANDLERS", "ERROR").contains(given) ? given : "RECIPIENT_FAILURE";
        return new BridgeFailure(type.toLowerCase(Locale.ROOT), type, number, message);
    }
}
