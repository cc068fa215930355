package io.sluice.benchmark.age;

import io.sluice.benchmark.load.DeliveryChecker;
import io.sluice.benchmark.load.Numbered;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.HdrHistogram.Recorder;

/** One queue of {@link AgeBench}: makes its messages, and checks each one that comes back. Safe for any thread. */
final class AgeQueue {
    private static final int MIN_BYTES = 100;
    private static final int SIZE_COUNT = 301;
    private static final int HEAD_BYTES = 16;

    final String name;
    final String form;

    /** Whether its consumer is down most of the time. Its latencies do not count. */
    final boolean neglected;

    /** For clients that keep their own position. */
    volatile long nextOffset = -1;

    private final Recorder latencies;
    private final AgeRecovery.Client consumer;
    private final DeliveryChecker checker = new DeliveryChecker();
    private final BitSet confirmed = new BitSet();
    private final byte mark;
    private int sentCount;
    private long damagedCount;

    /** What went wrong, and how much was checked. */
    record Tally(long confirmed, long missing, long doubled, long outOfOrder, long damaged, long redelivered) {
        static final Tally NONE = new Tally(0, 0, 0, 0, 0, 0);

        Tally plus(Tally other) {
            return new Tally(
                    confirmed + other.confirmed,
                    missing + other.missing,
                    doubled + other.doubled,
                    outOfOrder + other.outOfOrder,
                    damaged + other.damaged,
                    redelivered + other.redelivered);
        }

        boolean isRight() {
            return missing + doubled + outOfOrder + damaged == 0;
        }
    }

    /** @param mark tells its messages from those of most other queues */
    AgeQueue(String name, String form, boolean neglected, Recorder latencies, AgeRecovery.Client consumer, int mark) {
        this.consumer = consumer;
        this.name = name;
        this.form = form;
        this.neglected = neglected;
        this.latencies = latencies;
        this.mark = (byte) mark;
    }

    /** The next body, of 100 to 400 B. */
    synchronized byte[] next(long intendedNs) {
        return body(sentCount++, intendedNs);
    }

    private byte[] body(long number, long intendedNs) {
        byte[] body = Numbered.body(MIN_BYTES + Math.floorMod(number * 131 + mark, SIZE_COUNT), number, intendedNs);
        Arrays.fill(body, HEAD_BYTES, body.length, (byte) (mark + number));
        return body;
    }

    synchronized void confirmed(byte[] body) {
        confirmed.set((int) Numbered.number(ByteBuffer.wrap(body)));
    }

    /** @param mayRepeat whether the protocol says or allows that it was delivered before */
    synchronized void received(byte[] body, boolean mayRepeat) {
        ByteBuffer view = ByteBuffer.wrap(body);
        if (body.length < HEAD_BYTES || !Arrays.equals(body, body(Numbered.number(view), Numbered.intendedNs(view)))) {
            damagedCount++;
            return;
        }
        checker.onDelivery(Numbered.number(view), mayRepeat ? 2 : 1);
        consumer.completed(Numbered.intendedNs(view), !neglected);
        if (!neglected) {
            latencies.recordValue(Math.max(0, System.nanoTime() - Numbered.intendedNs(view)));
        }
    }

    synchronized Tally tally() {
        return new Tally(
                confirmed.cardinality(),
                checker.lost(confirmed),
                checker.doubled(),
                checker.outOfOrder(),
                damagedCount,
                checker.redelivered());
    }
}
