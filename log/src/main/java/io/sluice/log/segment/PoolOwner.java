package io.sluice.log.segment;

/**
 * The callbacks that a {@link SegmentStore} needs from its node in order to reuse segment files: one counts the files
 * for metrics, and one waits until no other replica still reads them. They are called on any thread.
 */
public interface PoolOwner {
    /** The owner of a store that has no metrics, and whose snapshots no replica copies. */
    PoolOwner NONE = new PoolOwner() {
        @Override
        public void count(FileEvent event) {}

        @Override
        public void awaitSnapshotReads() {}
    };

    /** What happened to a segment file. */
    enum FileEvent {
        MADE,
        RECYCLED,
        DELETED
    }

    void count(FileEvent event);

    /** Blocks until the running reads of snapshot files have ended. Such a read may outlast its snapshot. */
    void awaitSnapshotReads();
}
