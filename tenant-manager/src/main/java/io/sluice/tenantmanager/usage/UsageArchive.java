package io.sluice.tenantmanager.usage;

import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.RecordUsage;
import io.sluice.tenantmanager.control.state.UsageIndex;
import io.sluice.tenantmanager.service.ControlService;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The durable store of hourly usage records, from which reports for billing are made. The records are entries of the
 * control shard's Raft log, each a <em>block</em> of rows ({@link UsageBlocks}); the heap has only an index of them.
 * Its methods block the calling thread. Safe for any thread.
 */
final class UsageArchive {
    /**
     * A snapshot of the control shard is due after this many bytes of records, which limits how many a starting node
     * replays.
     */
    private static final long SNAPSHOT_BYTES = 16 << 20;

    private static final int MAX_RELOCATED = 1_000;

    private final ControlService control;
    private final UsageIndex index;
    private final EntryCodec codec = new EntryCodec();

    UsageArchive(ControlService control) {
        this.control = control;
        this.index = control.state().usage();
    }

    /**
     * Returns the recorded rows of an hour.
     *
     * @param tenantId 0 for all tenants
     */
    Map<UsageRow.Id, UsageRow> read(long hour, long tenantId) {
        Map<UsageRow.Id, UsageRow> rows = new HashMap<>();
        for (long block : index.blocks(hour, tenantId)) {
            UsageBlocks.decode(block(block), tenantId, row -> rows.merge(row.id(), row, UsageRow::max));
        }
        return rows;
    }

    private RecordUsage block(long logIndex) {
        try {
            ByteBuffer entry = control.log().reader().read(logIndex);
            if (entry == null) {
                throw new IOException("the log has released it");
            }
            return (RecordUsage) codec.decode(entry).command();
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageUnavailable("entry " + logIndex + " of the control log cannot be read on this node", e);
        }
    }

    /** Appends the rows that are new or have grown since they were recorded, and returns the hours that changed. */
    Set<Long> write(Collection<UsageRow> rows) {
        long firstKept = UsageIndex.firstKeptHour(control.nowMs());
        Set<Long> changed = new HashSet<>();
        rows.stream()
                .filter(row -> row.hour() >= firstKept)
                .collect(Collectors.groupingBy(UsageRow::hour))
                .forEach((hour, ofHour) -> {
                    Map<UsageRow.Id, UsageRow> recorded = read(hour, 0);
                    List<UsageRow> news = ofHour.stream()
                            .filter(row -> row.addsTo(recorded.get(row.id())))
                            .toList();
                    for (RecordUsage block : UsageBlocks.encode(hour, news)) {
                        append(block);
                        changed.add(hour);
                    }
                });
        return changed;
    }

    private void append(RecordUsage block) {
        ControlResult result = UsageUnavailable.unless(control.proposeOwn(block), "the control shard does not respond");
        if (result instanceof ControlResult.Refused refused) {
            throw new UsageUnavailable(refused.message(), null);
        }
    }

    /** Copies blocks from nearly empty log segments to the end of the log, so that those segments can be reused. */
    void relocate() {
        long[] blocks = control.log().sparseSegments().stream()
                .flatMapToLong(segment -> index.blocksIn(segment.firstIndex(), segment.lastIndex()))
                .limit(MAX_RELOCATED)
                .toArray();
        for (long logIndex : blocks) {
            append(block(logIndex).replacing(logIndex));
        }
    }

    /**
     * Takes a snapshot of the control shard if {@link #SNAPSHOT_BYTES} of records follow the last one. The log's own
     * threshold for a snapshot is so high that a starting node would have to decode too many records.
     */
    void snapshotIfDue() {
        if (index.liveBytes(control.log().status().snapshotIndex() + 1, Long.MAX_VALUE) >= SNAPSHOT_BYTES
                && !control.log().hasReplicaCatchingUp()) {
            UsageUnavailable.unless(
                    Future.fromCompletionStage(control.log().snapshot()), "the control log took no snapshot");
        }
    }
}
