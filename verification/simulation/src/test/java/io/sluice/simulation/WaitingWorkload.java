package io.sluice.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Publish;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Results of transactions wait in outboxes while no consumer runs: for a full work queue, for a full topic, and for the
 * heap that their delays would take. Direct publishers compete for the same room. Nothing is logged while they wait,
 * and each confirmed message arrives once when consumers come.
 */
final class WaitingWorkload implements Workload {
    private static final int DELAYED_PER_COMMIT = 50;

    /** Longer than the faults last, so that the delayed messages pile up. */
    private static final long DELAY_MS = 300_000;

    private final Cluster cluster;
    private final SimGroup source;
    private final SimGroup full;
    private final SimGroup timers;
    private final Map<String, Destination> queues = new LinkedHashMap<>();
    private int number;
    private int refusedCount;

    WaitingWorkload(Cluster cluster) {
        this.cluster = cluster;
        source = cluster.control.group("acme", "source", 0).queue("unused", Map.of());
        full = cluster.control
                .group("acme", "full", 1)
                .queue("work", Map.of("maxMessages", 5L))
                .queue("topic", Map.of("form", "topic", "maxMessages", 5L, "subscriptions", Map.of("s", "#")));
        timers = cluster.control.group("acme", "timers", 1).queue("delayed", Map.of());
        Stream.of("work", "topic", "delayed")
                .forEach(queue -> queues.put(queue, new Destination(cluster.world, "the queue '" + queue + "'")));
    }

    @Override
    public void begin() {
        SimProducer committer = new SimProducer(cluster.client(source), "committer");
        SimProducer publisher = new SimProducer(cluster.client(full), "publisher");
        committer.repeat(400, () -> {
            String queue = cluster.world.pick(List.of("work", "topic", "delayed", "delayed"));
            boolean delays = queue.equals("delayed");
            List<Message> results = Stream.generate(() -> Message.of("result " + ++number))
                    .map(result -> delays ? result.withDelayMs(DELAY_MS + number) : result)
                    .limit(delays ? DELAYED_PER_COMMIT : 1)
                    .toList();
            send(committer, queue, results, transaction((delays ? timers : full).name + "/" + queue, results));
        });
        publisher.repeat(400, () -> {
            String queue = cluster.world.pick(List.of("work", "topic"));
            Message message = Message.of("direct " + ++number);
            send(publisher, queue, List.of(message), SimProducer.to(queue, message));
        });
    }

    private static SimProducer.Framing transaction(String address, List<Message> results) {
        List<ByteBuffer> encoded = results.stream().map(MessageWriter::toBuffer).toList();
        ByteBuffer all = ByteBuffer.allocate(
                encoded.stream().mapToInt(ByteBuffer::remaining).sum());
        encoded.forEach(all::put);
        List<Publish.Section> section = List.of(new Publish.Section(address, results.size(), all.capacity()));
        return (handle, sequence) -> new Publish(
                handle,
                Publish.TRANSACTION,
                sequence,
                section,
                List.of(),
                all.duplicate().flip(),
                List.of());
    }

    private void send(SimProducer producer, String queue, List<Message> messages, SimProducer.Framing framing) {
        Destination destination = queues.get(queue);
        List<String> bodies = messages.stream()
                .map(message -> new String(message.body(), UTF_8))
                .toList();
        bodies.forEach(destination::allow);
        producer.publish(framing, () -> bodies.forEach(destination::expect), code -> {
            bodies.forEach(destination::forbid);
            refusedCount++;
        });
    }

    @Override
    public void finish() {
        cluster.idle.awaitSilence();
        new SimSubscriber(cluster.client(full), "work", SubscriptionSpec.NONE, queues.get("work")::consume);
        new SimSubscriber(
                cluster.client(full), "topic", new SubscriptionSpec("s", "#", true), queues.get("topic")::consume);
        new SimSubscriber(cluster.client(timers), "delayed", SubscriptionSpec.NONE, queues.get("delayed")::consume);
    }

    @Override
    public Stream<String> missing() {
        return queues.values().stream().flatMap(Destination::missing);
    }

    @Override
    public Map<String, Integer> counts() {
        return Map.of(
                "refusals",
                refusedCount,
                "messages that waited for a work queue",
                queues.get("work").count() - 5,
                "messages that waited for a topic",
                queues.get("topic").count() - 5);
    }
}
