package io.sluice.gatewaykafka.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.gatewaykafka.relay.RelayMessage.CallId;
import io.sluice.gatewaykafka.relay.RelayMessage.Kind;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests that other nodes relay to one event loop, each in a session of its client's tenant.
 *
 * <p><em>Invariants:</em> a call is charged to its tenant until it ends. It ends at the latest when its sender has not
 * polled for a while. <em>Confined to:</em> the loop.
 */
final class RelayServer {
    private static final Logger LOG = LoggerFactory.getLogger(RelayServer.class);
    private static final int TICK_MS = 1_000;
    private static final int MAX_UNPOLLED_MS = 10_000;

    private final KafkaNode node;
    private final LoopServices services;
    private final Map<KafkaApi, KafkaHandler> handlers;
    private final NodeBus bus;
    private final GroupRelay.Events events;
    private final Map<CallId, Call> calls = new HashMap<>();

    /** Each tenant may buffer one large response beyond its heap limit, so that its rebalances and readers continue. */
    private final Set<Long> overdrawnTenants = new HashSet<>();

    /** By node and loop, with the number 0. */
    private final Map<CallId, ReportedHolds> holds = new HashMap<>();

    private boolean ticking;

    private static final class Call {
        final CallId id;
        final RelayedRequest request;
        final RelayedClient client;
        byte @Nullable [] response;
        boolean overdrawn;
        int arrivedBytes;
        long chargedBytes;
        int unpolledMs;

        Call(CallId id, RelayedRequest request, RelayedClient client) {
            this.id = id;
            this.request = request;
            this.client = client;
            this.arrivedBytes = request.firstPieceBytes();
        }

        boolean hasArrived() {
            return arrivedBytes == request.body().length;
        }
    }

    RelayServer(
            KafkaNode node,
            LoopServices services,
            Map<KafkaApi, KafkaHandler> handlers,
            NodeBus bus,
            GroupRelay.Events events) {
        this.node = node;
        this.services = services;
        this.handlers = handlers;
        this.bus = bus;
        this.events = events;
    }

    void received(RelayMessage message) {
        Call call = calls.get(message.call());
        if (message.kind() == Kind.HOLDS) {
            holdsOfSender(message.call()).received(message.body());
        } else if (call == null && message.kind() == Kind.ASK) {
            open(message.call(), RelayedRequest.decode(message.body()));
        } else if (message.kind() == Kind.CANCEL) {
            if (call != null) {
                call.client.close();
            }
        } else if (call == null) {
            tell(message.call(), Kind.UNKNOWN);
        } else {
            call.unpolledMs = 0;
            goOn(call, message);
        }
    }

    private ReportedHolds holdsOfSender(CallId id) {
        return holds.computeIfAbsent(
                new CallId(id.nodeId(), id.loopIndex(), 0), absent -> new ReportedHolds(services.timers()));
    }

    private void goOn(Call call, RelayMessage message) {
        if (message.kind() == Kind.MORE) {
            if (message.from() == call.arrivedBytes) {
                message.copyInto(call.request.body());
                call.arrivedBytes = message.end();
                serveIfArrived(call);
            }
        } else if (!call.hasArrived()) {
            askForMore(call);
        } else if (message.kind() == Kind.TAKE && call.response != null) {
            RelayMessage piece = RelayMessage.piece(Kind.ANSWER, call.id, call.response, message.from());
            bus.send(call.id.nodeId(), piece.encode());
            if (piece.isLastPiece()) {
                call.client.close();
            }
        } else {
            tell(call.id, call.response == null ? Kind.WORKING : Kind.READY);
        }
    }

    private void open(CallId id, @Nullable RelayedRequest request) {
        if (request == null) {
            tell(id, Kind.DECLINED);
            return;
        }
        ConnectionHold hold = request.connectionId() == HoldReporter.NO_ID
                ? ConnectionHold.NONE
                : holdsOfSender(id).of(request.connectionId());
        RelayedClient client = new RelayedClient(node, services, request, hold, events);
        if (!client.logIn() || GroupCoordinators.coordinatedHome(client) == null) {
            client.close();
            tell(id, Kind.UNKNOWN);
            return;
        }
        Call call = new Call(id, request, client);
        calls.put(id, call);
        client.onClose(() -> forget(call));
        planTick();
        serveIfArrived(call);
    }

    private void serveIfArrived(Call call) {
        RelayedRequest request = call.request;
        long bytes = RequestCosts.heapBytes(request.body().length, call.hasArrived() ? request.entryCount() : 0);
        long moreBytes = bytes - call.chargedBytes;
        if (bytes > RequestCosts.FREE_BYTES
                && moreBytes > 0
                && call.client.heap().refusal(moreBytes) != null) {
            end(call, Kind.DECLINED, new byte[0]);
            return;
        }
        call.client.heap().add(moreBytes);
        call.chargedBytes = bytes;
        if (!call.hasArrived()) {
            askForMore(call);
            return;
        }
        if (request.body().length > RelayMessage.SMALL_BYTES) {
            // This lets the tenant's next large transfer use the bus.
            tell(call.id, Kind.WORKING);
        }
        call.client.inTurn(() -> request.serve(handlers, call.client)
                .onFailure(cause -> fail(call, cause))
                .onSuccess(response -> answer(call, response)));
    }

    private void askForMore(Call call) {
        bus.send(
                call.id.nodeId(),
                RelayMessage.askForPiece(Kind.INCOMPLETE, call.id, call.arrivedBytes)
                        .encode());
    }

    private void answer(Call call, KafkaResponse response) {
        if (call.client.gateway().hasEnded()) {
            response.dropped();
            return;
        }
        Future.succeededFuture(response)
                .map(ready -> encode(call.request, ready))
                .onFailure(cause -> fail(call, cause))
                .onSuccess(bytes -> offer(call, bytes));
    }

    private static byte[] encode(RelayedRequest request, KafkaResponse response) {
        ByteBuf buffer = Unpooled.buffer();
        ResponseWriter out =
                new ResponseWriter(buffer, request.api().layout, request.version(), RequestCosts.MAX_RESPONSE_BYTES);
        response.write(out);
        out.finish();
        response.written();
        return ByteBufUtil.getBytes(buffer);
    }

    private void offer(Call call, byte[] response) {
        call.client.worked(response.length);
        if (response.length <= RelayMessage.SMALL_BYTES) {
            end(call, Kind.ANSWER, response);
            return;
        }
        if (call.client.heap().refusal(response.length) != null) {
            call.overdrawn = overdrawnTenants.add(call.request.login().tenantId());
            if (!call.overdrawn) {
                end(call, Kind.DECLINED, new byte[0]);
                return;
            }
        }
        call.client.heap().add(response.length);
        call.response = response;
        tell(call.id, Kind.READY);
    }

    private void fail(Call call, Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        if (!(cause instanceof MalformedRequest)) {
            LOG.error("request {} of client {} could not be served", call.request.api(), call.request.host(), cause);
            reason = "its coordinator failed: see the log of node "
                    + node.cluster().selfId();
        }
        end(call, Kind.FAILED, reason.getBytes(UTF_8));
    }

    private void end(Call call, Kind kind, byte[] body) {
        bus.send(call.id.nodeId(), new RelayMessage(kind, call.id, body).encode());
        call.client.close();
    }

    private void forget(Call call) {
        calls.remove(call.id);
        if (call.overdrawn) {
            overdrawnTenants.remove(call.request.login().tenantId());
        }
    }

    private void tell(CallId id, Kind kind) {
        bus.send(id.nodeId(), new RelayMessage(kind, id).encode());
    }

    private void planTick() {
        if (!ticking && !calls.isEmpty()) {
            ticking = true;
            services.timers().after(TICK_MS, this::tick);
        }
    }

    private void tick() {
        ticking = false;
        planTick();
        for (Call call : List.copyOf(calls.values())) {
            call.unpolledMs += TICK_MS;
            if (call.unpolledMs > MAX_UNPOLLED_MS) {
                call.client.close();
            }
        }
    }
}
