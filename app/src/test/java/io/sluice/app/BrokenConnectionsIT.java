package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sluice.gateway.ClientTransport;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxProvider;
import io.vertx.junit5.VertxTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * A connection that its peer resets is no error. This holds on the event bus too, where we cannot set an exception
 * handler.
 */
@VertxTest
class BrokenConnectionsIT {
    private static final String HOST = "127.0.0.1";

    private final ListAppender<ILoggingEvent> errors = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.vertx");
    private final Promise<Void> closed = Promise.promise();

    /** With the transport of a node. */
    public static final class NodeVertx implements VertxProvider {
        @Override
        public Vertx get() {
            return Vertx.builder().withTransport(ClientTransport.best()).build();
        }
    }

    @BeforeEach
    void listen() {
        logger.setLevel(Level.WARN);
        errors.start();
        logger.addAppender(errors);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(errors);
    }

    private void assertClosedWithoutAnError() throws Exception {
        closed.future().await(60, TimeUnit.SECONDS);
        assertThat(errors.list).isEmpty();
    }

    private static void reset(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    /** As an event bus accepts them. */
    @Test
    void anAcceptedConnectionIsReset(@ProvidedBy(NodeVertx.class) Vertx vertx) throws Exception {
        Promise<Void> accepted = Promise.promise();
        NetServer server = vertx.createNetServer().connectHandler(socket -> {
            socket.closeHandler(closed::complete);
            accepted.complete();
        });
        server.listen(0, HOST).await(60, TimeUnit.SECONDS);
        Socket client = new Socket(HOST, server.actualPort());
        accepted.future().await(60, TimeUnit.SECONDS);
        reset(client);
        assertClosedWithoutAnError();
    }

    /** As an event bus opens them. */
    @Test
    void anOpenedConnectionIsReset(@ProvidedBy(NodeVertx.class) Vertx vertx) throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            NetClient client = vertx.createNetClient();
            client.connect(peer.getLocalPort(), HOST)
                    .map(socket -> socket.closeHandler(closed::complete))
                    .await(60, TimeUnit.SECONDS);
            reset(peer.accept());
            assertClosedWithoutAnError();
            // Also keeps it reachable: Vert.x closes a client that was garbage collected.
            client.close().await(60, TimeUnit.SECONDS);
        }
    }
}
