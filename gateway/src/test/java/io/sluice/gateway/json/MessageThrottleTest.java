package io.sluice.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.scheduling.EndOfTurnTasks;
import io.sluice.gateway.scheduling.FairInputScheduler;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.gateway.testkit.ManualLoop;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MessageThrottleTest {
    private static final int CLIENTS = 32;
    private static final int MESSAGES = 30;

    private final ManualLoop time = new ManualLoop();
    private final InputScheduler backlog =
            new FairInputScheduler(new EndOfTurnTasks(time), time, new HeavyTenants(new Contention(time::nowNs)));
    private final ClientMemory node = ClientMemory.of(1 << 20);

    private final class Client {
        final FakeWire wire = new FakeWire(new ConnectionMemory(node, new MemoryWaiters(time::after)), time::nowNs);
        final MessageThrottle throttle = new MessageThrottle(backlog, wire);
        final List<String> served = new ArrayList<>();

        Client() {
            throttle.serve(
                    message -> {
                        served.add(message);
                        time.take(FairInputScheduler.TURN_NS / FairInputScheduler.CLIENTS_PER_TURN / 10);
                    },
                    () -> served.add("end"));
        }

        Client send(int messages) {
            IntStream.range(0, messages).forEach(i -> throttle.read("" + i));
            return this;
        }
    }

    @Test
    void messagesOfAFloodAreServedInPartsAndInOrder() {
        List<Client> flood = Stream.generate(() -> new Client().send(MESSAGES))
                .limit(CLIENTS)
                .toList();
        assertThat(flood).allMatch(client -> !client.wire.reads);
        assertThat(flood.get(0).served).hasSize(10);
        assertThat(flood.get(CLIENTS - 1).served).hasSize(1);
        time.run();
        assertThat(new Client().send(5).served).as("another client").hasSize(5);
        time.pass(100);
        assertThat(flood).allMatch(client -> client.wire.reads);
        assertThat(flood)
                .allSatisfy(client -> assertThat(client.served)
                        .isEqualTo(IntStream.range(0, MESSAGES)
                                .mapToObj(i -> "" + i)
                                .toList()));
        assertThat(node.received().usedBytes()).isZero();
    }

    /** As on a node that has just started, and shares its cores. */
    @Test
    void aTurnThatComesLateServesMore() {
        Client client = new Client().send(1_000);
        time.run();
        time.take(40_000_000);
        time.pass(0);
        assertThat(client.served).hasSize(10 + 100);

        time.take(10_000_000_000L);
        time.pass(0);
        assertThat(client.served).as("after a freeze").hasSize(10 + 100 + 200);

        time.pass(0);
        assertThat(client.served).as("on time again").hasSize(10 + 100 + 200 + 10);
    }

    @Test
    void connectionEndsBehindItsLastMessage() {
        Client client = new Client().send(MESSAGES);
        client.throttle.closed();
        assertThat(client.served).doesNotContain("end");
        time.pass(100);
        assertThat(client.served).hasSize(MESSAGES + 1).last().isEqualTo("end");
    }
}
