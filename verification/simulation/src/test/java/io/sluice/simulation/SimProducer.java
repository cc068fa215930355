package io.sluice.simulation;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Reject;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Numbers publishes, keeps what has no outcome, and sends it again under the same numbers on the next connection.
 */
final class SimProducer implements SimClient.Use {
    private static final int WINDOW = 12;
    /** These leave the sequence free. */
    private static final Set<ErrorCode> SEND_AGAIN =
            EnumSet.of(ErrorCode.UNAVAILABLE, ErrorCode.OUT_OF_SEQUENCE, ErrorCode.UNKNOWN_PRODUCER);

    private final Cluster cluster;
    private final String group;
    private final String name;
    private final SimClient client;
    private final TreeMap<Long, Open> open = new TreeMap<>();
    private long lastSequence;
    private int handle;
    private int opening;

    /** Makes the frame anew for each attempt. */
    interface Framing {
        Publish frame(int handle, long sequence);
    }

    private record Open(Framing framing, Runnable confirmed, Consumer<ErrorCode> rejected) {}

    SimProducer(SimClient client, String name) {
        this(client, client.group.name, name);
    }

    SimProducer(SimClient client, String group, String name) {
        this.group = group;
        this.cluster = client.cluster;
        this.name = name;
        this.client = client;
        client.add(this);
        cluster.producers.add(this);
    }

    static Framing to(String queue, Message message) {
        return to(new Publish.Section(queue, 0, 0), message);
    }

    static Framing to(Publish.Section target, Message message) {
        ByteBuffer bytes = MessageWriter.toBuffer(message);
        return (handle, sequence) ->
                new Publish(handle, 0, sequence, List.of(target.resized(1, bytes.remaining())), bytes.duplicate());
    }

    int openCount() {
        return open.size();
    }

    /** Runs the step after random pauses while the window has room, until the cluster settles. */
    void repeat(int maxPauseMs, Runnable step) {
        cluster.world.after(cluster.pauseFactor * cluster.world.drawNs(2_000, maxPauseMs * 1_000), () -> {
            if (!cluster.isStopped()) {
                if (open.size() < WINDOW) {
                    step.run();
                }
                repeat(maxPauseMs, step);
            }
        });
    }

    /** Any rejection is a violation, except that of a shard whose disk is short. */
    void publishIfRoom(Framing framing, Runnable confirmed, Runnable refused) {
        long sinceNs = cluster.world.nowNs();
        publish(framing, confirmed, code -> {
            if (isForDisk(code, sinceNs)) {
                refused.run();
            } else {
                cluster.world.violation("a publish of " + name + " is rejected: " + code);
            }
        });
    }

    /** Whether a short disk explains the rejection of a publish that was first sent then. */
    boolean isForDisk(ErrorCode code, long sinceNs) {
        return code == ErrorCode.THROTTLED && sinceNs <= cluster.diskShortUntilNs;
    }

    /** @param rejected gets {@code UNKNOWN_PRODUCER} if the group has forgotten the producer, and so the outcome */
    void publish(Framing framing, Runnable confirmed, Consumer<ErrorCode> rejected) {
        open.put(++lastSequence, new Open(framing, confirmed, rejected));
        if (handle != 0) {
            send(lastSequence);
        }
    }

    private void send(long sequence) {
        client.send(open.get(sequence).framing.frame(handle, sequence));
    }

    @Override
    public void connected() {
        opening = client.nextRequest();
        client.send(new OpenProducer(opening, false, group, name));
    }

    @Override
    public void received(Frame frame) {
        if (frame instanceof ProducerOpened opened && opened.requestId() == opening) {
            opened(opened);
        } else if (frame instanceof Confirm confirm && confirm.handle() == handle) {
            cluster.pauses.progress("producer " + name);
            for (int i = 0; i < confirm.sequences().count(); i++) {
                take(confirm.sequences().first(i), confirm.sequences().last(i)).forEach(each -> each.confirmed.run());
            }
        } else if (frame instanceof Reject reject && reject.handle() == handle) {
            cluster.world.note(name + ": " + reject);
            if (SEND_AGAIN.contains(reject.code())) {
                client.send(new CloseProducer(handle, false));
                reopen();
            } else {
                take(reject.firstSequence(), reject.lastSequence())
                        .forEach(each -> each.rejected.accept(reject.code()));
            }
        } else if (frame instanceof ProducerClosed closed && closed.handle() == handle
                || frame instanceof Failure failure && failure.requestId() == opening) {

            reopen();
        }
    }

    private void opened(ProducerOpened opened) {
        handle = opened.handle();
        if (opened.lastSequence() < (open.isEmpty() ? lastSequence : open.firstKey() - 1)) {
            List<Open> unknown = take(0, lastSequence);
            lastSequence = opened.lastSequence();
            if (!client.group.usesMemory()) {
                cluster.world.violation("the shard has forgotten sequences of " + name);
            }
            unknown.forEach(each -> each.rejected.accept(ErrorCode.UNKNOWN_PRODUCER));
        }
        open.keySet().forEach(this::send);
    }

    private void reopen() {
        handle = 0;
        client.later(this::connected);
    }

    private List<Open> take(long first, long last) {
        Map<Long, Open> range = open.subMap(first, true, last, true);
        List<Open> taken = List.copyOf(range.values());
        range.clear();
        return taken;
    }

    @Override
    public void lost() {
        handle = 0;
    }
}
