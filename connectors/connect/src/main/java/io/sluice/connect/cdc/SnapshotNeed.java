package io.sluice.connect.cdc;

/** Why a table needs a snapshot. A later reason includes the earlier ones. Checkpoints store these names. */
enum SnapshotNeed {
    NONE,
    /** It has had none, and its slot is new. */
    FIRST,
    /** Rows or values have appeared without an event. */
    VALUES,
    /** Rows may also have vanished without an event. */
    ROWS;

    SnapshotNeed or(SnapshotNeed other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
