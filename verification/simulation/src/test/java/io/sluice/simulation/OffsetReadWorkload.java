package io.sluice.simulation;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.StreamReader.Status;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Frame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A reader on each node polls two streams in two shards. The readers share their offsets, so one may ask a
 * deposed leader for what lies beyond its end. None may be told that it is out of range, or an end that is too low.
 * Each stream has a named producer, and two with stamps, whose messages must lie at their confirmed offsets.
 */
final class OffsetReadWorkload implements Workload {
    private static final String QUEUE = "log";

    private final Cluster cluster;
    private final List<Written> streams;
    private final List<SimStampedProducer> stamped = new ArrayList<>();
    private int endCount;

    private record Written(SimGroup group, List<String> confirmed, List<String> read, Map<String, Long> offsets) {
        Written(SimGroup group) {
            this(
                    group.queue(QUEUE, Map.of("form", "stream", "overflow", "drop-oldest")),
                    new ArrayList<>(),
                    new ArrayList<>(),
                    new TreeMap<>());
        }

        void confirmedAt(String body, long offset) {
            confirmed.add(body);
            offsets.put(body, offset);
        }

        /** The first character of a body names its producer. */
        boolean isReadAsConfirmed() {
            return read.stream()
                            .sorted(Comparator.comparing(body -> body.charAt(0)))
                            .toList()
                            .equals(confirmed.stream().sorted().toList())
                    && offsets.entrySet().stream()
                            .allMatch(each -> each.getValue() <= read.size()
                                    && read.get(each.getValue().intValue() - 1).equals(each.getKey()));
        }

        QueueAddress address() {
            return new QueueAddress(group.name, QUEUE);
        }

        StreamReader.From next() {
            return new StreamReader.From(address(), group.queueId(QUEUE), read.size() + 1L, 200);
        }
    }

    OffsetReadWorkload(Cluster cluster) {
        this.cluster = cluster;
        streams = List.of(
                new Written(cluster.control.group("acme", "left", 0)),
                new Written(cluster.control.group("acme", "right", 1)));
    }

    @Override
    public void begin() {
        for (Written stream : streams) {
            SimProducer producer = new SimProducer(cluster.client(stream.group), stream.group.name);
            producer.repeat(250, () -> {
                String body = "%020d".formatted(cluster.world.nowNs());
                producer.publishIfRoom(
                        SimProducer.to(QUEUE, Message.of(body)), () -> stream.confirmed.add(body), () -> {});
            });
            for (int id = 1; id <= 2; id++) {
                stamped.add(new SimStampedProducer(cluster.client(stream.group), QUEUE, id, stream::confirmedAt));
            }
        }
        for (SimNode node : cluster.nodes()) {
            SimClient client = cluster.client(streams.get(0).group).at(node);
            client.add(new Poller(client));
        }
    }

    private final class Poller implements SimClient.Use {
        private final SimClient client;

        Poller(SimClient client) {
            this.client = client;
        }

        @Override
        public void connected() {
            poll();
            findEnd();
        }

        private void poll() {
            List<StreamReader.From> wanted = streams.stream().map(Written::next).toList();
            client.read(reader -> reader.poll(wanted, 1, 300, 500, Bodies::new), polled -> {
                if (polled.filled() instanceof Bodies bodies) {
                    bodies.taken.forEach(OffsetReadWorkload.this::wasRead);
                }
                polled.places().forEach(this::isServed);
                poll();
            });
        }

        private void findEnd() {
            if (cluster.isResting()) {
                return;
            }
            Written stream = cluster.world.pick(streams);
            int confirmedCount = stream.confirmed.size();
            client.read(
                    reader -> reader.searchOffsets(
                            List.of(new StreamReader.Search(stream.address(), StreamReader.NO_TIME))),
                    found -> {
                        if (isServed(found.get(0))) {
                            endCount++;
                            check(found.get(0).endOffset() > confirmedCount, "an end lies before confirmed messages");
                        }
                        client.later(this::findEnd);
                    });
        }

        private boolean isServed(OffsetInfo place) {
            check(place.status() == Status.OK || place.status() == Status.UNAVAILABLE, "a reader is told " + place);
            return place.status() == Status.OK;
        }

        @Override
        public void received(Frame frame) {}

        @Override
        public void lost() {}
    }

    record Taken(QueueAddress stream, long offset, String body) {}

    static final class Bodies implements StreamReader.Sink {
        final List<Taken> taken = new ArrayList<>();

        @Override
        public int take(StreamReader.From from, long offset, long publishedMs, ByteBuffer messages) {
            int count = 0;
            for (int at = 0; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
                String body = new String(MessageReader.body(messages, at), StandardCharsets.UTF_8);
                taken.add(new Taken(from.stream(), offset + count++, body));
            }
            return count;
        }

        @Override
        public void expect(int bytes) {}

        @Override
        public void end() {}

        @Override
        public void drop() {
            taken.clear();
        }
    }

    private void wasRead(Taken message) {
        List<String> read = streams.get(streams.get(0).address().equals(message.stream) ? 0 : 1).read;
        int index = (int) message.offset - 1;
        if (index == read.size()) {
            read.add(message.body);
        }
        check(
                index < read.size() && read.get(index).equals(message.body),
                "a message is skipped or changed at " + message.offset);
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            cluster.world.violation(violation);
        }
    }

    @Override
    public Stream<String> missing() {
        if (!stamped.stream().allMatch(SimStampedProducer::isDone)) {
            return Stream.of("batches with stamps have no offset");
        }
        return streams.stream()
                .filter(each -> !each.isReadAsConfirmed())
                .map(each -> each.read.size() + " messages were read, which are not the " + each.confirmed.size()
                        + " confirmed, in their order and at their offsets");
    }

    @Override
    public Map<String, Integer> counts() {
        return Map.of(
                "messages read by offset",
                streams.get(0).read.size(),
                "ends of streams",
                endCount,
                "repeated batches",
                stamped.stream().mapToInt(SimStampedProducer::repeatCount).sum());
    }
}
