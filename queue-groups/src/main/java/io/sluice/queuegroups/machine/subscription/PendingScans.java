package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages that consumers with a selector and with credit may still turn out to match. They are withheld from
 * consumers with a lower priority until the leader has scanned them. An instance lives during one {@link
 * DispatchRound}, which adds each {@link SelectorGroup} before it goes on to a lower priority.
 */
final class PendingScans {
    private final PositionSpan toRescan;
    private final long readyEnd;
    private final List<SelectorGroup> groups = new ArrayList<>();
    /** The source's messages are withheld from this position on. */
    private long withheldFrom = Long.MAX_VALUE;

    /**
     * @param toRescan the positions in the redelivery queue that all groups have yet to add to their next pass
     * @param readyEnd the position after the source's last message; 0 if no group may take messages of the source
     */
    PendingScans(PositionSpan toRescan, long readyEnd) {
        this.toRescan = toRescan;
        this.readyEnd = readyEnd;
    }

    void add(SelectorGroup group) {
        groups.add(group);
        long undecided = group.readyCursor.matchStart();
        if (undecided < readyEnd) {
            withheldFrom = Math.min(withheldFrom, undecided);
        }
    }

    /** Returns the start of a run of the source that is not withheld, or null if there is none. */
    @Nullable
    Run allowedPrefix(Run run) {
        long count = Math.min(run.count(), withheldFrom - run.position());
        return count <= 0 ? null : run.first((int) count);
    }

    /** Returns whether a message of the source before that position may be withheld. */
    boolean withholdsBefore(long position) {
        return withheldFrom < position;
    }

    /** Returns whether a run of the redelivery queue is withheld. */
    boolean withholds(WaitingRun waiting) {
        Run run = waiting.run();
        return groups.stream().anyMatch(group -> toRescan.overlaps(run) || group.hasYetToScan(run));
    }
}
