package io.sluice.queuegroups.machine.move;

import io.sluice.queuegroups.api.MoveStatus;
import org.jspecify.annotations.Nullable;

/** Tells how far the moves of a shard are, and what must be copied for them. Changes no state. */
public interface MoveQueries {
    /** How far a move is here. */
    MoveStatus status(long groupId, long moveId);

    /** What of a group is to be copied next; nothing where it is not here. @param from see {@link CopyPlan#of} */
    CopyPlan copyPlan(long groupId, long from, int pieceBytes);

    /** Log index from which on entries are not to be emptied, since groups move; {@link Long#MAX_VALUE} for none. */
    long fixedFrom();

    /** State of a held group, for its next shard; null if it is not held. Costs as much as its part of a snapshot. */
    @Nullable
    GroupImage image(long groupId);

    /** Begins the image of a group that exists. */
    GroupCapture capture(long groupId);
}
