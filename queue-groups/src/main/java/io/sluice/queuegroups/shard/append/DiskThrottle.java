package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Limits how many bytes of a shard's heavy tenants may wait for contended disks. A light tenant's write waits behind
 * these bytes, on the leader and on each follower.
 *
 * <p>The limit is the <em>window</em>: 64 KiB divided by the shard's {@linkplain #level level}, but at least 64 KiB.
 * Waits raise the level and shrink the window, and the window grows slowly while the level fades. So the window settles
 * at the size that the disk writes in a few milliseconds.
 *
 * <p>An entry leaves the window once it is committed, and all contended followers have stored it. A commit alone would
 * not do, since a follower that the majority does not need can fall behind without limit. Heavy tenants wait for such a
 * follower for at most {@link HeavyTenants#MAX_PAUSE_NS} after each entry.
 *
 * <p>The window cannot split a command, and a producer's commands are as large as its publish credit allows. So the
 * gateways give each heavy producer at most half a window of credit at a time.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class DiskThrottle {
    private static final int MIN_WINDOW_BYTES = 64 << 10;
    private static final int MAX_WINDOW_BYTES = 1 << 20;

    /** Below this level, there is no window. */
    static final double MIN_LEVEL = (double) MIN_WINDOW_BYTES / MAX_WINDOW_BYTES;

    /** With less room, heavy tenants wait, since each entry costs an fsync on every replica. */
    private static final int MIN_ROOM_BYTES = MIN_WINDOW_BYTES / 2;

    private final FairQueue queue;
    private final HeavyTenants heavy;
    private final Contention contention;
    private final DiskTime disk;
    private Replicas replicas = new Replicas() {};

    /** Committed entries that a contended follower may lack, oldest first. It has only enough to fill any window. */
    private final ArrayDeque<Committed> unstored = new ArrayDeque<>();

    private long unstoredBytes;
    private long inFlightBytes;
    private long committedNs;

    private record Committed(long index, int heavyBytes) {}

    /** The disks of a shard's replicas. The defaults describe a shard without other replicas. */
    public interface Replicas {
        /** Returns the highest level that the nodes report for these disks. */
        default double level() {
            return 0;
        }

        /** Returns the last entry that all contended followers have stored; {@code Long.MAX_VALUE} without any. */
        default long storedIndex() {
            return Long.MAX_VALUE;
        }

        /** Records the commands of a new entry, so that the followers learn of light tenants. */
        default void appended(List<Pending> commands) {}
    }

    DiskThrottle(FairQueue queue, DiskTime disk) {
        this.queue = queue;
        this.heavy = queue.heavy();
        this.contention = heavy.contention();
        this.disk = disk;
    }

    void watch(Replicas watched) {
        replicas = watched;
    }

    /** Returns the level of the most contended disk that the shard writes to. A log in memory writes to none. */
    double level() {
        return disk.isUsed() ? Math.max(contention.diskLevel(), replicas.level()) : 0;
    }

    /**
     * Begins an entry. It pauses the heavy tenants if the window is full, and resumes them otherwise.
     *
     * @return the bytes of heavy tenants from which the entry must be closed; more than 0
     */
    int beginEntry() {
        double level = level();
        queue.limitCredit(level < MIN_LEVEL ? 0 : Integer.highestOneBit(windowBytes(level) / 2));
        long roomBytes = roomBytes(level);
        heavy.setPaused(roomBytes < MIN_ROOM_BYTES);
        return (int) Math.max(MIN_ROOM_BYTES, roomBytes);
    }

    private long roomBytes(double level) {
        if (!unstored.isEmpty()) {
            long storedIndex = replicas.storedIndex();
            while (!unstored.isEmpty() && unstored.getFirst().index <= storedIndex) {
                unstoredBytes -= unstored.removeFirst().heavyBytes;
            }
        }
        if (level < MIN_LEVEL) {
            return Integer.MAX_VALUE;
        }
        long roomBytes = windowBytes(level) - inFlightBytes - unstoredBytes;
        boolean isOverdue = inFlightBytes == 0 && contention.nowNs() - committedNs >= HeavyTenants.MAX_PAUSE_NS;
        return isOverdue ? windowBytes(level) : roomBytes;
    }

    private static int windowBytes(double level) {
        return (int) (MIN_WINDOW_BYTES / Math.min(1, level));
    }

    void appended(List<Pending> commands, int heavyBytes) {
        inFlightBytes += heavyBytes;
        replicas.appended(commands);
    }

    /** @param index 0 if the entry has failed */
    void completed(long index, int heavyBytes) {
        if (heavyBytes == 0) {
            return;
        }
        inFlightBytes -= heavyBytes;
        committedNs = contention.nowNs();
        if (index > 0) {
            unstored.addLast(new Committed(index, heavyBytes));
            unstoredBytes += heavyBytes;
            while (unstoredBytes - unstored.getFirst().heavyBytes >= MAX_WINDOW_BYTES) {
                unstoredBytes -= unstored.removeFirst().heavyBytes;
            }
        }
    }
}
