package io.sluice.gatewaykafka.relay;

import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.ConnectionHold;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * Stores the latest report of the {@link HoldReporter} of one other event loop. While its reports are overdue, the
 * relay itself is slow, so all its connections count as held. <em>Confined to:</em> one event loop; the holds that it
 * returns are safe for any thread.
 */
final class ReportedHolds {
    private static final int OVERDUE_MS = 3 * HoldReporter.REPORT_MS;

    /** After this time the node counts as dead, and its clients have had time to connect to another one. */
    private static final int MAX_SILENT_MS = 30_000;

    private final Timers timers;
    private volatile LongPredicate held = id -> false;
    private boolean expected;
    private boolean ticking;
    private int silentMs;

    ReportedHolds(Timers timers) {
        this.timers = timers;
    }

    ConnectionHold of(long connectionId) {
        return () -> held.test(connectionId);
    }

    void received(byte[] report) {
        ByteBuffer in = ByteBuffer.wrap(report);
        expected = in.get() != 0;
        silentMs = 0;
        LongOpenHashSet ids = new LongOpenHashSet(in.remaining() / Long.BYTES);
        while (in.hasRemaining()) {
            ids.add(in.getLong());
        }
        held = ids::contains;
        planTick();
    }

    private void planTick() {
        if (expected && !ticking) {
            ticking = true;
            timers.after(HoldReporter.REPORT_MS, this::tick);
        }
    }

    private void tick() {
        ticking = false;
        silentMs += HoldReporter.REPORT_MS;
        if (expected && silentMs >= OVERDUE_MS) {
            boolean awaited = silentMs <= MAX_SILENT_MS;
            expected = awaited;
            held = id -> awaited;
        }
        planTick();
    }
}
