package io.sluice.connect.cdc;

/**
 * How far the changes of a table are published. PostgreSQL replays whole transactions in the order of their commits, so
 * this names a message exactly, also where many rows share one LSN.
 *
 * @param commitLsn the end of the last transaction that is published whole
 * @param count messages that are published of the next one
 */
record WalMark(long commitLsn, long count) {
    static WalMark parse(String text) {
        String[] words = text.split(" ");
        return new WalMark(Long.parseLong(words[0]), Long.parseLong(words[1]));
    }

    /** The mark after a record that follows this commit, and yields so many messages. */
    WalMark then(long lastCommitLsn, int messageCount) {
        return lastCommitLsn > commitLsn
                ? new WalMark(lastCommitLsn, messageCount)
                : new WalMark(commitLsn, count + messageCount);
    }

    boolean isAfter(WalMark other) {
        return commitLsn > other.commitLsn || (commitLsn == other.commitLsn && count > other.count);
    }

    @Override
    public String toString() {
        return commitLsn + " " + count;
    }
}
