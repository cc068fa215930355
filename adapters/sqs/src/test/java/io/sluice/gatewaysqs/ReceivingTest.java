package io.sluice.gatewaysqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.Reservations;
import io.sluice.gatewaysqs.message.AttributeFilter;
import io.sluice.gatewaysqs.message.ReceivedView;
import io.sluice.gatewaysqs.wire.WireProtocol;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpServerResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReceivingTest {
    private final AdapterRig rig = new AdapterRig();
    private final KeySession session = new KeySession(rig.loop, "10.0.0.1");
    private final List<String> responses = new ArrayList<>();
    private boolean reads = true;
    private long progress;
    private int abortCount;

    private HttpServerResponse response() {
        return (HttpServerResponse) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HttpServerResponse.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "ended", "closed" -> false;
                    case "end" -> {
                        responses.add(arguments[0].toString());
                        yield reads
                                ? Future.succeededFuture()
                                : Promise.promise().future();
                    }
                    default -> self;
                });
    }

    private void receive() {
        WireProtocol xml = WireProtocol.of(MultiMap.caseInsensitiveMultiMap());
        Reply reply = new Reply(response(), xml, rig.loop.meters("sqs"), () -> abortCount++, () -> progress);
        SqsRequest request = new SqsRequest(null, null, reply, session, null, "", null, null, "", "", null, "");
        AttributeFilter none = new AttributeFilter(List.of());
        new Receiving.Poll(request, new ReceivedView(none, none), queue -> queue, false, false)
                .start(new Pull(AdapterRig.JOBS, SubscriptionSpec.NONE, 10, 0, 0, 30_000));
    }

    @Test
    void aClientThatStopsReadingIsClosedForAnotherOfItsKey() {
        session.open(new Credential.Key("acme", AdapterRig.KEY));
        rig.publish(AdapterRig.JOBS, Reservations.compressed(900_000, 'x'));
        rig.publish(AdapterRig.JOBS, Reservations.compressed(900_000, 'y'));
        FakeWire neighbour = new FakeWire(rig.loop.openMemory(), rig.time::nowNs);
        neighbour.memory().join(999, 1);
        neighbour.memory().unsent().add(22 << 20);
        reads = false;
        receive();
        rig.time.pass(20_000);
        receive();
        progress++;
        rig.time.pass(29_000);
        assertThat(responses.get(1)).contains("Throttled");
        assertThat(abortCount).isZero();

        rig.time.pass(3_000);
        assertThat(abortCount).isOne();
    }

    @Test
    void withoutMemoryAReceiveIsThrottledAndItsMessageReturns() {
        session.open(new Credential.Key("acme", AdapterRig.KEY));
        rig.publish(AdapterRig.JOBS, Reservations.compressed(900_000, 'x'));
        Runnable relieve = rig.crowd();

        receive();
        rig.time.pass(14_000);
        assertThat(responses).isEmpty();
        rig.time.pass(1_500);
        assertThat(responses).singleElement().asString().contains("RequestThrottled");

        relieve.run();
        receive();
        rig.time.pass(100);
        assertThat(responses.get(1).contains("<Body>" + "x".repeat(900_000) + "</Body>"))
                .isTrue();
        assertThat(session.peer().memory().unsent().usedBytes()).isZero();
    }

    @Test
    void aReceiveOutlastsAShortageAndGetsItsWholeVisibilityTimeout() {
        session.open(new Credential.Key("acme", AdapterRig.KEY));
        rig.publish(AdapterRig.JOBS, Reservations.compressed(900_000, 'x'));
        Runnable relieve = rig.crowd();
        receive();
        rig.passEverywhere(14_000);
        relieve.run();

        rig.passEverywhere(28_000);
        receive();
        rig.passEverywhere(4_000);
        receive();
        rig.passEverywhere(100);

        assertThat(responses)
                .extracting(response -> response.contains("<Body>"))
                .containsExactly(true, false, true);
    }
}
