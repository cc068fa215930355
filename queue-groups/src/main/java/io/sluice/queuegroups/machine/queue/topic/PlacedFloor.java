package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/**
 * The floor of the consumer groups in one stream. Unlike those of subscriptions, it is replicated state, since the
 * offsets may be in another shard. Immutable.
 *
 * @param readMs the latest time at which the offsets behind an applied SET_FLOORS were read
 */
record PlacedFloor(GroupFloor floor, long readMs) {
    static final PlacedFloor NONE = new PlacedFloor(GroupFloor.NONE, 0);

    private static final int HEAP_BYTES = 96;

    /** A time that is further in the future comes from another cluster's clock, and must not block later commands. */
    private static final int MAX_CLOCK_SKEW_MS = 60_000;

    boolean isNone() {
        return floor.offset() == RetentionFloors.NONE;
    }

    /** Returns the floor after a SET_FLOORS. */
    PlacedFloor after(GroupFloor sent, long sentReadMs, boolean complete, long nowMs) {
        boolean isNewer = sentReadMs > readMs || readMs > nowMs + MAX_CLOCK_SKEW_MS;
        PlacedFloor next = new PlacedFloor(complete && isNewer ? sent : floor.min(sent), isNewer ? sentReadMs : readMs);
        return next.isNone() ? NONE : next;
    }

    long heapBytes() {
        return isNone() ? 0 : HEAP_BYTES + (long) TextHeap.bytes(floor.consumerGroup());
    }

    void write(StateWriter out) {
        out.i64(floor.offset());
        out.string(floor.consumerGroup());
        out.i64(readMs);
    }

    static PlacedFloor read(StateReader in) {
        return new PlacedFloor(new GroupFloor(in.i64(), in.string()), in.i64());
    }
}
