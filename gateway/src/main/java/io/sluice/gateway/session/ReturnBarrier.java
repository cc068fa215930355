package io.sluice.gateway.session;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Holds a partition's deliveries back until the client's last NACK there counts as applied. Our clients drop a delivery
 * of a returned key unless it says so, and an earlier ack in another shard can delay that.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class ReturnBarrier {
    /** Longer than an election. */
    private static final int TIMEOUT_MS = 5_000;

    private final MergedFrames frames;
    private final OwnTimers timers;
    private final Runnable timedOut;
    private final Set<ConsumerPart> barred = new LinkedHashSet<>();
    private long repeatedCount;
    private boolean watches;

    ReturnBarrier(MergedFrames frames, OwnTimers timers, Runnable timedOut) {
        this.frames = frames;
        this.timers = timers;
        this.timedOut = timedOut;
    }

    /** A resumed client sends so many frames again, which hold all partitions back. */
    void expect(int count) {
        repeatedCount = count;
    }

    boolean bars(ConsumerPart part) {
        long frame = Math.max(part.returnFrame, repeatedCount);
        if (frames.appliedCount() >= frame) {
            return false;
        }
        if (barred.add(part) && !watches) {
            watches = true;
            timers.after(TIMEOUT_MS, () -> {
                watches = false;
                if (frames.appliedCount() < frame) {
                    timedOut.run();
                } else {
                    retry();
                }
            });
        }
        return true;
    }

    /** More frames are applied. */
    void retry() {
        List<ConsumerPart> waiting = List.copyOf(barred);
        barred.clear();
        waiting.forEach(part -> part.session.writable());
    }
}
