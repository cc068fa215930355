package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.DropCommand;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes messages from the middle of a {@link MessageList}: for expiry, compaction and aborted Kafka
 * transactions.
 *
 * <p>These edits never move the head of the list, and every other message keeps its position. A removal therefore
 * leaves a gap in the positions. The list counts the removed messages as never added. This class selects the messages,
 * releases their storage, and corrects the cursors.
 */
public final class ListEdits {
    private ListEdits() {}

    /**
     * Removes and releases the expired messages of the first chunk in which a message's own TTL has ended, including
     * those that expired by the queue's TTL. Of a paged chunk, loads and edits only the first such part. If there is no
     * such chunk, edits the tail.
     *
     * @param cursors supplies all cursors of the list; called only if messages were removed
     * @return the number of removed messages, which may be 0; or -1 if no message's own TTL has ended, or expiry is
     *     paused
     */
    public static long expireSome(MessageList list, Ttl ttl, long nowMs, Supplier<List<ListCursor>> cursors) {
        ListRuns runs = list.runs();
        if (!mayHaveExpired(list, ttl, nowMs)) {
            return -1;
        }
        Chunk chunk = loadFirstExpiring(list, ttl, nowMs);
        if (chunk == null) {
            runs.recomputeMinExpiry();
            if (!mayHaveExpired(list, ttl, nowMs)) {
                return -1;
            }
        }
        RemovedRuns removed = new RemovedRuns();
        RunDeque.Rewriter withoutExpired = (run, replacement) -> {
            if (ttl.expired(run, nowMs)) {
                removed.add(run.position(), run.endPosition());
                list.storage().release(run);
            } else {
                replacement.accept(ttl.convert(run));
            }
        };
        if (chunk == null) {
            list.editTail(withoutExpired);
        } else {
            list.editChunk(chunk, withoutExpired);
        }
        removed.adjustCursors(removed.count() == 0 ? List.of() : cursors.get(), true);
        return removed.count();
    }

    /** Returns false if no message's own TTL has ended. True may concern a message that has left the list since. */
    public static boolean mayHaveExpired(MessageList list, Ttl ttl, long nowMs) {
        return ttl.ownExpiryMs(list.runs().minExpiryMs()) <= nowMs;
    }

    /**
     * Returns the first chunk in which a message's own TTL has ended, or null. Of a paged chunk, loads and returns only
     * the first such part.
     */
    private static @Nullable Chunk loadFirstExpiring(MessageList list, Ttl ttl, long nowMs) {
        Chunk chunk = list.chunks().stream()
                .filter(each -> ttl.ownExpiryMs(each.minExpiryMs()) <= nowMs)
                .findFirst()
                .orElse(null);
        if (chunk == null || !chunk.isPaged()) {
            return chunk;
        }
        long partEnd = PagedRuns.of(chunk).parts().stream()
                .map(PagedRuns::sums)
                .filter(part -> ttl.ownExpiryMs(part.minExpiryMs()) <= nowMs)
                .findFirst()
                .orElseThrow()
                .endPosition();
        list.runs().loadAt(partEnd - 1);
        return list.chunkAt(partEnd - 1);
    }

    /**
     * Removes and releases the messages in the command's range, except the spans that it keeps. A cursor counts those
     * that it has not read as missed, unless the range begins among the unstable messages, which no cursor could read
     * yet.
     *
     * @param cursors all cursors of the list
     */
    public static void remove(MessageList list, DropCommand drop, List<ListCursor> cursors) {
        RunDrop rewriter = new RunDrop(drop, list.storage());
        list.editAround(drop.start(), drop.end(), rewriter);
        rewriter.removed.adjustCursors(cursors, drop.start() < list.unstableFrom);
    }
}
