package io.sluice.log.segment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the segment that contains a log index, by binary search. Segments may overlap, and then the later one in the
 * given list wins. {@link SegmentList} builds a new instance after a segment is added or removed.
 *
 * <p>An instance stays correct while entries are appended or truncated. A sealed segment gets no further entries, so
 * its range only shrinks, and every search checks the unsealed segment. Safe for any thread.
 */
final class SegmentSearch {
    private final List<Span> unsealed = new ArrayList<>(1);
    private final List<Span> byFirstIndex = new ArrayList<>();

    /** For each element of {@link #byFirstIndex}, the highest index in that segment or an earlier element. */
    private final long[] reach;

    private record Span(Segment segment, int rank, long firstIndex) {}

    /** @param segments the segments, ordered so that a later one supersedes the earlier ones */
    SegmentSearch(List<Segment> segments) {
        for (int rank = 0; rank < segments.size(); rank++) {
            Segment segment = segments.get(rank);
            List<Span> spans = segment.isSealed() ? byFirstIndex : unsealed;
            spans.add(new Span(segment, rank, segment.offsets().first()));
        }
        byFirstIndex.sort(Comparator.comparingLong(Span::firstIndex));
        reach = new long[byFirstIndex.size()];
        for (int i = 0; i < reach.length; i++) {
            reach[i] = Math.max(
                    i == 0 ? 0 : reach[i - 1],
                    byFirstIndex.get(i).segment.offsets().last());
        }
    }

    @Nullable
    Segment find(long index) {
        Span best = null;
        for (Span span : unsealed) {
            best = better(best, span, index);
        }
        for (int i = countUpTo(index) - 1; i >= 0 && reach[i] >= index; i--) {
            best = better(best, byFirstIndex.get(i), index);
        }
        return best == null ? null : best.segment;
    }

    private static @Nullable Span better(@Nullable Span best, Span other, long index) {
        return (best == null || other.rank > best.rank)
                        && other.segment.offsets().contains(index)
                ? other
                : best;
    }

    private int countUpTo(long index) {
        int low = 0;
        int high = reach.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (byFirstIndex.get(middle).firstIndex <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
