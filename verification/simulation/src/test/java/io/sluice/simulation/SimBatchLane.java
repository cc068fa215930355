package io.sluice.simulation;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Reject;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;

/** Appends a producer's transactional batches to one partition, one at a time. Some go twice, or arrive late. */
final class SimBatchLane implements SimClient.Use {
    private final SimClient client;
    private final World world;
    private final CommitJudge judge;
    private final String queue;
    private final int partition;
    private Writer writer = Writer.NONE;
    private List<String> bodies = List.of();
    private Promise<Void> stored;
    private int stampSequence;
    private long frameSequence;
    private int handle;
    private int opening;

    SimBatchLane(SimClient client, CommitJudge judge, String queue, int partition) {
        this.client = client;
        this.world = client.cluster.world;
        this.judge = judge;
        this.queue = queue;
        this.partition = partition;
        client.add(this);
    }

    /** Fails if the partition refuses the batch for good. */
    Future<Void> append(Writer by, List<String> batch) {
        stampSequence = by.equals(writer) ? stampSequence : 0;
        writer = by;
        bodies = batch;
        stored = Promise.promise();
        if (handle != 0 && world.chance(0.05)) {
            client.sendLate(this::send);
        } else {
            send();
        }
        return stored.future();
    }

    private void send() {
        if (handle == 0 || bodies.isEmpty()) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(256);
        bodies.forEach(body -> bytes.put(MessageWriter.toBuffer(Message.of(body))));
        Publish.Section section =
                new Publish.Section(queue, bodies.size(), bytes.flip().remaining());
        Stamp stamp = new Stamp(writer.producerId(), writer.epoch(), stampSequence, true, true);
        client.send(new Publish(
                handle, Publish.ATOMIC, frameSequence, List.of(section), List.of(), bytes, List.of(), stamp));
        frameSequence += bodies.size();
    }

    @Override
    public void connected() {
        opening = client.nextRequest();
        client.send(new OpenProducer(opening, true, Partitions.address(client.group.name, partition), ""));
    }

    @Override
    public void received(Frame frame) {
        if (frame instanceof ProducerOpened opened && opened.requestId() == opening) {
            handle = opened.handle();
            frameSequence = opened.lastSequence() + 1;
            send();
        } else if (frame instanceof Confirm confirm && confirm.handle() == handle) {
            confirmed(confirm.firstOffset());
        } else if (frame instanceof Reject reject && reject.handle() == handle) {
            if (reject.code() == ErrorCode.ALREADY_EXISTS || reject.code() == ErrorCode.CONFLICT) {
                bodies = List.of();
                stored.fail(reject.toString());
            } else {
                client.later(this::send);
            }
        } else if (frame instanceof ProducerClosed closed && closed.handle() == handle
                || frame instanceof Failure failure && failure.requestId() == opening) {
            client.drop();
        }
    }

    /** @param offset 0 if only a repeat can tell it */
    private void confirmed(long offset) {
        for (int i = 0; offset != 0 && i < bodies.size(); i++) {
            judge.liesAt(bodies.get(i), new CommitJudge.Spot(partition, offset + i));
        }
        if (offset == 0 || world.chance(0.15)) {
            client.later(this::send);
        } else {
            stampSequence += bodies.size();
            bodies = List.of();
            stored.complete();
        }
    }

    @Override
    public void lost() {
        handle = 0;
    }
}
