package io.sluice.queuegroups.machine.move;

import io.sluice.queuegroups.api.MoveStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Provides read-only queries about the moves of a shard: their progress, and what remains to be copied. The leader uses
 * them to drive moves and exports.
 */
public interface MoveQueries {
    /**
     * Returns the progress of a move in this shard. If this move or a later one of the group has ended here, the result
     * is the outcome of the last such move. Otherwise a held group is HELD or SEALED, whichever move holds it.
     */
    MoveStatus status(long groupId, long moveId);

    /** Returns, by group id, the id of each move that is bringing a group here, or after which it is still here. */
    Map<Long, Long> inboundMoves();

    /**
     * Plans the next messages to copy; see {@link CopyPlan#of}. The plan is empty if the group is not in this shard.
     *
     * @param fromLocation a packed location in this shard's log; 0 at first
     */
    CopyPlan copyPlan(long groupId, long fromLocation, int pieceBytes);

    /**
     * Returns the log index from which on messages must not be relocated because of a move, or {@link Long#MAX_VALUE}
     * if there is no such index. It is 0 while any group of the shard is held.
     */
    long noRelocationFromIndex();

    /**
     * Returns the image of a held group for its target shard, or null if the group is not held. This costs as much as
     * the group's part of a snapshot.
     */
    @Nullable
    GroupImage image(long groupId);

    /** Starts to capture the image of a group for an export. The group must exist. */
    GroupCapture capture(long groupId);
}
