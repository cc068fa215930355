package io.sluice.protocols.eventbus;

import static io.sluice.protocols.eventbus.BridgeSocket.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.protocols.eventbus.BridgeSocket.Wire;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client of the event-bus bridge reaches no other tenant, and its broken frames harm no other connection. */
@Timeout(120)
@ExtendWith(SharedNodes.class)
class EventBusNeighboursIT {
    private static final int OVERSIZED_BYTES = 5 << 20;

    private final List<BridgeSocket> sockets = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (BridgeSocket socket : sockets) {
            socket.close();
        }
    }

    private static void makeQueues(Account account) throws IOException {
        account.admin("PUT", "/groups/eventbus", """
                {"queues": [{"name": "news", "form": "topic"}, {"name": "jobs"}]}""");
    }

    private BridgeSocket connect(Account account, Wire wire) throws IOException {
        BridgeSocket socket = new BridgeSocket(wire, wire.port(account));
        sockets.add(socket);
        return socket;
    }

    /** Returns when the bridge has the handler. */
    private BridgeSocket listener(Account account, Wire wire) throws Exception {
        BridgeSocket socket = connect(account, wire);
        socket.send(frame("register", "news", "authorization", BridgeSocket.login(account.name(), account.key())));
        hearsItself(socket, account.name());
        return socket;
    }

    private static void hearsItself(BridgeSocket socket, String body) throws Exception {
        socket.send(frame("publish", "news").put("body", body));
        assertThat(socket.next().getValue("body")).isEqualTo(body);
    }

    @Test
    void twoTenantsWithTheSameAddressShareNoMessageAndNoReply(Account one, Account other) throws Exception {
        makeQueues(one);
        makeQueues(other);
        BridgeSocket own = listener(one, Wire.TCP);
        BridgeSocket stranger = listener(other, Wire.SOCKJS);

        own.send(frame("send", "news").put("body", "question").put("replyAddress", "answer"));
        JsonObject request = own.next();
        assertThat(request.getValue("body")).isEqualTo("question");
        stranger.send(frame("send", request.getString("replyAddress")).put("body", "forged"));
        stranger.send(frame("send", "answer").put("body", "forged"));
        stranger.send(frame("publish", "news").put("body", "last"));
        JsonObject got = stranger.next();
        while (got.getString("type").equals("err")) {
            got = stranger.next();
        }
        assertThat(got.getValue("body")).isEqualTo("last");

        own.send(frame("send", request.getString("replyAddress")).put("body", "true"));
        assertThat(own.next().getValue("body")).isEqualTo("true");
        hearsItself(own, "nothing else came");
    }

    @Test
    void aConnectionKeepsItsTenantAndNoHandlerSeesAKey(Account one, Account other) throws Exception {
        makeQueues(one);
        makeQueues(other);
        BridgeSocket own = listener(one, Wire.TCP);
        BridgeSocket stranger = listener(other, Wire.TCP);

        own.send(frame("publish", "news", "Authorization", BridgeSocket.login(one.name(), one.key()), "kept", "yes"));
        assertThat(own.next().getJsonObject("headers")).isEqualTo(JsonObject.of("kept", "yes"));
        own.send(frame("publish", "news", "authorization", BridgeSocket.login(other.name(), other.key())));
        JsonObject refusal = own.next();
        assertThat(refusal.getString("type")).isEqualTo("err");
        assertThat(refusal.getString("message")).startsWith("access_denied");
        hearsItself(own, "the refused frame did not come");
        assertThat(refusal.encode()).doesNotContainIgnoringCase("basic");
        hearsItself(stranger, "nothing else came");
    }

    private static Map<String, ThrowingConsumer<BridgeSocket>> brokenFrames() {
        Map<String, ThrowingConsumer<BridgeSocket>> broken = new LinkedHashMap<>();
        for (String text : List.of(
                "{\"type\":\"send\",\"address\":\"news\",\"body\":",
                "[1]",
                "{\"type\":7}",
                "{\"type\":\"publish\",\"address\":[\"news\"]}",
                "{\"type\":\"publish\",\"address\":\"news\",\"headers\":\"none\"}",
                "{\"type\":\"send\",\"address\":\"news\",\"replyAddress\":{}}")) {
            broken.put(text, socket -> socket.send(text));
        }
        broken.put(
                "an oversized frame",
                socket -> socket.send(frame("publish", "news").put("body", "x".repeat(OVERSIZED_BYTES))));
        broken.put("100,000 open arrays", socket -> socket.send("{\"body\":" + "[".repeat(100_000)));
        for (int length : List.of(-1, Integer.MAX_VALUE)) {
            broken.put(
                    "the length " + length,
                    socket -> socket.write(ByteBuffer.allocate(8)
                            .putInt(length)
                            .put("{\"ty".getBytes(UTF_8))
                            .array()));
        }
        return broken;
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenFrameCostsAtMostItsConnection(Wire wire, Account account) throws Exception {
        makeQueues(account);
        BridgeSocket neighbour = listener(account, wire);
        String login = BridgeSocket.login(account.name(), account.key());
        neighbour.send(frame("send", "jobs").put("body", "held"));

        for (var broken : brokenFrames().entrySet()) {
            try (BridgeSocket culprit = connect(account, wire)) {
                culprit.send(frame("register", "jobs", "authorization", login, "ack", "reply"));
                assertThat(culprit.next().getValue("body"))
                        .as("what the last culprit held, before %s", broken.getKey())
                        .isEqualTo("held");
                // The node may hang up before the frame is written.
                var unused = catchThrowable(() -> broken.getValue().accept(culprit));
                assertThat(culprit.next().getString("type")).as(broken.getKey()).isIn("err", "(closed)");
            }
            hearsItself(neighbour, "after " + broken.getKey());
        }
    }
}
