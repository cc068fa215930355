package io.sluice.tenantmanager.identity;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;
import org.jspecify.annotations.Nullable;

/** Thrown when a JWT or a certificate is not accepted. Its message is sent to the client. It has no stack trace. */
public final class LoginRefused extends Exception {
    private static final long serialVersionUID = 1;
    private static final int MAX_QUOTED_CHARS = 256;

    private final ErrorCode code;
    private boolean untrustedToken;

    public LoginRefused(String message) {
        this(ErrorCode.UNAUTHENTICATED, message);
    }

    public LoginRefused(ErrorCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /**
     * Returns the refusal of a token from an untrusted issuer. A login to an unknown tenant gets the same one, so that
     * it does not reveal which tenants exist.
     */
    public static LoginRefused untrustedToken() {
        return untrustedToken("check tenant, issuer and keys");
    }

    static LoginRefused untrustedToken(String cause) {
        LoginRefused refused = unusableToken(cause);
        refused.untrustedToken = true;
        return refused;
    }

    /** Returns a refusal whose cause does not depend on the tenant, so that any client may see it. */
    static LoginRefused unusableToken(String cause) {
        return new LoginRefused("the token is not signed by a trusted issuer: " + cause);
    }

    /**
     * Shortens a value from a token or a provider and replaces its control characters, for use in messages and logs.
     */
    static String quotable(@Nullable Object value) {
        String text = String.valueOf(value);
        return text.substring(0, Math.min(text.length(), MAX_QUOTED_CHARS)).replaceAll("\\p{C}", "?");
    }

    /**
     * Returns the refusal to send when a token has failed two checks: this refusal is from the check against the
     * tenant's own issuer, and {@code asPerson} from the check against the cluster's sign-in provider. The more
     * specific one is preferred; if both are specific, their texts are joined.
     */
    public LoginRefused or(LoginRefused asPerson) {
        if (asPerson.untrustedToken) {
            return untrustedToken ? untrustedToken() : this;
        }
        if (untrustedToken || asPerson.code == ErrorCode.UNAVAILABLE || result().equals(asPerson.result())) {
            return asPerson;
        }
        return new LoginRefused(code, getMessage() + "; as a person's token: " + asPerson.getMessage());
    }

    public AuthResult.Refused result() {
        return new AuthResult.Refused(code, String.valueOf(getMessage()));
    }
}
