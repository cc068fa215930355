package io.sluice.gatewaykafka;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.gatewaykafka.link.BodyPieces;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.RecordSender;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a Kafka client. It receives the calls of the gateway's core and of the request handlers, and passes
 * them to its parts. A request meets the parts in this order:
 *
 * <ol>
 *   <li>{@link RequestFramer} finds the request in the bytes, and decides when it may begin.
 *   <li>{@link RequestDispatcher} reads its header, and calls its handler or {@link KafkaLogin}.
 *   <li>{@link ResponseQueue} writes the responses in the order of the requests.
 * </ol>
 *
 * <p>{@link ConnectionCloser} ends the connection. The handlers see only {@link KafkaClient}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class KafkaLink extends SocketAdapterClient implements KafkaClient, ResponseQueue.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaLink.class);

    /** A consumer takes a step of its login only when its application polls. */
    private static final int LOGIN_STEPS = 6;

    private static final LinkTraits TRAITS = LinkTraits.of(KafkaProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY)
            .withHeap(1_200, 0, 0)
            .withLoginSteps(LOGIN_STEPS);

    final KafkaLogin login;
    final ArrivingBody body;
    final RequestDispatcher dispatcher;
    final ResponseQueue responses;
    final HeldRequests held;
    final ConnectionCloser closer;

    private final KafkaLoop loop;
    private final RequestFramer framer;

    /** The objects that handlers store for this connection, by their class. */
    private final Map<Class<?>, Object> states = new IdentityHashMap<>(2);

    private RecordSender sender = RecordSender.NONE;

    KafkaLink(KafkaLoop loop, Wire wire) {
        super(loop.services, wire, loop.meters, TRAITS);
        this.loop = loop;
        this.login = new KafkaLogin(this);
        this.body = new ArrivingBody(input::stop);
        this.framer = new RequestFramer(this, output);
        this.dispatcher = new RequestDispatcher(this, loop);
        this.responses = new ResponseQueue(output, loop.services.timers(), this);
        this.held = new HeldRequests(this, loop, responses);
        this.closer = new ConnectionCloser(this, output);
    }

    // Calls from the socket and its input.

    @Override
    public int frameBytes(ByteBuf bytes) {
        return framer.frameBytes(bytes);
    }

    @Override
    public boolean isDue(ByteBuf bytes) {
        return framer.mayServe(bytes);
    }

    /** Serves a piece of a large Produce request, a SASL token without a header, or a new request. */
    @Override
    public void frame(ByteBuf frame) {
        int bytes = frame.readableBytes();
        if (body.isArriving()) {
            body.read(frame);
        } else if (login.awaitsBareToken()) {
            byte[] token = ByteBufUtil.getBytes(frame.skipBytes(Integer.BYTES));
            login.authenticateBare(token, this::writeBareResponse);
        } else {
            dispatcher.dispatch(frame);
        }
        closer.frameServed(bytes);
    }

    private void writeBareResponse(byte[] response) {
        output.begin().writeInt(response.length).writeBytes(response);
        output.end(false);
    }

    @Override
    protected void writable() {
        super.writable();
        framer.unblock();
    }

    /**
     * Asks the input to serve the remaining requests of a client that has logged in. A producer with {@code acks=0}
     * closes its socket as soon as it has written its records.
     */
    @Override
    public boolean hungUp() {
        held.hungUp();
        closer.recordProgress();
        return gateway.isLoggedIn();
    }

    @Override
    public boolean isDraining() {
        return closer.isDraining();
    }

    @Override
    public void ended() {
        closer.inputEnded();
    }

    // Calls from the response queue.

    @Override
    public void answered(ResponseQueue.Place request, int responseBytes) {
        closer.recordProgress();
        dispatcher.completed(request, responseBytes);
        framer.unblock();
        closer.closeIfDone();
    }

    /** Closes the connection, since later responses cannot follow a missing one. Only a bug is logged as an error. */
    @Override
    public void failed(KafkaApi api, Throwable cause) {
        if (cause instanceof MalformedRequest || cause instanceof Refusal) {
            report("a connection was closed: a request " + api + " was refused: " + cause.getMessage());
        } else {
            LOG.error("request {} of client {} could not be served", api, wire.remoteHost(), cause);
        }
        responses.close();
        closer.finish();
    }

    // Calls from the gateway's core.

    @Override
    public void loggedIn() {
        wire.readToEnd();
        heap().add(TextHeap.bytes(clientId()));
        login.granted();
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        if (gateway.isLoggedIn()) {
            disconnect(reason);
        } else {
            login.refused(code, reason);
        }
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        if (!gateway.isLoggedIn()) {
            login.refused(code, reason);
        } else if (code == ErrorCode.UNAVAILABLE) {
            closer.beginDeparture();
        } else {
            closer.finish();
        }
    }

    @Override
    public boolean awaitsRenewal() {
        return responses.awaited() == null && login.expire();
    }

    @Override
    public boolean isStoring() {
        return closer.isStoring();
    }

    /**
     * Keeps the idle timeout from closing a client that waits for a response, as during a rebalance or a throttle. A
     * Fetch does not count, since the client has chosen that wait. Neither does a request that is still arriving.
     */
    @Override
    public void heartbeatDue() {
        KafkaApi awaited = responses.awaited();
        if (awaited != null && awaited != KafkaApi.FETCH && !body.isArriving()) {
            core.received(0);
        }
    }

    @Override
    public void close() {
        closer.endSession();
        output.close();
    }

    @Override
    public void abort() {
        closer.endSession();
        output.abort();
    }

    // Calls from the request handlers.

    @Override
    public int maxFrameBytes() {
        return framer.maxFrameBytes();
    }

    @Override
    public void disconnect(String reason) {
        closer.disconnect(reason);
    }

    @Override
    public KafkaNode node() {
        return loop.node;
    }

    @Override
    public LoopServices services() {
        return loop.services;
    }

    @Override
    public AdapterSession gateway() {
        return gateway;
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public Principal principal() {
        return Objects.requireNonNull(core.principal());
    }

    @Override
    public TenantView tenant() {
        TenantView current = loop.node.directory().tenant(principal().tenantId());
        return current == null ? TenantView.gone(principal()) : current;
    }

    @Override
    public String group() {
        return login.group();
    }

    @Override
    public String clientId() {
        return dispatcher.clientId();
    }

    @Override
    public <T> T state(Class<T> type, Function<KafkaClient, T> make) {
        return type.cast(states.computeIfAbsent(type, absent -> make.apply(this)));
    }

    @Override
    public void onClose(Runnable task) {
        closer.onClose(task);
    }

    @Override
    public void pause(boolean on) {
        if (on) {
            closer.inputPaused();
        }
        input.pause(on);
    }

    @Override
    public ConnectionHold hold() {
        return loop.holds.watch(this);
    }

    @Override
    public void sendsRecords(RecordSender records) {
        sender = records;
    }

    /** Returns the client's state as a producer, which is {@link RecordSender#NONE} before its first Produce. */
    RecordSender sender() {
        return sender;
    }

    @Override
    public void readBody(BodyPieces pieces) {
        body.readWith(pieces);
    }

    @Override
    public @Nullable String software() {
        return dispatcher.software();
    }

    @Override
    public void heldBack(long fromNs, long untilNs) {
        loop.heldTime.add(this, fromNs, untilNs);
    }

    @Override
    public void transacts(String transactionalId, Writer writer) {
        held.transactions().wrote(transactionalId, writer);
    }

    @Override
    public boolean hasHungUp() {
        return closer.hasInputEnded() || held.hasHungUp();
    }

    @Override
    public void report(String text) {
        if (gateway.isLoggedIn()) {
            loop.report(principal().tenant(), clientId().isEmpty() ? wire.remoteHost() : clientId(), text);
        } else {
            reportTo("", text);
        }
    }

    /** Records an event for a client that has not logged in. The tenant is empty unless the key was valid. */
    void reportTo(String tenant, String text) {
        loop.report(tenant, wire.remoteHost(), text);
    }
}
