package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.command.SelectorScanCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.SelectorScanRequests;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the leader's scans for one selector: the position up to which messages were scanned, and the ranges
 * of positions that match and were not used yet. {@link SelectorFilter} lists the classes that have one.
 *
 * <p><em>Invariants:</em> the cursor requests a scan only when it has no matches left. Each request has a round number
 * of its own, so a late or repeated {@link SelectorScanCommand} changes nothing.
 */
final class MatchCursor {
    /** The maximum number of runs in one scan. */
    static final int MAX_RUNS = 2_048;

    private final GroupContext context;
    private final SelectorScanRequests.Address address;

    /** The ranges of matching positions, as a map from the exclusive end of each range to its start. */
    private final TreeMap<Long, Long> matches = new TreeMap<>();

    private long scannedEnd;
    /** The number of the latest request, which its response must repeat. */
    private long round;
    /** Whether a request for a scan is open. */
    private boolean requesting;

    /**
     * A source of runs to scan. It visits them by ascending position, from about the given one, until the visitor
     * returns false.
     */
    interface Scan {
        void from(long position, Predicate<Run> visitor);
    }

    MatchCursor(GroupContext context, SelectorScanRequests.Address address) {
        this.context = context;
        this.address = address;
    }

    /** Returns the first position that was not scanned. */
    long scannedEnd() {
        return scannedEnd;
    }

    boolean isRequesting() {
        return requesting;
    }

    /** Makes this new cursor ignore the responses to the cursor that it replaces. */
    void continueRoundsOf(MatchCursor replaced) {
        round = replaced.round;
    }

    /** Cancels an open request, discards the matches, and moves the cursor to the position. */
    void restart(long position) {
        setRequesting(false);
        matches.clear();
        scannedEnd = position;
    }

    /**
     * Opens or cancels the request for a scan, in the shard's {@link SelectorScanRequests}. Opening begins a new round,
     * unless a request is already open.
     */
    void setRequesting(boolean wanted) {
        if (wanted && !requesting) {
            // The log index keeps this round apart from those of an earlier match cursor at the same address.
            round = Math.max(round + 1, context.shard().index());
            context.shard().scanRequests().add(address);
        } else if (requesting && !wanted) {
            context.shard().scanRequests().remove(address);
        }
        requesting = wanted;
    }

    /** Returns the runs that the leader must scan next, or null if no request is open. Changes no state. */
    @Nullable
    SelectorScanTask scanTask(String filter, Selector selector, Scan scan) {
        if (!requesting) {
            return null;
        }
        List<Run> runs = new ArrayList<>();
        scan.from(scannedEnd, run -> {
            if (run.endPosition() > scannedEnd) {
                runs.add(run.position() < scannedEnd ? run.after((int) (scannedEnd - run.position())) : run);
            }
            return runs.size() < MAX_RUNS;
        });
        return new SelectorScanTask(address, round, filter, selector, runs);
    }

    /** Returns whether the command is the response to the open request. */
    boolean awaits(SelectorScanCommand result) {
        return requesting && result.round() == round;
    }

    /**
     * Replaces the matches by those of the response, advances the cursor, and closes the request. Ignores a command
     * that the cursor does not {@linkplain #awaits await}.
     */
    void accept(SelectorScanCommand result) {
        if (awaits(result)) {
            restart(Math.max(scannedEnd, result.endPosition()));
            result.matches().forEach(match -> matches.put(match.end(), match.start()));
        }
    }

    long heapBytes() {
        return SelectorScanTask.MATCH_HEAP_BYTES * (2L + matches.size());
    }

    boolean hasMatches() {
        return !matches.isEmpty();
    }

    /** Returns the start of the first range of matches, or the cursor's position if there is none. */
    long matchStart() {
        return matches.isEmpty() ? scannedEnd : matches.firstEntry().getValue();
    }

    /** Returns the exclusive end of the first range of matches, or the cursor's position if there is none. */
    long matchEnd() {
        return matches.isEmpty() ? scannedEnd : matches.firstKey();
    }

    /** Returns whether a known, unused match lies from {@code start} to before {@code end}. */
    boolean hasMatchIn(long start, long end) {
        Map.Entry<Long, Long> next = matches.higherEntry(start);
        return next != null && next.getValue() < end;
    }

    /**
     * Returns the next position after the given one at which a range of matches starts or ends, or
     * {@link Long#MAX_VALUE} if there is none.
     */
    long boundaryAfter(long position) {
        Map.Entry<Long, Long> next = matches.higherEntry(position);
        return next == null ? Long.MAX_VALUE : next.getValue() > position ? next.getValue() : next.getKey();
    }

    /** Discards the matches before the position. */
    void discardBefore(long position) {
        while (hasMatches() && matchEnd() <= position) {
            matches.pollFirstEntry();
        }
        if (hasMatches() && matchStart() < position) {
            matches.put(matchEnd(), position);
        }
    }

    /** Discards the matches from {@code start} to before {@code end}, which must lie within one range. */
    void remove(long start, long end) {
        Map.Entry<Long, Long> range = matches.higherEntry(start);
        matches.remove(range.getKey());
        if (range.getValue() < start) {
            matches.put(start, range.getValue());
        }
        if (end < range.getKey()) {
            matches.put(range.getKey(), end);
        }
    }

    void write(StateWriter out) {
        out.varint(scannedEnd);
        out.varint(round);
        out.bool(requesting);
        out.varint(matches.size());
        matches.forEach((end, start) -> {
            out.varint(end);
            out.varint(start);
        });
    }

    /** Reads the state from a snapshot, and registers an open request with the shard again. */
    void read(StateReader in) {
        scannedEnd = in.varint();
        long storedRound = in.varint();
        setRequesting(in.bool());
        round = storedRound;
        for (int left = in.count(); left > 0; left--) {
            matches.put(in.varint(), in.varint());
        }
    }
}
