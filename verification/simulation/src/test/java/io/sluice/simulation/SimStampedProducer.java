package io.sluice.simulation;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Reject;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/**
 * Appends batches as an idempotent client of Kafka and its adapter do. Each connection has a new anonymous producer, so
 * only the stamps keep a repeated batch from doubling.
 */
final class SimStampedProducer implements SimClient.Use {
    private final SimClient client;
    private final World world;
    private final String queue;
    private final int id;
    private final ObjLongConsumer<String> confirmed;
    /** From the oldest batch without an answer on. */
    private final Deque<Batch> window = new ArrayDeque<>();
    /** By the first sequence of their frames. */
    private final TreeMap<Long, Batch> underWay = new TreeMap<>();

    private int nextNumber;
    private long nextSequence;
    private int handle;
    private int opening;
    private boolean refused;
    private int repeatCount;

    private static final class Batch {
        final int firstNumber;
        final List<String> bodies = new ArrayList<>();
        long offset;
        boolean answered;

        Batch(int firstNumber) {
            this.firstNumber = firstNumber;
        }
    }

    /** @param confirmed gets each body with its offset. A body is the id, a space and a rising number */
    SimStampedProducer(SimClient client, String queue, int id, ObjLongConsumer<String> confirmed) {
        this.client = client;
        this.world = client.cluster.world;
        this.queue = queue;
        this.id = id;
        this.confirmed = confirmed;
        client.add(this);
        turn();
    }

    boolean isDone() {
        return window.isEmpty();
    }

    /** How often a stream has recognized a batch for certain. */
    int repeatCount() {
        return repeatCount;
    }

    private void turn() {
        for (int left = world.random.nextInt(4); left > 0; left--) {
            if (window.size() < Stamp.REMEMBERED_BATCHES && !client.cluster.isStopped()) {
                window.add(nextBatch());
            }
        }
        refused &= !underWay.isEmpty();
        for (Batch batch : window) {
            if (handle != 0 && !refused && !batch.answered && !underWay.containsValue(batch)) {
                send(batch);
            }
        }
        world.after(world.drawNs(2_000, 800_000), this::turn);
    }

    private Batch nextBatch() {
        Batch batch = new Batch(nextNumber);
        for (int left = 1 + world.random.nextInt(3); left > 0; left--) {
            batch.bodies.add("%d %09d".formatted(id, nextNumber++));
        }
        return batch;
    }

    private void send(Batch batch) {
        ByteBuffer bytes = ByteBuffer.allocate(256);
        batch.bodies.forEach(body -> bytes.put(MessageWriter.toBuffer(Message.of(body))));
        Publish.Section section =
                new Publish.Section(queue, batch.bodies.size(), bytes.flip().remaining());
        Stamp stamp = new Stamp(id, 0, batch.firstNumber, batch == window.peek());
        client.send(new Publish(
                handle, Publish.ATOMIC, nextSequence, List.of(section), List.of(), bytes, List.of(), stamp));
        underWay.put(nextSequence, batch);
        nextSequence += batch.bodies.size();
    }

    @Override
    public void connected() {
        opening = client.nextRequest();
        client.send(new OpenProducer(opening, true, client.group.name, ""));
    }

    @Override
    public void received(Frame frame) {
        if (frame instanceof ProducerOpened opened && opened.requestId() == opening) {
            handle = opened.handle();
            nextSequence = opened.lastSequence() + 1;
        } else if (frame instanceof Confirm confirm && confirm.handle() == handle) {
            for (int i = 0; i < confirm.sequences().count(); i++) {
                take(confirm.sequences().first(i), confirm.sequences().last(i))
                        .forEach(batch -> stored(batch, confirm.firstOffset()));
            }
        } else if (frame instanceof Reject reject && reject.handle() == handle) {
            world.note("stamped producer " + id + ": " + reject);
            boolean oldest = take(reject.firstSequence(), reject.lastSequence()).stream()
                    .anyMatch(each -> each == window.peek());
            if (oldest && !refused && reject.code() == ErrorCode.CONFLICT) {
                world.violation("the oldest batch of a producer is out of order: " + reject);
            }
            refused = true;
        } else if (frame instanceof ProducerClosed closed && closed.handle() == handle
                || frame instanceof Failure failure && failure.requestId() == opening) {
            lost();
            client.later(this::connected);
        }
    }

    /** @param offset 0 if only a repeat can tell it */
    private void stored(Batch batch, long offset) {
        if (offset == 0) {
            return;
        }
        if (batch.offset == 0) {
            batch.offset = offset;
            for (int i = 0; i < batch.bodies.size(); i++) {
                confirmed.accept(batch.bodies.get(i), offset + i);
            }
        } else if (batch.offset == offset) {
            repeatCount++;
        } else {
            world.violation("a batch has the offsets " + batch.offset + " and " + offset);
        }
        // Some answers count as lost, so that most faults meet a repeat.
        batch.answered = world.random.nextInt(4) > 0;
        while (!window.isEmpty() && window.element().answered) {
            window.remove();
        }
    }

    private List<Batch> take(long first, long last) {
        Map<Long, Batch> range = underWay.subMap(first, true, last, true);
        List<Batch> taken = List.copyOf(range.values());
        range.clear();
        return taken;
    }

    @Override
    public void lost() {
        handle = 0;
        underWay.clear();
    }
}
