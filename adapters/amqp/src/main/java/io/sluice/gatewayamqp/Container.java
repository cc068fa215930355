package io.sluice.gatewayamqp;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.frame.Claim;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;

/** An open connection: its sessions, and what they share. */
final class Container {
    static final int MAX_SESSIONS = 1024;
    static final int MAX_LINKS = 2048;
    private static final int MAX_SESSIONS_WITHOUT_ROOM = 4;

    /** Qpid JMS makes such an id for a connection without a client id. A claim of it would only delay a failover. */
    private static final Pattern GENERATED_ID =
            Pattern.compile("ID:\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}:\\d+");

    final AmqpConnection connection;
    final String id;
    final long idHash;
    final boolean isQpidJms;
    final Destinations destinations;
    final LocalTransactions transactions;

    /** Of messages whose last transfer has not come. */
    long gatheredBytes;

    int linkCount;

    private final Int2ObjectLinkedOpenHashMap<AmqpSession> sessions = new Int2ObjectLinkedOpenHashMap<>();
    /** How many there were when the tenant last had room for one. */
    private int sessionsWithRoom;

    Container(AmqpConnection connection, Open open) {
        this.id = Objects.requireNonNullElse(open.getContainerId(), "");
        if (ByteBufUtil.utf8Bytes(id) > Claim.MAX_CLIENT_ID_BYTES) {
            throw new AmqpFault(
                    AmqpFault.INVALID_FIELD, "shorten the container id to " + Claim.MAX_CLIENT_ID_BYTES + " bytes");
        }
        this.connection = connection;
        this.isQpidJms = open.getProperties() != null
                && "QpidJMS".equals(open.getProperties().get(Symbol.valueOf("product")));
        this.idHash =
                UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
        this.destinations = new Destinations(connection, isQpidJms, Objects.requireNonNullElse(open.getHostname(), ""));
        this.transactions = new LocalTransactions(connection);
    }

    /** Completes with whether the connection holds its id alone. */
    Future<Boolean> claim(Open open) {
        boolean wanted = Capabilities.has(open.getDesiredCapabilities(), Capabilities.SOLE_CONNECTION)
                && !GENERATED_ID.matcher(id).matches();
        return (wanted ? destinations.claim(id) : Future.succeededFuture(false))
                .onSuccess(claimed -> new LinkSettings(this, "").opened(open, wanted && !claimed));
    }

    void serve(int channel, Performative performative, ByteBuffer payload) {
        AmqpSession session = sessions.get(channel);
        if (session == null && channel < MAX_SESSIONS && performative instanceof Begin begin) {
            begin(channel, begin);
        } else if (session == null) {
            throw new AmqpFault(
                    AmqpFault.FRAMING_ERROR, "channel " + channel + " has no session; begin one below " + MAX_SESSIONS);
        } else if (performative instanceof End) {
            connection.await(session.close().onSuccess(done -> {
                session.write(new End());
                sessions.remove(channel).abandon();
            }));
        } else {
            session.serve(performative, payload);
        }
    }

    /** Qpid JMS may hang on a session that ends right after its begin. So a few pass, and their links are refused. */
    private void begin(int channel, Begin begin) {
        String full = connection.core.heap().refusal(AmqpSession.OWN_BYTES);
        if (full != null && sessions.size() >= sessionsWithRoom + MAX_SESSIONS_WITHOUT_ROOM) {
            throw new AmqpFault(AmqpFault.LIMIT_EXCEEDED, full);
        }
        sessions.put(channel, new AmqpSession(this, channel, begin));
        if (full == null) {
            sessionsWithRoom = sessions.size();
        }
    }

    void writable() {
        if (!sessions.isEmpty()) {
            // Another one goes first each time, or the first would take all the room.
            sessions.getAndMoveToLast(sessions.firstIntKey());
            List.copyOf(sessions.values()).forEach(AmqpSession::pump);
        }
    }

    /** Completes when publishes have their outcomes, settlements are applied, and the client id is free. */
    Future<?> close() {
        return connection
                .gateway
                .publisher
                .idle()
                .compose(done -> Future.join(
                        sessions.values().stream().map(AmqpSession::close).toList()))
                .transform(done -> destinations.leave());
    }

    /** The connection ends, and the gateway closes its consumers. */
    void abandon() {
        sessions.values().forEach(AmqpSession::abandon);
        transactions.abandon();
    }
}
