package io.sluice.benchmark.isolation.attack;

import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Subscribe;
import java.io.IOException;

/** Keeps many consumers that take all they are given and ack nothing. */
final class NeverAcking implements Attack {
    private static final int KEPT = 50;
    private static final int CONSUMERS = 20;
    private static final int PREFETCH = 10_000;

    private final Target target;
    private final Herd kept = new Herd(KEPT);

    NeverAcking(Target target) {
        this.target = target;
    }

    static void prepare(Target target) throws IOException, InterruptedException {
        Flood.fill(target, Load.tiny(500), 1_000_000, 10);
    }

    @Override
    public boolean strike() throws IOException {
        target.tally().add("closed by the node", kept.tend(KEPT, this::take));
        if (kept.isFull()) {
            return false;
        }
        RawLink link = target.login();
        kept.add(link);
        for (int request = 1; request <= CONSUMERS; request++) {
            link.send(new Subscribe(request, PREFETCH, 0, target.address()));
        }
        target.tally().add("consumers", CONSUMERS);
        return true;
    }

    private void take(RawLink link) throws IOException {
        link.keepAlive();
        boolean unused = link.receive(this::count);
    }

    private void count(Frame frame) {
        if (frame instanceof Deliver deliver) {
            target.tally().add("messages received", deliver.count());
        }
    }

    @Override
    public void close() {
        kept.close();
    }
}
