package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;

/** The smallest range of positions that covers all ranges that were added. Its end is exclusive. */
final class PositionSpan {
    private long start;
    private long end;

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    boolean isEmpty() {
        return start == end;
    }

    void add(long from, long to) {
        start = isEmpty() ? from : Math.min(start, from);
        end = Math.max(end, to);
    }

    boolean contains(long position) {
        return position >= start && position < end;
    }

    boolean overlaps(Run run) {
        return run.position() < end && run.endPosition() > start;
    }

    void clear() {
        start = 0;
        end = 0;
    }

    void write(StateWriter out) {
        out.varint(start);
        out.varint(end);
    }

    void read(StateReader in) {
        add(in.varint(), in.varint());
    }
}
