package io.sluice.vertxaccess;

import javax.net.ssl.SSLSession;

/**
 * A connection whose TLS handshake is complete.
 *
 * @param abort closes it at once, from any thread
 */
public record TlsConnection(SSLSession session, Runnable abort) {}
