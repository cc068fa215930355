package io.sluice.log.raft;

import io.sluice.log.api.DamagedLogException;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.RecordRepair;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads of one log's segment files. If a read finds a damaged record, this class repairs it with a copy from
 * another replica, and retries the read.
 *
 * <p>If the repair fails, the {@link DamagedLogException} is rethrown. A node without peers throws at once. If no other
 * node supplies the entry, a cluster's node asks up to 20 times, half a second apart. Safe for any thread, but it
 * blocks, so event loops must not call it. Repairs run one at a time.
 */
final class RepairingReader {
    private static final Logger LOG = LoggerFactory.getLogger(RepairingReader.class);
    private static final int MAX_REPAIRS_PER_READ = 1000;
    private static final int ROUNDS = 20;
    private static final long ROUND_PAUSE_MS = 500;

    private final String log;
    private final FileLayer files;
    private final RemoteEntries remote;
    /** Whether the last fetch found the entry on no other node. Guarded by this object's lock. */
    private boolean notFound;

    RepairingReader(String log, FileLayer files, RemoteEntries remote) {
        this.log = log;
        this.files = files;
        this.remote = remote;
    }

    /** An operation that reads segments. */
    interface Reading<T> {
        T read() throws IOException;
    }

    /** Runs a read of files that no store has opened yet. */
    <T> T reading(Reading<T> reading) throws IOException {
        return reading(reading, damage -> RecordRepair.repairClosed(files, damage, this::fetch));
    }

    /** Reads an entry of an open store. Returns null if the store does not have it. */
    @Nullable
    LogRecord entry(SegmentStore store, EntryReading reading) throws IOException {
        return reading(store, () -> Optional.ofNullable(reading.read())).orElse(null);
    }

    /** An operation that reads one entry. */
    interface EntryReading {
        @Nullable
        LogRecord read() throws IOException;
    }

    /** Runs an operation that reads the segments of an open store, or the segments that a snapshot adds to it. */
    <T> T reading(SegmentStore store, Reading<T> reading) throws IOException {
        return reading(reading, damage -> store.repair(damage, this::fetch));
    }

    /** Tries to repair a damaged record, and returns whether the read should be retried. */
    private interface Repair {
        boolean run(DamagedLogException damage) throws IOException;
    }

    private <T> T reading(Reading<T> reading, Repair repair) throws IOException {
        for (int repairs = 0; ; repairs++) {
            try {
                return reading.read();
            } catch (DamagedLogException damage) {
                if (repairs == MAX_REPAIRS_PER_READ || !repaired(damage, repair)) {
                    throw damage;
                }
            }
        }
    }

    private synchronized boolean repaired(DamagedLogException damage, Repair repair) throws IOException {
        int rounds = remote.others().isEmpty() ? 0 : ROUNDS;
        for (int round = 0; round < rounds; round++) {
            notFound = false;
            if (repair.run(damage)) {
                LOG.warn("{}; repaired with the help of the other replicas. Check the disk", damage.getMessage());
                return true;
            }
            if (!notFound) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(ROUND_PAUSE_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    private @Nullable LogRecord fetch(long index) {
        LogRecord found = remote.fetch(log, index);
        notFound = found == null;
        return found;
    }
}
