package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.tenantmanager.api.Credential;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A link that writes messages as text, as the JSON protocol does. */
final class TextGrowthTest {
    private final AdapterRig rig = new AdapterRig();
    private final FakeLink link = new FakeLink("10.0.0.1");
    private ClientConnection connection;
    private Runnable relieve;

    @BeforeEach
    void storeZerosAndCrowdTheNode() {
        link.escapes = true;
        link.memory = rig.loop.openMemory();
        connection = rig.loop.connect(link);
        connection.open(Login.of(new Credential.Key("acme", AdapterRig.KEY), 0));
        rig.publish(AdapterRig.JOBS, MessageWriter.toBuffer(Message.of(new byte[600_000])));
        rig.publish(AdapterRig.JOBS, MessageWriter.toBuffer(Message.of(new byte[1])));
        relieve = rig.crowd();
    }

    @Test
    void deliveriesWaitInOrderForTheMemoryOfTheirEscapes() {
        link.accept(connection, new Subscribe(1, 10, 0, AdapterRig.JOBS));
        rig.time.pass(100);
        assertThat(link.all(Deliver.class)).isEmpty();

        relieve.run();
        assertThat(link.all(Deliver.class)).extracting(Deliver::firstTag).containsExactly(1L, 2L);
        assertThat(link.memory.unsent().usedBytes()).isZero();
    }

    @Test
    void aReceiveIsThrottledAndItsMessagesReturn() {
        link.accept(connection, new Receive(1, 10, 0, 0, 30_000, AdapterRig.JOBS));
        rig.time.pass(15_100);
        assertThat(link.last(Failure.class).code()).isEqualTo(ErrorCode.THROTTLED);

        relieve.run();
        link.accept(connection, new Receive(2, 10, 0, 0, 30_000, AdapterRig.JOBS));
        rig.time.pass(100);
        assertThat(link.last(Received.class).items()).hasSize(2);
        assertThat(link.memory.unsent().usedBytes()).isZero();
    }

    @Test
    void aCancelledReceiveThatWaitsForMemoryReturnsItsMessages() {
        link.accept(connection, new Receive(1, 10, 0, 0, 30_000, AdapterRig.JOBS));
        rig.time.pass(100);
        link.accept(connection, new CancelReceive(1));
        relieve.run();
        assertThat(link.last(Received.class).items()).isEmpty();

        link.accept(connection, new Receive(2, 10, 0, 0, 30_000, AdapterRig.JOBS));
        rig.time.pass(3_000);
        assertThat(link.last(Received.class).items()).hasSize(2);
        assertThat(link.all(Failure.class)).isEmpty();
    }

    @Test
    void aReceiveTakesItsTurnAtTheLoanOfItsTenant() {
        relieve.run();
        FakeWire busy = new FakeWire(rig.loop.openMemory(), rig.time::nowNs);
        busy.memory().join(link.memory.tenantId(), 1);
        Reservation lent = Objects.requireNonNull(Reservation.forOutput(busy, 100 << 20, null));
        link.accept(connection, new Receive(1, 10, 0, 0, 30_000, AdapterRig.JOBS));
        rig.time.pass(1_000);
        assertThat(link.all(Received.class)).isEmpty();

        lent.close();
        assertThat(Reservation.forOutput(busy, 100 << 20, null)).isNull();
        rig.time.pass(3_000);
        assertThat(link.last(Received.class).items()).hasSize(2);
        assertThat(link.all(Failure.class)).isEmpty();
    }

    @Test
    void aReceiveOutlastsAShortageAndGetsItsWholeLease() {
        link.accept(connection, new Receive(1, 10, 0, 0, 30_000, AdapterRig.JOBS));
        rig.passEverywhere(14_000);
        relieve.run();
        assertThat(link.all(Failure.class)).isEmpty();
        assertThat(link.last(Received.class).items()).hasSize(2);

        link.accept(connection, new Receive(2, 10, 0, 60_000, 30_000, AdapterRig.JOBS));
        rig.passEverywhere(28_000);
        assertThat(link.all(Received.class)).hasSize(1);
        rig.passEverywhere(4_000);
        assertThat(link.all(Received.class)).hasSize(2);
    }
}
