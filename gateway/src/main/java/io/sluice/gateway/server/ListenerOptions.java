package io.sluice.gateway.server;

import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.config.TextFiles;
import io.sluice.gateway.link.ClientCertificates;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Options of the gateway's listeners. */
final class ListenerOptions {
    private static final int BACKLOG = 4096;
    /** For a client to agree to the end of its WebSocket. */
    private static final int CLOSING_SECONDS = 1;

    private ListenerOptions() {}

    static NetServerOptions tcp(GatewaySettings settings, boolean tls) {
        NetServerOptions options = new NetServerOptions()
                .setTcpNoDelay(true)
                .setAcceptBacklog(BACKLOG)
                .setSslHandshakeTimeout(settings.connectTimeoutMs())
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
        if (tls) {
            options.setSsl(true).setKeyCertOptions(pem(settings));
            askForCertificates(options.getSslOptions(), settings, false);
        }
        return options;
    }

    /**
     * Without compression of WebSocket messages, since the size of what one inflates to has no bound. Without HTTP/2,
     * since no client needs it, and its streams and header tables let a stranger use much memory.
     *
     * <p>Responses are written on the event loop only. Otherwise Vert.x gives each connection a queue of 9 kB.
     */
    static HttpServerOptions http(GatewaySettings settings, List<String> subprotocols) {
        HttpServerOptions options = new HttpServerOptions()
                .setTcpNoDelay(true)
                .setAcceptBacklog(BACKLOG)
                .setMaxWebSocketFrameSize(settings.maxFrameBytes())
                .setMaxWebSocketMessageSize(settings.maxFrameBytes())
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setWebSocketClosingTimeout(CLOSING_SECONDS)
                .setWebSocketSubProtocols(subprotocols)
                .setSslHandshakeTimeout(settings.connectTimeoutMs())
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setStrictThreadMode(true)
                .setHttp2ClearTextEnabled(false)
                .setUseAlpn(false);
        if (settings.tls().onMainPorts()) {
            options.setSsl(true).setKeyCertOptions(pem(settings));
            askForCertificates(options.getSslOptions(), settings, true);
        }
        return options;
    }

    /** For a listener that gets another certificate. */
    static ServerSSLOptions tls(GatewaySettings settings, KeyCertOptions certificate, boolean http) {
        ServerSSLOptions tls = new ServerSSLOptions()
                .setSslHandshakeTimeout(settings.connectTimeoutMs())
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
        tls.setKeyCertOptions(certificate);
        askForCertificates(tls, settings, http);
        return tls;
    }

    /** The HTTP port has a setting of its own, since browsers then ask their users to choose a certificate. */
    private static void askForCertificates(ServerSSLOptions tls, GatewaySettings settings, boolean http) {
        String ports = settings.tls().clientCertificates();
        if (ports.equals("all") || ports.equals("tcp") && !http) {
            tls.setClientAuth(ClientAuth.REQUEST);
            tls.setTrustOptions(TrustOptions.wrap(new ClientCertificates()));
        }
    }

    private static PemKeyCertOptions pem(GatewaySettings settings) {
        return new PemKeyCertOptions()
                .addCertValue(Buffer.buffer(TextFiles.pem(settings.tls().cert())))
                .addKeyValue(Buffer.buffer(TextFiles.pem(settings.tls().key())));
    }
}
