package io.sluice.gatewaykafka.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.relay.RelayMessage.CallId;
import io.sluice.gatewaykafka.relay.RelayMessage.Kind;
import io.sluice.gatewaykafka.spi.NodeBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import io.sluice.tenantmanager.api.GroupView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends the consumer group requests of one event loop to their coordinators, and polls until each has its response.
 *
 * <p>It repeats a request that was lost, or whose coordinator has changed, as a client would after a broken connection.
 * When the attempts are used up, this node's own handler responds, with the error of a node that is not the
 * coordinator.
 *
 * <p><em>Invariants:</em> a tenant has at most one piece of a large request or response on the bus, unless a piece
 * appeared to be lost. <em>Confined to:</em> the loop.
 */
public final class RelaySender {
    private static final Set<KafkaApi> RELAYED = Set.of(
            KafkaApi.JOIN_GROUP,
            KafkaApi.SYNC_GROUP,
            KafkaApi.HEARTBEAT,
            KafkaApi.CONSUMER_GROUP_HEARTBEAT,
            KafkaApi.CONSUMER_GROUP_DESCRIBE,
            KafkaApi.LEAVE_GROUP,
            KafkaApi.OFFSET_COMMIT,
            KafkaApi.TXN_OFFSET_COMMIT,
            KafkaApi.OFFSET_DELETE,
            KafkaApi.OFFSET_FETCH,
            KafkaApi.DESCRIBE_GROUPS,
            KafkaApi.LIST_GROUPS,
            KafkaApi.DELETE_GROUPS);

    static final int NOBODY = 0;
    private static final int TICK_MS = 100;
    private static final int POLL_MS = 500;

    /**
     * How long a call waits without a message from the coordinator. It outlasts an election, and the time until a
     * silent node is replaced.
     */
    private static final int PATIENCE_MS = 8_000;

    private static final int MAX_ATTEMPTS = 16;

    private final KafkaNode node;
    private final Timers timers;
    private final Map<KafkaApi, KafkaHandler> handlers;
    private final NodeBus bus;
    private final int loopIndex;
    private final HoldReporter holds;
    private final Map<CallId, Call> calls = new LinkedHashMap<>();

    /** By tenant, the calls that have a large request or response to transfer. Only the first one uses the bus. */
    private final Map<Long, ArrayDeque<Call>> turns = new HashMap<>();

    /** Messages for an earlier start of this node must match no call. */
    private long lastNumber = ThreadLocalRandom.current().nextLong();

    private boolean ticking;

    private enum Stage {
        /** The request waits behind other large transfers of its tenant. */
        UNSENT,
        SENT,
        /** A large response waits at the coordinator. */
        READY,
        /** The attempt has failed, and the next one follows after a pause. */
        LOST
    }

    private final class Call {
        final KafkaClient client;
        final RelayedRequest request;
        final Promise<KafkaResponse> response = Promise.promise();
        CallId id = nextId();
        Stage stage = Stage.LOST;
        int coordinatorId = NOBODY;
        int attemptCount;
        int silentMs;
        int sinceSentMs;

        /**
         * Whether a poll was sent after the latest piece was sent or requested. Only the reply to such a poll shows
         * that the piece was lost.
         */
        boolean polled;

        /** Where the latest piece of the request begins. */
        int sentFrom;

        /**
         * The response as far as it has arrived. It has its full length from the first piece on, and is charged to the
         * client.
         */
        byte[] taken = new byte[0];

        int takenBytes;

        Call(KafkaClient client, RelayedRequest request) {
            this.client = client;
            this.request = request;
        }

        long tenantId() {
            return request.login().tenantId();
        }
    }

    RelaySender(KafkaNode node, Timers timers, Map<KafkaApi, KafkaHandler> handlers, NodeBus bus, int loopIndex) {
        this.node = node;
        this.timers = timers;
        this.handlers = handlers;
        this.bus = bus;
        this.loopIndex = loopIndex;
        this.holds = new HoldReporter(node, timers, bus, loopIndex);
    }

    /** Whether another node must serve that request of a client that has logged in. */
    public boolean takes(KafkaClient client, KafkaApi api) {
        return RELAYED.contains(api)
                && otherCoordinator(client) != NOBODY
                && GroupCoordinators.permits(client)
                && (api != KafkaApi.LIST_GROUPS || GroupCoordinators.listedHome(client) != null);
    }

    /**
     * Relays a request for which {@link #takes} is true, with the contract of a {@link KafkaHandler}. The caller
     * charges the copy of the body.
     */
    public Future<KafkaResponse> relay(KafkaClient client, KafkaApi api, int version, ByteBuf body) {
        Call call = new Call(client, RelayedRequest.of(client, api, version, body, holds.idOf(client, api)));
        attempt(call);
        planTick();
        return call.response.future();
    }

    private int otherCoordinator(KafkaClient client) {
        return otherCoordinator(node, client);
    }

    /**
     * Returns the node that coordinates the client's consumer groups, or {@link #NOBODY} if this node serves them
     * itself.
     */
    static int otherCoordinator(KafkaNode node, KafkaClient client) {
        GroupView home = client.tenant().groups().get(client.group());
        int id = home == null || !node.cluster().relays()
                ? NOBODY
                : node.cluster().coordinatorId(home.shard());
        return id == node.cluster().selfId() ? NOBODY : id;
    }

    private CallId nextId() {
        return new CallId(node.cluster().selfId(), loopIndex, ++lastNumber);
    }

    private void attempt(Call call) {
        cancel(call);
        call.coordinatorId = otherCoordinator(call.client);
        if (call.coordinatorId == NOBODY || ++call.attemptCount > MAX_ATTEMPTS) {
            serveHere(call);
            return;
        }
        call.id = nextId();
        call.stage = Stage.UNSENT;
        call.sentFrom = 0;
        calls.put(call.id, call);
        if (call.request.body().length > RelayMessage.SMALL_BYTES) {
            awaitTurn(call);
        } else {
            transfer(call);
        }
    }

    private void serveHere(Call call) {
        call.request.serve(handlers, call.client).onComplete(call.response);
    }

    private void transfer(Call call) {
        call.sinceSentMs = 0;
        call.polled = false;
        if (call.silentMs >= PATIENCE_MS || call.coordinatorId != otherCoordinator(call.client)) {
            // The call has timed out, or its coordinator has changed, while it waited. The next tick ends this attempt.
            call.stage = Stage.LOST;
        } else if (call.stage == Stage.READY) {
            bus.send(
                    call.coordinatorId,
                    RelayMessage.askForPiece(Kind.TAKE, call.id, call.takenBytes)
                            .encode());
        } else if (call.stage == Stage.SENT) {
            bus.send(
                    call.coordinatorId,
                    RelayMessage.piece(Kind.MORE, call.id, call.request.body(), call.sentFrom)
                            .encode());
        } else {
            call.stage = Stage.SENT;
            bus.send(call.coordinatorId, new RelayMessage(Kind.ASK, call.id, call.request.encode()).encode());
        }
    }

    private void send(Call call, Kind kind) {
        bus.send(call.coordinatorId, new RelayMessage(kind, call.id).encode());
    }

    private void awaitTurn(Call call) {
        turns.computeIfAbsent(call.tenantId(), absent -> new ArrayDeque<>(2)).add(call);
        if (hasTurn(call)) {
            transfer(call);
        }
    }

    private boolean hasTurn(Call call) {
        ArrayDeque<Call> line = turns.get(call.tenantId());
        return line != null && call.equals(line.peek());
    }

    private void leaveTurn(Call call) {
        boolean hadTurn = hasTurn(call);
        ArrayDeque<Call> line = turns.get(call.tenantId());
        if (line == null || !line.remove(call)) {
            return;
        }
        if (line.isEmpty()) {
            turns.remove(call.tenantId());
        } else if (hadTurn) {
            transfer(line.element());
        }
    }

    private void cancel(Call call) {
        if (call.stage == Stage.SENT || call.stage == Stage.READY) {
            send(call, Kind.CANCEL);
        }
        forget(call);
    }

    private void forget(Call call) {
        calls.remove(call.id);
        dropTaken(call);
        leaveTurn(call);
    }

    void received(RelayMessage message) {
        Call call = calls.get(message.call());
        if (call == null || call.stage == Stage.LOST && !(message.kind() == Kind.ANSWER && message.isLastPiece())) {
            return;
        }
        switch (message.kind()) {
            case WORKING -> working(call);
            case READY -> ready(call);
            case INCOMPLETE -> incomplete(call, message.from());
            case ANSWER -> take(call, message);
            case FAILED -> {
                forget(call);
                call.response.fail(new MalformedRequest(new String(message.body(), UTF_8)));
            }
            case UNKNOWN -> {
                dropTaken(call);
                call.stage = Stage.LOST;
                leaveTurn(call);
            }
            default -> {
                forget(call);
                serveHere(call);
            }
        }
    }

    private void incomplete(Call call, int from) {
        if (call.stage != Stage.SENT) {
            return;
        }
        if (from > call.sentFrom) {
            call.sentFrom = from;
            call.silentMs = 0;
            transfer(call);
        } else if (call.polled) {
            transfer(call);
        }
    }

    private void take(Call call, RelayMessage piece) {
        if (piece.from() != call.takenBytes) {
            return;
        }
        if (piece.from() == 0) {
            call.taken = new byte[piece.totalBytes()];
            call.client.heap().add(call.taken.length);
        }
        byte[] whole = call.taken;
        piece.copyInto(whole);
        call.takenBytes = piece.end();
        if (piece.isLastPiece()) {
            forget(call);
            call.response.complete(out -> out.verbatim(whole));
        } else {
            call.silentMs = 0;
            transfer(call);
        }
    }

    private static void dropTaken(Call call) {
        call.client.heap().add(-call.taken.length);
        call.taken = new byte[0];
        call.takenBytes = 0;
    }

    private void working(Call call) {
        call.silentMs = 0;
        if (call.stage == Stage.SENT) {
            leaveTurn(call);
        }
    }

    private void ready(Call call) {
        if (call.stage == Stage.SENT) {
            working(call);
            call.stage = Stage.READY;
            awaitTurn(call);
        } else if (hasTurn(call) && call.polled) {
            // The coordinator still has the response, so TAKE or a piece was lost.
            transfer(call);
        }
    }

    private void planTick() {
        if (!ticking && !calls.isEmpty()) {
            ticking = true;
            timers.after(TICK_MS, () -> {
                ticking = false;
                planTick();
                List.copyOf(calls.values()).forEach(this::pass);
            });
        }
    }

    private void pass(Call call) {
        call.silentMs += TICK_MS;
        call.sinceSentMs += TICK_MS;
        if (call.client.gateway().hasEnded()) {
            cancel(call);
        } else if (call.silentMs > PATIENCE_MS) {
            cancel(call);
            serveHere(call);
        } else if (call.coordinatorId != otherCoordinator(call.client)
                || call.stage == Stage.LOST && call.sinceSentMs >= POLL_MS) {
            attempt(call);
        } else if (call.stage != Stage.UNSENT && call.sinceSentMs >= POLL_MS) {
            call.sinceSentMs = 0;
            call.polled = true;
            send(call, Kind.POLL);
        }
    }
}
