package io.sluice.benchmark.isolation.attack;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Reject;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Publishes over several connections, each as fast as its credit lets it. */
final class Flood implements Attack {
    private final Target target;
    private final Load load;
    private final List<Stream> streams = new ArrayList<>();
    private long confirmed;

    Flood(Target target, Load load, int connections) throws IOException {
        this.target = target;
        this.load = load;
        try {
            for (int i = 0; i < connections; i++) {
                streams.add(new Stream());
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Publishes so many messages, or for so long: what the queue of an attack is to hold when it begins. */
    static void fill(Target target, Load load, long count, int seconds) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + seconds * 1_000_000_000L;
        try (Flood flood = new Flood(target, load, 4)) {
            while (flood.confirmed < count && System.nanoTime() < endNs) {
                if (!flood.strike()) {
                    Thread.sleep(1);
                }
            }
            if (flood.confirmed == 0) {
                throw new IOException("nothing was stored of what the attack needs");
            }
        }
    }

    @Override
    public boolean strike() throws IOException {
        boolean busy = false;
        for (Stream stream : streams) {
            busy |= stream.go();
        }
        return busy;
    }

    @Override
    public void close() {
        streams.forEach(stream -> stream.link.close());
    }

    /** One connection with one producer. */
    private final class Stream {
        private final RawLink link;
        private final int handle;
        private long creditLimit;
        private long sentCost;
        private long sequence = 1;
        private long open;
        private boolean ended;

        Stream() throws IOException {
            link = target.login();
            try {
                link.send(new OpenProducer(1, false, Order.GROUP, ""));
                ProducerOpened opened = link.await(ProducerOpened.class);
                handle = opened.handle();
                creditLimit = opened.creditLimit();
            } catch (IOException e) {
                link.close();
                throw e;
            }
        }

        /** Takes what came, and sends one frame if it may. */
        boolean go() throws IOException {
            boolean came = link.receive(this::on);
            if (ended) {
                throw new EOFException("the node closed the producer");
            }
            boolean alone = open == 0;
            // Only an atomic publish may be larger than the credit, which shrinks beside a victim.
            long cost = PublishCredit.cost(load.bytes(), load.count());
            boolean mayPublish = sentCost + cost <= creditLimit || alone && sentCost < creditLimit;
            if (!link.flush() || !mayPublish) {
                return came;
            }
            List<Publish.Section> sections = List.of(new Publish.Section(target.queue(), load.count(), load.bytes()));
            ByteBuf head = Unpooled.buffer(64);
            FrameEncoder.encodeHead(new Publish(handle, Publish.ATOMIC, sequence, sections, load.messages()), head);
            link.send(head.nioBuffer());
            link.send(load.next());
            sequence += load.count();
            open += load.count();
            sentCost += cost;
            return true;
        }

        private void on(Frame frame) {
            if (frame instanceof PublishCredit credit) {
                creditLimit = credit.creditLimit();
            } else if (frame instanceof Confirm confirm) {
                Ranges ranges = confirm.sequences();
                for (int i = 0; i < ranges.count(); i++) {
                    settled("messages confirmed", ranges.last(i) - ranges.first(i) + 1);
                    confirmed += ranges.last(i) - ranges.first(i) + 1;
                }
            } else if (frame instanceof Reject reject) {
                settled("messages refused", reject.lastSequence() - reject.firstSequence() + 1);
            } else if (frame instanceof ProducerClosed) {
                ended = true;
            }
        }

        private void settled(String how, long count) {
            target.tally().add(how, count);
            open -= count;
        }
    }
}
