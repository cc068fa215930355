package io.sluice.simulation;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.StreamReader.Status;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Frame;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Polls all partitions of a stream by offset, at one of Kafka's isolation levels. */
final class SimIsolatedReader implements SimClient.Use {
    final String name;
    final Set<String> read = new HashSet<>();

    private final SimClient client;
    private final SimPartitions partitions;
    private final CommitJudge judge;
    private final boolean uncommitted;
    private final List<QueueAddress> addresses;
    private final long[] nextOffsets;
    private final long[] endOffsets;

    SimIsolatedReader(String name, SimClient client, SimPartitions partitions, CommitJudge judge, boolean uncommitted) {
        this.name = name;
        this.client = client;
        this.partitions = partitions;
        this.judge = judge;
        this.uncommitted = uncommitted;
        addresses = IntStream.range(0, partitions.count())
                .mapToObj(
                        index -> new QueueAddress(Partitions.address(partitions.home().name, index), partitions.queue))
                .toList();
        nextOffsets = new long[partitions.count()];
        endOffsets = new long[partitions.count()];
        Arrays.fill(nextOffsets, 1);
        client.add(this);
    }

    Stream<String> missing(Set<String> offsets) {
        return Arrays.equals(nextOffsets, endOffsets)
                ? judge.incomplete(name, read, offsets)
                : Stream.of("stalled reader: " + name + " is at " + Arrays.toString(nextOffsets) + " of "
                        + Arrays.toString(endOffsets));
    }

    @Override
    public void connected() {
        poll();
    }

    private void poll() {
        List<StreamReader.From> wanted = IntStream.range(0, addresses.size())
                .mapToObj(index -> new StreamReader.From(
                        addresses.get(index),
                        partitions.group(index).queueId(partitions.queue),
                        nextOffsets[index],
                        200,
                        uncommitted))
                .toList();
        client.read(reader -> reader.poll(wanted, 1, 400, 500, OffsetReadWorkload.Bodies::new), polled -> {
            if (polled.filled() instanceof OffsetReadWorkload.Bodies bodies) {
                bodies.taken.forEach(this::take);
            }
            for (int index = 0; index < addresses.size(); index++) {
                follow(index, polled.places().get(index));
            }
            client.after(client.cluster.world.drawNs(1, 250_000), this::poll);
        });
    }

    private void take(OffsetReadWorkload.Taken message) {
        int partition = addresses.indexOf(message.stream());
        nextOffsets[partition] = message.offset() + 1;
        judge.check(read.add(message.body()), "duplicate: " + name + " got " + message.body() + " again");
        judge.liesAt(message.body(), new CommitJudge.Spot(partition, message.offset()));
        if (!uncommitted) {
            judge.readAsCommitted(name, message.body());
        } else if (judge.isHidden(message.body())) {
            judge.count("uncommitted reads");
        }
    }

    /** Steps over the gap that an abort has left. */
    private void follow(int partition, OffsetInfo place) {
        if (place.status() == Status.OK) {
            nextOffsets[partition] = Math.max(nextOffsets[partition], place.offset());
            endOffsets[partition] = place.endOffset();
        } else {
            judge.check(place.status() == Status.UNAVAILABLE, name + " is told " + place);
        }
    }

    @Override
    public void received(Frame frame) {}

    @Override
    public void lost() {}
}
