package io.sluice.tenantmanager.identity;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;

/** Why a JWT or a certificate is not accepted, in words for its holder. Has no stack trace. */
public final class LoginRefused extends Exception {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public LoginRefused(String message) {
        this(ErrorCode.UNAUTHENTICATED, message);
    }

    public LoginRefused(ErrorCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public AuthResult.Refused result() {
        return new AuthResult.Refused(code, String.valueOf(getMessage()));
    }
}
