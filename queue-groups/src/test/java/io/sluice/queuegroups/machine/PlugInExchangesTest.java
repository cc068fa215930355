package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlugInExchangesTest {
    private static final Map<String, String> AS_FANOUT = Map.of(ExchangeSpec.DELAYED_TYPE, "fanout");

    private final RoutedGroup group = new RoutedGroup();

    PlugInExchangesTest() {
        group.shards.shards.forEach(shard -> shard.apply(new RaiseVersionCommand(4).forShard()));
    }

    private List<Long> take(long queueId) {
        return group.drain(queueId, SettleCommand.Outcome.ACK);
    }

    private String declare(ExchangeType type, Map<String, String> arguments) {
        return group.change(
                new RoutingChange.DeclareExchange(new ExchangeSpec("x", type, true, true, false, "", arguments)));
    }

    private void bound(long queueId, String key) {
        group.queue(queueId, Map.of());
        group.bind("x", queueId, key);
    }

    private void unbind(long queueId, String key) {
        group.change(new RoutingChange.Unbind(BindingSpec.of("x", "q" + queueId, key)));
    }

    private List<String> delay(Routing routing, long id, Object delayMs, boolean transaction) {
        byte[] body = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
        ByteBuffer bytes = MessageWriter.toBuffer(new Message(
                body,
                "",
                Map.of(DelayHeader.NAME, delayMs.toString()),
                50,
                Message.QUEUE_DELAY,
                Message.NO_PRIORITY,
                Message.NOT_COMPRESSED,
                null));
        return group.publish(group.next(routing, bytes, 1, MessageFormat.flags(bytes, 0), transaction));
    }

    private void pass(long ms) {
        group.pass(ms);
        group.shards.outboxes().forEach(id -> group.apply(group.deadLetters(id, 500)));
    }

    /** The messages live for 50 ms, which must begin when they are due. */
    @Test
    void eachDelayedMessageArrivesOnceWhenItIsDueThroughMovesAndRelocations() {
        // Two of this seed's messages are due in the same millisecond.
        Random random = new Random(Seeds.first(31991425320913L));
        group.raised();
        declare(ExchangeType.X_DELAYED_MESSAGE, AS_FANOUT);
        bound(10, "");
        group.change(new RoutingChange.PutPolicy(PolicySpec.of("others", "^(?!q)", "all", 0, Map.of("max-length", 1))));
        TreeMap<Long, List<Long>> due = new TreeMap<>();
        for (long id = 1; id <= 100 || !due.isEmpty(); id++) {
            int delayMs = 1 + random.nextInt(1 << random.nextInt(13));
            if (id <= 100) {
                assertThat(delay(new Routing("x", List.of(), true), id, delayMs, random.nextBoolean()))
                        .containsExactly("OK");
                due.computeIfAbsent(group.home().nowMs + delayMs, any -> new ArrayList<>())
                        .add(id);
            }
            switch (random.nextInt(12)) {
                case 0 -> group.shards.move(Harness.GROUP, () -> {});
                case 1 -> group.shards.relocate(group.home());
                case 2 -> group.apply(new HoldExpiryCommand(0, true));
                default -> pass(random.nextInt(200));
            }
            Map<Long, List<Long>> expected = due.headMap(group.home().nowMs, true);
            assertThat(take(10))
                    .isEqualTo(expected.values().stream().flatMap(List::stream).toList());
            expected.clear();
        }
        assertThat(group.shards.liveBytes()).isZero();
    }

    @Test
    void aDelayedMessageMeetsTheBindingsOfItsDueTimeAndOutlivesAnAutoDeleteExchange() {
        declare(ExchangeType.X_DELAYED_MESSAGE, AS_FANOUT);
        bound(10, "");
        delay(Routing.to("x"), 1, 1.0E7, false);
        delay(Routing.to("x"), 2, "soon", false);
        delay(Routing.to("x"), 3, -5, false);
        delay(Routing.to("x"), 4, 2.0E7, false);
        assertThat(take(10)).containsExactly(2L, 3L);
        unbind(10, "");
        assertThat(group.change(new RoutingChange.FindExchange("x"))).isEqualTo("NOT_FOUND");
        declare(ExchangeType.X_DELAYED_MESSAGE, AS_FANOUT);
        bound(11, "");
        pass(10_000_000);
        assertThat(take(11)).containsExactly(1L);
        unbind(11, "");
        pass(10_000_000);
        assertThat(group.shards.liveBytes()).isZero();
    }

    @Test
    void deletingADelayedExchangeOrItsGroupReleasesItsMessages() {
        for (Payload deletion : List.of(
                new ChangeRoutingCommand(new RoutingChange.DeleteExchange("x", false)), new DeleteGroupCommand(99))) {
            declare(ExchangeType.X_DELAYED_MESSAGE, AS_FANOUT);
            bound(10, "");
            delay(Routing.to("x"), 1, 60_000, false);
            assertThat(group.shards.liveBytes()).isPositive();
            group.apply(deletion);
            pass(1);
            assertThat(group.shards.liveBytes()).isZero();
        }
    }

    @Test
    void aHashSharesKeysByWeightAndALostBindingMovesOnlyItsOwn() {
        declare(ExchangeType.X_CONSISTENT_HASH, Map.of());
        bound(10, "1");
        bound(11, "1");
        bound(12, "4");
        List<Messages.Spec> messages = IntStream.range(0, 600)
                .mapToObj(i -> new Messages.Spec(i).withKey("k" + i))
                .toList();
        group.publish("x", messages);
        List<Long> light = take(11);
        List<Long> heavy = take(12);
        assertThat(light).hasSizeBetween(70, 130);
        assertThat(heavy).hasSizeBetween(360, 440);
        assertThat(take(10)).hasSize(600 - light.size() - heavy.size());
        unbind(10, "1");
        group.shards.move(Harness.GROUP, () -> {});
        group.publish("x", messages);
        assertThat(take(11)).containsAll(light);
        assertThat(take(12)).containsAll(heavy);
        assertThat(take(10)).isEmpty();
    }

    @Test
    void refusesWhatItCannotRoute() {
        assertThat(declare(ExchangeType.X_DELAYED_MESSAGE, Map.of())).isEqualTo("CONFLICT");
        assertThat(declare(ExchangeType.X_CONSISTENT_HASH, Map.of("hash-property", "type")))
                .isEqualTo("CONFLICT");
        declare(ExchangeType.X_DELAYED_MESSAGE, Map.of(ExchangeSpec.DELAYED_TYPE, "x-consistent-hash"));
        bound(10, "1");
        assertThat(group.change(new RoutingChange.Bind(BindingSpec.of("x", "q10", "0"))))
                .isEqualTo("CONFLICT");
        assertThat(delay(new Routing("x", List.of("blind"), false), 1, 5, false))
                .containsExactly("CONFLICT");
    }
}
