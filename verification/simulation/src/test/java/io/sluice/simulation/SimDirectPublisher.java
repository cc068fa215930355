package io.sluice.simulation;

import io.sluice.protocol.Message;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.GroupPartitions;
import io.sluice.protocol.frame.OpenProducer;
import java.util.HashMap;
import java.util.Map;

/** Has a producer for each partition that the server has told it of, as the Java client does. */
final class SimDirectPublisher implements SimClient.Use {
    private final SimClient client;
    private final Map<Integer, SimProducer> producers = new HashMap<>();
    private Partitioner partitioner = new Partitioner(1, "", "", "");

    SimDirectPublisher(SimClient client) {
        this.client = client;
        client.add(this);
    }

    SimProducer producerFor(Message message) {
        return producers.computeIfAbsent(partitioner.partition(message), partition -> {
            String group = Partitions.address(client.group.name, partition);
            SimProducer producer = new SimProducer(client, group, "direct-" + partition);
            if (client.ready()) {
                producer.connected();
            }
            return producer;
        });
    }

    /** Only a client that opens a producer of the plain name is told. */
    @Override
    public void connected() {
        client.send(new OpenProducer(client.nextRequest(), false, client.group.name, "direct"));
    }

    @Override
    public void received(Frame frame) {
        if (frame instanceof GroupPartitions told) {
            told.queues().forEach(queue -> partitioner = queue.partitioner());
        }
    }

    @Override
    public void lost() {}
}
