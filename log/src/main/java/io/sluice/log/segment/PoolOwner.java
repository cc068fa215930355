package io.sluice.log.segment;

/** What the recycling of a store's files needs from its node. Called on any thread. */
public interface PoolOwner {
    /** For a store whose files nobody counts, and whose snapshots nobody copies. */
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

    /** Returns when the reads of snapshots' files that are under way have ended. They may outlast their snapshot. */
    void awaitSnapshotReads();
}
