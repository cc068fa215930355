package io.sluice.connect.cdc;

/**
 * How far changes are published. PostgreSQL replays whole transactions in the order of their commits, so this names a
 * message exactly, also where many rows share one LSN.
 *
 * @param lsn all transactions before it are published
 * @param eventCount changes of the next transaction that are done
 * @param messageCount messages that are published after those changes
 */
record WalMark(long lsn, long eventCount, long messageCount) {
    static WalMark at(long lsn) {
        return new WalMark(lsn, 0, 0);
    }

    boolean splitsTransaction() {
        return eventCount > 0 || messageCount > 0;
    }
}
