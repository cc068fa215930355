package io.sluice.gatewaykafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.relay.GroupRelay;
import io.sluice.gatewaykafka.relay.LossyBus;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.junit.jupiter.api.Test;

/** The order, bounds and end of a connection's requests, with handlers that answer when the test says so. */
final class KafkaLinkTest {
    private static final ProduceRequestData PRODUCE = new ProduceRequestData().setAcks((short) -1);
    private static final DeleteGroupsRequestData OTHER = new DeleteGroupsRequestData();

    /** Fits both requests. */
    private static final KafkaResponse EMPTY = out -> out.put("throttleTimeMs", 0);

    private final KafkaRig rig = new KafkaRig();
    private final HeapAccount heap = new HeapAccount(2 << 20);
    private final List<Promise<KafkaResponse>> begun = new ArrayList<>();
    private final KafkaRig.Client client;

    KafkaLinkTest() {
        rig.node.tenants.heap = heap;
        rig.handle(KafkaApi.PRODUCE, request -> later());
        rig.handle(KafkaApi.DELETE_GROUPS, request -> later());
        client = rig.logIn();
    }

    private Future<KafkaResponse> later() {
        Promise<KafkaResponse> response = Promise.promise();
        begun.add(response);
        return response.future();
    }

    private void answer(int index, KafkaResponse response) {
        begun.get(index).complete(response);
        rig.node.time.pass(5);
    }

    /** An answer to DeleteGroups. */
    private static KafkaResponse named(int count, int chars) {
        return out -> out.list("results", Collections.nCopies(count, "x".repeat(chars)), id -> out.put("groupId", id));
    }

    private static DeleteGroupsRequestData withEntries(int count) {
        return new DeleteGroupsRequestData().setGroupsNames(Collections.nCopies(count, ""));
    }

    @Test
    void onlyProducesOverlapAndAnswersKeepTheirOrder() {
        List.of(PRODUCE, new ProduceRequestData(), PRODUCE, OTHER, PRODUCE).forEach(client::send);
        answer(2, EMPTY);
        answer(1, KafkaResponse.NONE);
        assertThat(begun).hasSize(3);
        assertThat(client.hasAnswer()).isFalse();
        answer(0, EMPTY);
        client.answer(ProduceResponseData.class);
        client.answer(ProduceResponseData.class);
        assertThat(begun).hasSize(4);
        answer(3, EMPTY);
        client.answer(DeleteGroupsResponseData.class);
        assertThat(begun).hasSize(5);
        assertThat(client.socket.receivedBytes()).isZero();
    }

    @Test
    void requestsMayArriveByteByByte() {
        ByteBuf bytes = client.encode(OTHER, 1).writeBytes(client.encode(OTHER, 0));
        while (bytes.readableBytes() > 1) {
            client.socket.send(bytes.readSlice(1));
        }
        answer(0, EMPTY);
        assertThat(client.socket.isReadByNode()).isTrue();
        client.socket.send(bytes);
        assertThat(begun).hasSize(2);
    }

    @Test
    void openRequestsAreBoundedAndCharged() {
        long idleBytes = heap.heldBytes(AdapterRig.ACME);
        for (int i = 0; i <= ResponseQueue.MAX_OPEN; i++) {
            client.send(PRODUCE);
        }
        assertThat(begun).hasSize(ResponseQueue.MAX_OPEN);
        assertThat(client.socket.isReadByNode()).isFalse();
        assertThat(heap.heldBytes(AdapterRig.ACME)).isGreaterThan(idleBytes + 100_000);
        for (int i = 0; i <= ResponseQueue.MAX_OPEN; i++) {
            answer(i, EMPTY);
        }
        assertThat(heap.heldBytes(AdapterRig.ACME)).isEqualTo(idleBytes);
    }

    @Test
    void changesOfTheClientIdLeaveNoErrorInTheCharge() {
        long idleBytes = heap.heldBytes(AdapterRig.ACME);
        for (String id : List.of("x".repeat(50), "€".repeat(50), client.clientId)) {
            client.clientId = id;
            client.send(PRODUCE);
            answer(begun.size() - 1, EMPTY);
        }
        assertThat(heap.heldBytes(AdapterRig.ACME)).isEqualTo(idleBytes);
    }

    @Test
    void withoutHeapSmallRequestsTakeTurnsAndLargeOnesAreRefused() {
        KafkaRig.Client large = rig.logIn();
        heap.charge(AdapterRig.ACME, HeapUse.CLIENTS, heap.capacityBytes());
        for (int i = 0; i < 100; i++) {
            client.send(PRODUCE);
        }
        assertThat(begun).hasSizeBetween(5, 50);
        large.send(withEntries(1_000));
        assertThat(large.isClosed()).isTrue();
        assertThat(client.isClosed()).isFalse();
    }

    @Test
    void aClientThatDoesNotReadIsNotServed() {
        client.socket.read(false);
        List.of(OTHER, OTHER).forEach(client::send);
        answer(0, named(10, 30_000));
        assertThat(begun).hasSize(1);
        client.socket.read(true);
        assertThat(begun).hasSize(2);
    }

    @Test
    void whatAClientSentBeforeItHungUpIsServed() {
        List.of(OTHER, PRODUCE).forEach(client::send);
        client.socket.close();
        answer(0, EMPTY);
        rig.node.time.pass(10_000);
        assertThat(rig.node.loop.connectionCount()).isOne();
        answer(1, KafkaResponse.NONE);
        assertThat(rig.node.loop.connectionCount()).isZero();
        assertThat(heap.heldBytes(AdapterRig.ACME)).isZero();
    }

    @Test
    void aNodeThatStopsAnswersOpenProducesFirst() {
        client.send(PRODUCE);
        rig.node.drain();
        client.send(PRODUCE);
        assertThat(client.isClosed()).isFalse();
        answer(0, EMPTY);
        client.answer(ProduceResponseData.class);
        assertThat(client.isClosed()).isTrue();
        assertThat(begun).hasSize(1);
    }

    @Test
    void aClientThatWaitsForAnAnswerIsNotIdle() {
        KafkaRig.Client idle = rig.logIn();
        client.send(OTHER);
        rig.node.time.pass(KafkaLogin.IDLE_MS - 5_000);
        assertThat(idle.isClosed()).isFalse();
        rig.node.time.pass(10_000);
        assertThat(idle.isClosed()).isTrue();
        assertThat(client.isClosed()).isFalse();
    }

    @Test
    void aBadRequestCostsOnlyItsConnection() {
        assertRefused(
                other ->
                        Unpooled.buffer().writeInt(TestSettings.FRAME_BYTES + 1).writeInt(3 << 16),
                "gateway.maxFrameBytes");
        assertRefused(other -> other.encode(OTHER, 1).setShort(6, 3), "version 3 of request DeleteGroups");
        assertRefused(other -> other.encode(withEntries(KafkaReader.MAX_ENTRIES + 1), 1), "name fewer");
        assertRefused(other -> other.encode(OTHER, 1).setInt(18, Integer.MAX_VALUE), "does not fit");
        assertThat(client.isClosed()).isFalse();
    }

    private void assertRefused(Function<KafkaRig.Client, ByteBuf> request, String reason) {
        KafkaRig.Client other = rig.logIn();
        other.socket.send(request.apply(other).writeBytes(other.encode(PRODUCE, 8)));
        assertThat(other.isClosed()).isTrue();
        assertThat(begun).isEmpty();
        assertThat(rig.events()).contains(reason);
    }

    @Test
    void noPartOfAnOversizedAnswerIsSent() {
        List.of(PRODUCE, PRODUCE).forEach(client::send);
        answer(1, out -> out.list("responses", Collections.nCopies(1_000_000, Uuid.ZERO_UUID), id -> {}));
        answer(0, EMPTY);
        client.answer(ProduceResponseData.class);
        assertThat(client.hasAnswer()).isFalse();
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void theTimeAndTheAnswerOfASmallRequestCountInItsTenantsTurn() {
        List<Integer> counted = new ArrayList<>();
        InputScheduler backlog = memory -> proxy(
                InputScheduler.Share.class,
                (self, method, values) -> method.getName().equals("served") && counted.add((Integer) values[1]));
        LoopServices services = proxy(
                LoopServices.class,
                (self, method, values) ->
                        method.getName().equals("inputScheduler") ? backlog : method.invoke(rig.node.loop, values));
        KafkaHandler costly = request -> {
            rig.node.time.take(2_000_000);
            return Future.succeededFuture(named(2, 25_000));
        };
        KafkaNode node = new KafkaNode(rig.node.tenants, rig.node.admin, rig.cluster, () -> 0);
        AdapterRig.Socket socket = rig.node.connect(new KafkaLoop(
                node, services, Map.of(KafkaApi.DELETE_GROUPS, costly), new GroupRelay(node, new LossyBus().of(1))));
        socket.send(client.encode(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1));
        socket.send(client.encode(
                new SaslAuthenticateRequestData().setAuthBytes(("\0acme\0" + AdapterRig.KEY).getBytes(UTF_8)), 1));
        socket.send(client.encode(OTHER, 1));
        assertThat(counted).endsWith(20_000, 50_024);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
