package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Subscribe;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IgnoredOptionsTest {
    private static final Message ALL_OPTIONS =
            Message.of("a").withKey("k").withTtlMs(60_000).withDelayMs(5).withPriority(7);

    private final AdapterRig rig = new AdapterRig();

    private void publish(String queue, Map<String, ?> options, Message message) {
        rig.admin.makeQueue(queue, options);
        rig.publish(queue, MessageWriter.toBuffer(message));
    }

    @Test
    void optionsThatTheQueueTypeIgnoresAreReported() {
        publish("g/stream", Map.of("form", "stream", "maxMessages", 10L), ALL_OPTIONS);
        publish("g/state", Map.of("form", "state"), Message.of("a").withKey("k").withTtlMs(1));
        publish("g/work", Map.of(), ALL_OPTIONS);

        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "delayMs in a stream or state queue on g/stream",
                        "priority in a queue without priorities on g/stream",
                        "priority in a queue without priorities on g/work",
                        "ttlMs in a stream or state queue on g/state",
                        "ttlMs in a stream or state queue on g/stream");
    }

    @Test
    void effectiveOptionsAndDefaultsAreNotReported() {
        publish("g/urgent", Map.of("priority", true), ALL_OPTIONS);
        publish("g/spring", Map.of(), Message.of("a").withPriority(0));
        publish("g/jms", Map.of(), Message.of("a").withPriority(4));
        publish(
                "g/stream",
                Map.of("form", "stream", "maxMessages", 10L),
                Message.of("a").withDelayMs(0));

        assertThat(rig.ignoredSettings()).isEmpty();
    }

    @Test
    void mandatoryIsReportedForAScheduledMessageOfATopic() {
        rig.admin.makeQueue(PartitionClient.QUEUE, Map.of("form", "topic"));
        PartitionClient client = new PartitionClient(rig, new byte[0]);
        int producer = client.producerIn(0);

        client.send(scheduled(producer, 0, 1));
        assertThat(rig.ignoredSettings()).isEmpty();
        client.send(scheduled(producer, Publish.MANDATORY, 2));
        assertThat(rig.ignoredSettings()).containsExactly("mandatory on a scheduled or prepared message on g/q");
    }

    @Test
    void anAckTimeoutIsReportedForALongerLease() {
        publish(PartitionClient.QUEUE, Map.of("ackTimeoutMs", 5_000L), Message.of("a"));
        PartitionClient client = new PartitionClient(rig, new byte[0]);

        client.send(new Receive(1, 1, 0, 0, /* leaseMs= */ 5_000, PartitionClient.QUEUE));
        assertThat(rig.ignoredSettings()).isEmpty();
        rig.publish(PartitionClient.QUEUE, MessageWriter.toBuffer(Message.of("b")));
        client.send(new Receive(2, 1, 0, 0, /* leaseMs= */ 5_001, PartitionClient.QUEUE));
        assertThat(rig.ignoredSettings()).containsExactly("ackTimeoutMs with a longer lease on g/q");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dots | a.>     | wildcard of NATS or MQTT on g/q",
                "dots | a/+/b   | wildcard of NATS or MQTT on g/q",
                "dots | a.b,c.d | list with commas on g/q",
                "dots | c++.*.# | ''",
                "mqtt | a/+/b   | ''"
            })
    void otherBrokersSyntaxInAFilterIsReported(String syntax, String filter, String expected) {
        rig.admin.makeQueue(PartitionClient.QUEUE, Map.of("form", "topic", "keySyntax", syntax));
        PartitionClient client = new PartitionClient(rig, new byte[0]);

        client.send(new Subscribe(1, 1, 0, PartitionClient.QUEUE, SubscriptionSpec.NONE.withFilter(filter)));
        assertThat(String.join(";", rig.ignoredSettings())).isEqualTo(expected);
    }

    @Test
    void theFilterOfAPullReceiveIsReportedAlthoughItMatchesNothing() {
        rig.admin.makeQueue(PartitionClient.QUEUE, Map.of("form", "topic"));
        PartitionClient client = new PartitionClient(rig, new byte[0]);

        client.send(new Receive(1, 1, 0, 0, 0, PartitionClient.QUEUE, new SubscriptionSpec("s", "a.>", true)));
        assertThat(rig.ignoredSettings()).containsExactly("wildcard of NATS or MQTT on g/q");
    }

    private static Publish scheduled(int producer, int flags, long sequence) {
        ByteBuffer message =
                Deferral.afterDelay("m" + sequence, 60_000).attachTo(MessageWriter.toBuffer(Message.of("a")));
        List<Publish.Section> sections = List.of(new Publish.Section("q", 1, message.remaining()));
        return new Publish(producer, flags, sequence, sections, message);
    }
}
