package io.sluice.benchmark.singlemessages;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of NATS's client protocol that the benchmark needs: one connection with one subscription. NATS's Java client
 * starts several threads for each connection, which would hold NATS back on two cores.
 *
 * <p>Safe for any thread.
 */
final class NatsSocket {
    private static final String LINE_END = "\r\n";

    private final NetSocket socket;
    private final RecordParser parser;
    private final Consumer<Exception> failures;
    private volatile Receiver receiver = (replyTo, body) -> {};

    /** The reply subject of the message whose body is next; null between messages. */
    private @Nullable String replyTo;

    /** Takes the messages of the subscription, on the socket's event loop. */
    interface Receiver {
        void receive(String replyTo, Buffer body);
    }

    NatsSocket(NetSocket socket, String user, String subject, Consumer<Exception> failures) {
        this.socket = socket;
        this.failures = failures;
        this.parser = RecordParser.newDelimited(LINE_END, this::parsed);
        socket.handler(parser);
        JsonObject login = JsonObject.of("verbose", false, "user", user, "pass", user);
        socket.write("CONNECT " + login.encode() + LINE_END + "SUB " + subject + " 1" + LINE_END);
    }

    void receiveWith(Receiver next) {
        receiver = next;
    }

    /** @param replySubject empty if no response is wanted */
    void publish(String subject, String replySubject, byte[] body) {
        socket.write(Buffer.buffer(subject.length() + body.length + 64)
                .appendString("PUB " + subject + " " + replySubject + " " + body.length + LINE_END)
                .appendBytes(body)
                .appendString(LINE_END));
    }

    private void parsed(Buffer record) {
        String pending = replyTo;
        if (pending != null) {
            replyTo = null;
            parser.delimitedMode(LINE_END);
            receiver.receive(pending, record.slice(0, record.length() - LINE_END.length()));
            return;
        }
        String line = record.toString();
        if (line.startsWith("MSG ")) {
            // MSG subject subscription [reply subject] bytes
            String[] words = line.split(" ");
            replyTo = words.length > 4 ? words[3] : "";
            parser.fixedSizeMode(Integer.parseInt(words[words.length - 1]) + LINE_END.length());
        } else if (line.equals("PING")) {
            socket.write("PONG" + LINE_END);
        } else if (line.startsWith("-ERR")) {
            failures.accept(new IOException("NATS responded " + line));
        }
    }
}
