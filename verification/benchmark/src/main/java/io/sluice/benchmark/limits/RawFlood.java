package io.sluice.benchmark.limits;

import io.sluice.benchmark.isolation.attack.RawLink;
import io.sluice.benchmark.load.RateLimitedTenant;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A connection that uses all credit at once, and looks for more with new connections or producers. Confined to one
 * thread.
 */
final class RawFlood implements AutoCloseable {
    /** What it does to get more than its credit. */
    enum Trick {
        NONE,
        NEW_CONNECTION_EVERY_SECOND,
        NEW_PRODUCER_FOR_EVERY_MESSAGE
    }

    private static final int MOST_AT_ONCE = 500;
    private static final long SECOND_NS = 1_000_000_000;

    private final RateLimitedTenant target;
    private final Trick trick;
    private final ByteBuffer scratch = ByteBuffer.allocate(256 << 10);
    private final byte[] message;
    private int number;
    private RawLink link;
    private long connectedNs;
    private int handle;
    private long creditLimit;
    private long used;
    private long sequence;
    private long open;

    RawFlood(RateLimitedTenant target, int number, int bodyBytes, Trick trick) throws IOException {
        this.target = target;
        this.number = number;
        this.trick = trick;
        ByteBuffer wire = MessageWriter.toBuffer(Message.of(new byte[bodyBytes]));
        this.message = new byte[wire.remaining()];
        wire.get(message);
        this.link = connect();
    }

    private RawLink connect() throws IOException {
        String tcp = target.node(number++).tcp();
        int colon = tcp.lastIndexOf(':');
        InetSocketAddress to =
                new InetSocketAddress(tcp.substring(0, colon), Integer.parseInt(tcp.substring(colon + 1)));
        RawLink fresh =
                RawLink.open(to, new InetSocketAddress("127.0.0.1", 0), scratch).login(target.tenant(), target.key());
        connectedNs = System.nanoTime();
        openProducer(fresh);
        return fresh;
    }

    private void openProducer(RawLink on) throws IOException {
        handle = 0;
        on.send(new OpenProducer(1, false, "bench", ""));
    }

    /** Takes what came and sends what it may; answers whether there was anything to do. */
    boolean step() throws IOException {
        if (trick == Trick.NEW_CONNECTION_EVERY_SECOND && System.nanoTime() - connectedNs > SECOND_NS) {
            link.close();
            link = connect();
        }
        boolean came = link.receive(this::on);
        link.keepAlive();
        long cost = PublishCredit.cost(message.length, 1);
        long fitting = Math.min(MOST_AT_ONCE, (creditLimit - used) / cost);
        if (handle == 0 || (fitting <= 0 && (open > 0 || used >= creditLimit))) {
            return came;
        }
        boolean once = trick == Trick.NEW_PRODUCER_FOR_EVERY_MESSAGE;
        publish(once ? 1 : (int) Math.max(1, fitting));
        if (once) {
            link.send(new CloseProducer(handle, true));
            openProducer(link);
        }
        return true;
    }

    private void publish(int count) throws IOException {
        ByteBuffer messages = ByteBuffer.allocate(count * message.length);
        for (int i = 0; i < count; i++) {
            messages.put(message);
        }
        Publish.Section section = new Publish.Section("q", count, messages.position());
        link.send(new Publish(handle, 0, sequence + 1, List.of(section), messages.flip()));
        sequence += count;
        open += count;
        used += PublishCredit.cost((long) count * message.length, count);
    }

    private void on(Frame frame) {
        if (frame instanceof ProducerOpened opened) {
            handle = opened.handle();
            creditLimit = opened.creditLimit();
            used = 0;
            sequence = 0;
            open = 0;
        } else if (frame instanceof PublishCredit credit && credit.handle() == handle) {
            creditLimit = credit.creditLimit();
        } else if (frame instanceof Confirm confirm) {
            for (int i = 0; i < confirm.sequences().count(); i++) {
                settled(confirm.sequences().last(i) - confirm.sequences().first(i) + 1, true);
            }
        } else if (frame instanceof Reject reject) {
            settled(reject.lastSequence() - reject.firstSequence() + 1, false);
        }
    }

    private void settled(long count, boolean stored) {
        (stored ? target.confirmed() : target.refused()).add(count);
        open -= count;
    }

    @Override
    public void close() {
        link.close();
    }
}
