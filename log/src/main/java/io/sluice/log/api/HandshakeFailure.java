package io.sluice.log.api;

import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;

/** Recognizes failed TLS handshakes between nodes, and describes their cause for an operator. */
public final class HandshakeFailure {
    public static final String CROWDED = "too many connections have not finished their handshake";

    private HandshakeFailure() {}

    /**
     * Returns whether the failure is a failed TLS handshake. A connection that closes during its handshake does not
     * count, because the other node may be stopping.
     */
    public static boolean isOne(Throwable failure) {
        boolean tls = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ClosedChannelException) {
                return false;
            }
            tls |= cause instanceof SSLException;
        }
        return tls;
    }

    public static String describe(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "its certificate has expired (" + cause.getMessage() + ")";
            }
            if (cause instanceof CertificateNotYetValidException) {
                return "its certificate is not valid yet (" + cause.getMessage() + "): do the clocks agree?";
            }
            if (cause instanceof CertPathBuilderException
                    || (cause instanceof CertPathValidatorException invalid
                            && invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE)) {
                return "its certificate was not issued by our CA (cluster.tls.ca)";
            }
            root = cause;
        }
        if (root instanceof NotSslRecordException) {
            return "it doesn't speak TLS; do all nodes have cluster.tls?";
        }
        // The JDK uses one exception type for all remaining causes, so the message selects the hint.
        String message = String.valueOf(root.getMessage());
        if (message.contains("Empty client certificate chain") || message.contains("Empty server certificate chain")) {
            return "it presented no certificate of our CA (cluster.tls.ca)";
        }
        if (message.contains("fatal alert")) {
            return "the other side ended the TLS handshake (" + message + "); its log says why";
        }
        return (root instanceof IOException ? "TLS handshake failed: " : "") + message;
    }
}
