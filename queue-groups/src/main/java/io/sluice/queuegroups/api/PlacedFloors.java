package io.sluice.queuegroups.api;

import java.util.List;

/**
 * The floors of consumer groups that some streams of a group have now. Immutable.
 *
 * @param rows one for each requested queue that exists and is a stream
 */
public record PlacedFloors(List<Row> rows) {
    public record Query(long groupId, List<Long> queueIds) {}

    /** @param keepsUnacked whether the stream has that option in its shard, without which the floor has no effect */
    public record Row(long queueId, GroupFloor floor, boolean keepsUnacked) {}
}
