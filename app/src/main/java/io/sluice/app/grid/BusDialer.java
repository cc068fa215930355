package io.sluice.app.grid;

import io.sluice.app.tls.PeerRefusals;
import io.sluice.log.api.NameResolution;
import io.sluice.log.api.NodeCertificate;
import io.sluice.log.api.PeerGreeting;
import io.sluice.vertxaccess.AddressWatch;
import io.sluice.vertxaccess.VertxBus;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Opens a connection of the event bus, and gives it to Vert.x once the right node has answered. Vert.x would keep a
 * connection to any node that responds to its pings. Safe for any thread.
 */
final class BusDialer implements VertxBus.Dialer {
    /** After a refusal. Without it, each message would cost another handshake. */
    private static final long PAUSE_MS = 200;

    private final Vertx vertx;
    private final PeerGreeting self;
    private final PeerRefusals refusals;

    BusDialer(Vertx vertx, PeerGreeting self, PeerRefusals refusals) {
        this.vertx = vertx;
        this.self = self;
        this.refusals = refusals;
    }

    /** Vert.x tells a dialer only the host, so {@link BusDirectory} puts the node's id into it. */
    static String target(String node, String host) {
        return node + "@" + host;
    }

    @Override
    public Future<NetSocket> dial(NetClient client, String target, int port) {
        String[] nodeAndHost = target.split("@", 2);
        return client.connect(port, nodeAndHost[1])
                .compose(socket -> new Call(socket, nodeAndHost[0], nodeAndHost[1]).greet());
    }

    /** One connection until it is handed over. Confined to the socket's event loop. */
    private final class Call {
        private final NetSocket socket;
        private final String node;
        private final String host;
        private final Buffer response = Buffer.buffer();
        private final Promise<NetSocket> checked = Promise.promise();
        private long timer = -1;

        Call(NetSocket socket, String node, String host) {
            this.socket = socket;
            this.node = node;
            this.host = host;
        }

        Future<NetSocket> greet() {
            socket.closeHandler(none -> fail("closed the connection"));
            String certified = certifiedNode();
            if (certified.equals(node)) {
                timer = vertx.setTimer(Grid.PONG_MS, none -> fail("does not respond"));
                socket.handler(this::received).write(BusGreeting.request(self.to(node), node));
            } else {
                refuse("its certificate belongs to node " + certified + ", but node " + node + " was called");
            }
            return checked.future();
        }

        /** Without TLS, the called node. */
        private String certifiedNode() {
            try {
                return socket.isSsl()
                        ? NodeCertificate.nodeId(
                                (X509Certificate) socket.peerCertificates().get(0))
                        : node;
            } catch (SSLPeerUnverifiedException none) {
                return "";
            }
        }

        private void received(Buffer bytes) {
            if (BusGreeting.isPong(response.appendBuffer(bytes))) {
                // A release before format 7 does not check the greeting, so only its address says who it is.
                var unused = new AddressWatch(vertx, socket, host, () -> {
                    refusals.refused(socket.remoteAddress(), NameResolution.moved(node));
                    socket.close();
                });
                accept();
                return;
            }
            String refusal = BusGreeting.refusalIn(response);
            if (refusal != null && refusal.isEmpty()) {
                accept();
            } else if (refusal != null) {
                refuse(PeerGreeting.shown(refusal));
            }
        }

        private void accept() {
            vertx.cancelTimer(timer);
            checked.tryComplete(socket);
        }

        private void refuse(String why) {
            refusals.refused(socket.remoteAddress(), why);
            vertx.cancelTimer(timer);
            socket.handler(ignored -> {});
            socket.closeHandler(null).close();
            // Not a timer of Vert.x, which would end with the verticle that has sent the first message.
            var unused = VertxSockets.handlerContext(socket)
                    .executor()
                    .schedule(() -> fail("is not at its address"), PAUSE_MS, TimeUnit.MILLISECONDS);
        }

        private void fail(String how) {
            vertx.cancelTimer(timer);
            if (checked.tryFail(new VertxException("node " + node + " " + how, true))) {
                socket.close();
            }
        }
    }
}
