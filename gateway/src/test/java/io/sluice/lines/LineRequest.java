package io.sluice.lines;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.LoopTurn;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.http.HttpServerRequest;

/** One HTTP request, with a connection that has no socket of its own. */
final class LineRequest implements ClientLink, BufferedPublishers.Callbacks {
    private static final BufferedPublishers.Bounds HELD = BufferedPublishers.Bounds.ofBytes(10_000);

    private final HttpServerRequest request;
    private final String text;
    private final LoopTurn turn;
    private final Peer peer;
    private final ClientConnection connection;
    private final BufferedPublishers publishers;

    LineRequest(HttpServerRequest request, String text, LoopServices services) {
        this.request = request;
        this.text = text;
        this.turn = services.turn();
        this.peer = services.peer(request.remoteAddress().hostAddress());
        this.connection = services.connect(this);
        this.publishers = services.publishers(connection, peer, this, HELD);
    }

    void serve() {
        connection.open(Login.of(new Credential.Key(request.getParam("tenant"), request.getParam("key")), 0));
    }

    @Override
    public LinkTraits traits() {
        return LinkTraits.of("lines");
    }

    @Override
    public void loggedIn(Welcome welcome) {
        QueueAddress queue = QueueAddress.of(request.getParam("queue"));
        Message message = Message.of(text);
        publishers.publish(
                queue, "", new BufferedPublish(null, queue.queue(), 0, false, MessageWriter.toBuffer(message)));
    }

    @Override
    public void refused(Refusal refusal) {
        answer(403, refusal.code.name());
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        answer(200, "stored");
        turn.atEnd(connection::closed);
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        answer(400, refusal.code.name());
        turn.atEnd(connection::closed);
    }

    private void answer(int status, String text) {
        request.response().setStatusCode(status).end(text);
    }

    @Override
    public Peer peer() {
        return peer;
    }

    @Override
    public void close() {
        connection.closed();
    }

    @Override
    public void abort() {
        connection.closed();
    }
}
