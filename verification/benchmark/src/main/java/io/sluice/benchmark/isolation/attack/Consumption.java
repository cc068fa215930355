package io.sluice.benchmark.isolation.attack;

import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Subscribe;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;

/** Takes messages as fast as it can, and settles them at once in one of several ways. */
final class Consumption implements Attack {
    private static final int PREFETCH = 10_000;
    private static final int CRASH_AFTER = 2_000;
    /** More than one tenant can take, so that its backlog lasts. */
    private static final long DRAINED_PER_SECOND = 80_000;

    /** What becomes of the messages. */
    enum Manner {
        /** All are acked: a backlog is drained. */
        DRAIN,
        /** Every other one is acked, so that what is left has as many gaps as can be. */
        GAPS,
        /** Returns every message as failed, and crashes now and then. */
        POISON
    }

    private final Target target;
    private final Manner manner;
    private final RawLink link;
    private final Queue<Frame> answers = new ArrayDeque<>();
    private int deliveries;
    private boolean ended;

    Consumption(Target target, Manner manner) throws IOException {
        this.target = target;
        this.manner = manner;
        link = target.login();
        try {
            link.send(new Subscribe(1, PREFETCH, 0, target.address()));
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    static void fillBacklog(Target target) throws IOException, InterruptedException {
        int seconds = target.order().seconds();
        // Alike ones would be taken by the million a second.
        Flood.fill(target, Load.unlike(100, 256), DRAINED_PER_SECOND * seconds, 4 * seconds);
    }

    @Override
    public boolean strike() throws IOException {
        boolean came = link.receive(this::on);
        if (ended || manner == Manner.POISON && deliveries > CRASH_AFTER) {
            throw new EOFException("the consumer ended");
        }
        for (Frame answer = answers.poll(); answer != null; answer = answers.poll()) {
            link.send(answer);
        }
        link.keepAlive();
        return came;
    }

    private void on(Frame frame) {
        if (frame instanceof Deliver deliver) {
            deliveries++;
            answers.add(answer(deliver));
            target.tally().add("messages received", deliver.count());
        } else if (frame instanceof ConsumerClosed) {
            ended = true;
        }
    }

    private Frame answer(Deliver deliver) {
        long first = deliver.firstTag();
        Ranges all = Ranges.of(first, first + deliver.count() - 1);
        return switch (manner) {
            case DRAIN -> new Ack(deliver.handle(), all);
            case GAPS -> new Ack(deliver.handle(), everyOther(first, deliver.count()));
            case POISON ->
                new Nack(deliver.handle(), deliveries % 2 == 0 ? Nack.Outcome.REQUEUE : Nack.Outcome.RELEASE, 0, all);
        };
    }

    private static Ranges everyOther(long first, int count) {
        long[] bounds = new long[2 * Math.min(Ranges.MAX_COUNT, (count + 1) / 2)];
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = first + i / 2 * 2L;
        }
        return Ranges.ofBounds(bounds);
    }

    @Override
    public void close() {
        link.close();
    }
}
