package io.sluice.queuegroups.shard.read;

import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.UsePage;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;
import java.util.List;

/**
 * Records when each stream was last read by offset, since a reader that finds nothing new leaves no trace in the log.
 *
 * <p><em>Invariants:</em> an unread stream is removed within two windows, unless no reader sends any request.
 * <em>Confined to:</em> the shard's context.
 */
public final class RecentReaders {
    /** Within this time, a waiting reader has asked a new leader. */
    static final long FOUND_WITHIN_MS = 2L * StreamRead.MAX_WAIT_MS;

    private final ReadHost host;
    private final Long2LongOpenHashMap askedMs = new Long2LongOpenHashMap(0);
    private long sweptMs;

    RecentReaders(ReadHost host) {
        this.host = host;
        this.sweptMs = host.nowMs();
    }

    /** Tools and the lag of consumer groups search for offsets too, so a search is no use. */
    void note(StreamRead request) {
        if (request.kind() == StreamRead.Kind.SEARCH) {
            return;
        }
        long nowMs = host.nowMs();
        if (nowMs - sweptMs > UsePage.WINDOW_MS) {
            sweptMs = nowMs;
            askedMs.values().removeIf((long atMs) -> nowMs - atMs > UsePage.WINDOW_MS);
        }
        request.cursors().forEach(cursor -> askedMs.put(cursor.queueId(), nowMs));
    }

    /** Adds the readers to what the machine knows, and leaves out what is unused. @param ledMs by this replica */
    public Future<UsePage> complete(UsePage found, long ledMs) {
        boolean waits =
                ledMs < FOUND_WITHIN_MS && found.rows().stream().anyMatch(row -> row.streamId() != 0 && row.isUnused());
        Future<Void> heard = waits
                ? Future.future(done -> host.after(FOUND_WITHIN_MS - ledMs, done::complete))
                : Future.succeededFuture();
        return heard.map(any -> new UsePage(
                found.rows().stream()
                        .map(this::withReaders)
                        .filter(row -> !row.isUnused())
                        .toList(),
                found.nextId()));
    }

    /** Returns the streams that no reader has requested for that long, as far as this leader remembers. */
    public List<Long> unread(List<Long> queueIds, long idleMs, long ledMs) {
        return queueIds.stream()
                .filter((Long id) -> askedMs.containsKey(id.longValue())
                        ? host.nowMs() - askedMs.get(id.longValue()) >= Math.max(idleMs, FOUND_WITHIN_MS)
                        : ledMs >= Math.max(FOUND_WITHIN_MS, Math.min(idleMs, UsePage.WINDOW_MS)))
                .toList();
    }

    private UsePage.Row withReaders(UsePage.Row row) {
        long idleMs = askedMs.containsKey(row.streamId()) ? host.nowMs() - askedMs.get(row.streamId()) : UsePage.UNUSED;
        return idleMs < Math.min(UsePage.WINDOW_MS, row.idleMs())
                ? new UsePage.Row(row.name(), row.streamId(), row.consumers(), idleMs)
                : row;
    }
}
