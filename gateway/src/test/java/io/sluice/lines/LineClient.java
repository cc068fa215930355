package io.sluice.lines;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Ranges;
import io.sluice.tenantmanager.api.Credential;
import java.nio.charset.StandardCharsets;

/** One client with a socket of its own. */
final class LineClient implements ClientLink, WireReceiver, BufferedPublishers.Callbacks {
    private static final int SILENCE_MS = 60_000;
    private static final BufferedPublishers.Bounds HELD = BufferedPublishers.Bounds.ofBytes(10_000);

    private final Wire wire;
    private final ClientConnection connection;
    private final BufferedPublishers publishers;
    private final StringBuilder line = new StringBuilder();

    LineClient(Wire wire, LoopServices services) {
        this.wire = wire;
        this.connection = services.connect(this);
        this.publishers = services.publishers(connection, wire, this, HELD);
    }

    void open() {
        wire.open(connection, this);
    }

    @Override
    public void read(ByteBuf bytes) {
        connection.received(bytes.readableBytes());
        while (bytes.isReadable()) {
            char next = (char) bytes.readByte();
            if (next == '\n') {
                serve(line.toString().split(" ", 3));
                line.setLength(0);
            } else {
                line.append(next);
            }
        }
    }

    private void serve(String[] words) {
        switch (words[0]) {
            case "login" -> connection.open(Login.of(new Credential.Key(words[1], words[2]), SILENCE_MS));
            case "publish" ->
                publishers.publish(
                        QueueAddress.of(words[1]),
                        "",
                        new BufferedPublish(
                                words[2],
                                QueueAddress.of(words[1]).queue(),
                                0,
                                false,
                                MessageWriter.toBuffer(Message.of(words[2]))));
            case "consume" ->
                connection
                        .ask(session -> session.subscribe(words[1], SubscriptionSpec.NONE, 10, 0))
                        .onComplete(granted -> write("consuming"), cause -> refused((Refusal) cause));
            default -> connection.broken("there is no command " + words[0]);
        }
    }

    @Override
    public void closed() {
        connection.closed();
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public LinkTraits traits() {
        return LinkTraits.of("lines");
    }

    @Override
    public void loggedIn(Welcome welcome) {
        write("welcome");
    }

    @Override
    public void refused(Refusal refusal) {
        write("error " + refusal.code);
    }

    @Override
    public void delivered(Run deliver) {
        int position = deliver.messages().position();
        for (int i = 0; i < deliver.count(); i++) {
            write("message " + new String(MessageReader.body(deliver.messages(), position), StandardCharsets.UTF_8));
            position += MessageFormat.sizeBytes(deliver.messages(), position);
        }
        Ranges tags = Ranges.of(deliver.firstTag(), deliver.firstTag() + deliver.count() - 1);
        connection.run(session -> session.settle(deliver.handle(), null, 0, tags));
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        write("stored " + publish.id());
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        write("rejected " + publish.id() + " " + refusal.code);
    }

    private void write(String text) {
        ByteBuf out = wire.buffer(text.length() + 1);
        ByteBufUtil.writeUtf8(out, text + "\n");
        wire.outflow().answer(out.readableBytes());
        wire.outflow().wrote(wire.write(out));
    }

    @Override
    public void close() {
        wire.close("");
    }

    @Override
    public void abort() {
        wire.abort();
    }
}
