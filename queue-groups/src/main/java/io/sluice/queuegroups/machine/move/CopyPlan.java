package io.sluice.queuegroups.machine.move;

import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.LocationVisit;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.longs.Long2ObjectAVLTreeMap;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the next messages that a move or an export must copy from a group, including its index pages. The messages are
 * in log order. Each appears once, although several parts of a topic may refer to it.
 *
 * <p>A location is a single number here, as {@link MessageRange#location} packs it.
 *
 * @param pieces the next batches to copy; empty if nothing remains
 * @param remainingBytes an estimate of the bytes of all remaining messages, including those of the pieces
 */
public record CopyPlan(List<Piece> pieces, long remainingBytes) {
    /** The number of pieces that one plan aims for. Planning scans all chunks of the group, so it covers several. */
    public static final int PIECES = 16;

    /**
     * The messages that one command carries.
     *
     * @param endLocation the location after the last of these messages
     */
    public record Piece(List<MessageRange> ranges, long endLocation) {}

    /**
     * Plans the next pieces of a group. Changes no state.
     *
     * @param fromLocation the first location that has not been copied yet: 0 at first, and then the end of the last
     *     copied piece
     * @param pieceBytes the approximate size of one piece, which a single large message may exceed
     */
    static CopyPlan of(GroupMachine group, long fromLocation, int pieceBytes) {
        Search search = new Search(fromLocation, (long) PIECES * pieceBytes);
        group.footprint().forEachRun(LocationVisit.withPages(search::visitChunk), (queueId, run) -> search.visit(run));
        Cutter cutter = new Cutter(fromLocation, pieceBytes);
        search.found.values().forEach(cutter::add);
        cutter.finishPiece();
        return new CopyPlan(cutter.pieces, search.foundBytes + search.laterBytes);
    }

    /** Collects the runs with the lowest locations at or after a given one, up to a maximum of bytes. */
    private static final class Search {
        private final long fromLocation;
        private final long maxBytes;
        /** The collected runs by location. If two runs begin with the same message, this has the longer one. */
        private final Long2ObjectAVLTreeMap<Run> found = new Long2ObjectAVLTreeMap<>();

        private long foundBytes;
        private long laterBytes;
        /** Runs that begin at or after this location are left for a later plan. */
        private long untilLocation = Long.MAX_VALUE;

        Search(long fromLocation, long maxBytes) {
            this.fromLocation = fromLocation;
            this.maxBytes = maxBytes;
        }

        /**
         * Returns whether the chunk must be decoded. Adds the size of a chunk that is left for a later plan to
         * {@link #laterBytes}.
         */
        boolean visitChunk(Chunk chunk) {
            if (MessageRange.location(chunk.minIndex(), 0) >= untilLocation) {
                laterBytes += chunk.bytes();
                return false;
            }
            return MessageRange.location(chunk.maxIndex() + 1, 0) > fromLocation;
        }

        void visit(Run run) {
            run.visitFailure(this::visit);
            if (run.location() >= untilLocation) {
                laterBytes += run.bytes();
            } else if (run.location() + run.count() > fromLocation) {
                collect(run);
            }
        }

        private void collect(Run run) {
            Run overlap = found.get(run.location());
            if (overlap == null || overlap.count() < run.count()) {
                found.put(run.location(), run);
                foundBytes += run.bytes() - (overlap == null ? 0 : overlap.bytes());
            }
            while (foundBytes > maxBytes && found.size() > 1) {
                Run last = found.remove(found.lastLongKey());
                foundBytes -= last.bytes();
                laterBytes += last.bytes();
                untilLocation = last.location();
            }
        }
    }

    /** Divides runs, which must be sorted by location, into pieces. */
    private static final class Cutter {
        private final int pieceBytes;
        private final List<Piece> pieces = new ArrayList<>();
        private List<MessageRange> ranges = new ArrayList<>();
        private long bytes;
        private long endLocation;

        Cutter(long fromLocation, int pieceBytes) {
            this.endLocation = fromLocation;
            this.pieceBytes = pieceBytes;
        }

        void add(Run run) {
            int overlap = (int) Math.max(0, Math.min(run.count(), endLocation - run.location()));
            Run rest = run.after(overlap);
            if (rest.bytes() <= pieceBytes && bytes + rest.bytes() > pieceBytes) {
                // Start a new piece to avoid splitting the run. The target shard can adopt an unsplit extent without
                // reading its index page.
                finishPiece();
            }
            while (rest.count() > 0) {
                long fittingCount = (pieceBytes - bytes) * rest.count() / Math.max(1, rest.bytes());
                if (fittingCount < 1 && bytes > 0) {
                    finishPiece();
                } else {
                    int count = (int) Math.max(1, Math.min(fittingCount, rest.count()));
                    append(rest.first(count));
                    rest = rest.after(count);
                }
            }
        }

        private void append(Run run) {
            int last = ranges.size() - 1;
            if (last >= 0 && run.location() == endLocation) {
                MessageRange before = ranges.get(last);
                ranges.set(last, new MessageRange(before.index(), before.firstOrdinal(), before.count() + run.count()));
            } else {
                ranges.add(new MessageRange(run.index(), run.ordinal(), run.count()));
            }
            bytes += run.bytes();
            endLocation = run.location() + run.count();
        }

        void finishPiece() {
            if (!ranges.isEmpty()) {
                pieces.add(new Piece(ranges, endLocation));
                ranges = new ArrayList<>();
                bytes = 0;
            }
        }
    }
}
