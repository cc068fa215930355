package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import java.util.Locale;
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
                                + (address.startsWith(BridgeMessage.REPLY_PREFIX) ? "" : "; make the queue first"));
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

    /** @param code as the handler gave it; -1 takes the place of one that is no number */
    static BridgeFailure ofRecipient(@Nullable String code, String message) {
        int number;
        try {
            number = code == null ? -1 : Integer.parseInt(code);
        } catch (NumberFormatException notANumber) {
            number = -1;
        }
        return new BridgeFailure("recipient_failure", "RECIPIENT_FAILURE", number, message);
    }
}
