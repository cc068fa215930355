package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.ExchangeRates;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.command.SettleCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a group tells of its exchanges' traffic, and of the bindings to one queue. */
class ExchangeRatesTest {
    private final RoutedGroup group = new RoutedGroup().raised();

    private void declare(String name, ExchangeType type, String alternate, Map<String, String> arguments) {
        group.change(new RoutingChange.DeclareExchange(
                new ExchangeSpec(name, type, true, false, false, alternate, arguments)));
    }

    private static List<Messages.Spec> keyed(String... keys) {
        return Stream.of(keys).map(key -> new Messages.Spec(1).withKey(key)).toList();
    }

    /** Each as name, in, routed and unroutable. */
    private List<String> counts(String... exchanges) {
        ExchangeRates.Query query = new ExchangeRates.Query(Harness.GROUP, List.of(exchanges));
        return group.home().machine.groups().rates(query, group.home().nowMs).rows().stream()
                .map(row -> row.exchange() + " " + row.in() + " " + row.routed() + " " + row.unroutable())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachExchangeOnTheWayCountsAMessageOnce(boolean transaction) {
        declare("x", ExchangeType.DIRECT, "rest", Map.of());
        declare("rest", ExchangeType.DIRECT, "", Map.of());
        group.queue(10, Map.of());
        group.bind("x", 10, "a");
        group.bind("rest", 10, "b");

        group.publish(group.next(Routing.to("x"), keyed("a", "a", "b", "c", "a"), transaction));

        assertThat(counts("x", "rest", "amq.topic")).containsExactly("x 5 3 2", "rest 2 1 1");
        group.pass(10_000);
        assertThat(counts("x", "rest")).isEmpty();
    }

    @Test
    void messagesThatAreTriedOneByOneAndDeadLettersCountOnce() {
        group.queue(
                10, Map.of("x-max-length", 2, "x-overflow", "reject-publish", "x-dead-letter-exchange", "amq.direct"));
        group.bind("amq.fanout", 10, "");

        assertThat(group.publish("amq.fanout", keyed("a", "a", "a", "a"))).contains("OK", "QUEUE_FULL");
        group.drain(10, SettleCommand.Outcome.DISCARD);
        group.forward();

        assertThat(counts("amq.fanout", "amq.direct")).containsExactly("amq.fanout 4 4 0", "amq.direct 2 0 2");
    }

    @Test
    void aDelayedMessageComesInAtOnceAndIsRoutedWhenItIsDue() {
        declare("x", ExchangeType.X_DELAYED_MESSAGE, "", Map.of(ExchangeSpec.DELAYED_TYPE, "fanout"));
        group.queue(10, Map.of());
        group.bind("x", 10, "");
        ByteBuffer bytes = MessageWriter.toBuffer(Message.of("later").withHeaders(Map.of(DelayHeader.NAME, "100")));

        group.publish(group.next(Routing.to("x"), bytes, 1, MessageFormat.flags(bytes, 0), false));
        assertThat(counts("x")).containsExactly("x 1 0 0");
        group.pass(200);
        group.forward();
        assertThat(counts("x")).containsExactly("x 1 1 0");

        group.change(new RoutingChange.DeleteExchange("x", false));
        assertThat(counts("x")).isEmpty();
    }

    @Test
    void listsTheBindingsToOneQueueInPages() {
        group.queue(10, Map.of());
        group.queue(11, Map.of());
        Stream.of("a", "b", "c").forEach(key -> {
            group.bind("amq.topic", 10, key);
            group.bind("amq.topic", 11, "other " + key);
        });

        List<RoutingPage.Item> first = bindings(0);
        assertThat(Stream.concat(first.stream(), bindings(first.get(1).id()).stream()))
                .extracting(
                        item -> ((RoutingChange.Bind) item.decoded()).binding().key())
                .containsExactly("a", "b", "c");
    }

    private List<RoutingPage.Item> bindings(long afterId) {
        return group.home()
                .machine
                .groups()
                .bindings(new RoutingPage.OfQueue(Harness.GROUP, 10, afterId, 2))
                .items();
    }
}
