package io.sluice.log.segment;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a {@link SegmentStore}, and the lookup of the segment that contains an index. Several segments can
 * contain the same index, so they have a precedence.
 *
 * <p><em>Own</em> segments were written by this store. They are ordered, and a later one supersedes the same indexes in
 * earlier ones. <em>Installed</em> segments came with a snapshot. All their entries are committed, so they supersede
 * any own segment.
 *
 * <p>Safe for any thread: changes are synchronized, and readers always see a consistent list.
 */
final class SegmentList {
    final OpenSegments open = new OpenSegments();

    private final List<Segment> installed = new ArrayList<>();
    private final List<Segment> own = new ArrayList<>();
    private final Map<String, Segment> byName = new HashMap<>();

    /** How many segments share each file, by the random number that identifies the file's content. */
    private final Map<Long, Integer> countByGeneration = new HashMap<>();

    private volatile long fileBytes;
    private volatile int count;

    /** Null after a change, until a reader needs it. */
    private volatile @Nullable SegmentSearch search;

    synchronized List<Segment> all() {
        return joined(installed, own);
    }

    synchronized List<Segment> own() {
        return List.copyOf(own);
    }

    private static List<Segment> joined(List<Segment> first, List<Segment> second) {
        List<Segment> joined = new ArrayList<>(first);
        joined.addAll(second);
        return joined;
    }

    int count() {
        return count;
    }

    /** Returns the size of all files. A file that several segments share is counted once. */
    long fileBytes() {
        return fileBytes;
    }

    synchronized boolean containsGeneration(long generation) {
        return countByGeneration.containsKey(generation);
    }

    synchronized @Nullable Segment named(String name) {
        return byName.get(name);
    }

    /** Adds the next own segment, and applies its truncations to the earlier segments. */
    synchronized void add(Segment segment) {
        cut(segment.content.lowestKept());
        if (!segment.offsets().isEmpty()) {
            cut(segment.offsets().first() - 1);
        }
        own.add(segment);
        added(segment);
    }

    /**
     * Adds a segment that came with a snapshot. Its truncations are ignored, because they refer to the segments of the
     * replica that wrote it.
     */
    synchronized void install(Segment segment) {
        installed.add(segment);
        added(segment);
    }

    private void added(Segment segment) {
        byName.put(segment.name(), segment);
        boolean newFile = countByGeneration.merge(segment.header.generation(), 1, Integer::sum) == 1;
        changed(newFile ? segment.header.sizeBytes() : 0);
    }

    synchronized void remove(Segment segment) {
        (segment.isInstalled() ? installed : own).remove(segment);
        byName.remove(segment.name());
        Integer left =
                countByGeneration.computeIfPresent(segment.header.generation(), (any, n) -> n == 1 ? null : n - 1);
        changed(left == null ? -segment.header.sizeBytes() : 0);
    }

    private synchronized void changed(long moreBytes) {
        fileBytes += moreBytes;
        count = installed.size() + own.size();
        search = null;
    }

    /** Removes the entries above an index from every own segment. */
    synchronized void cut(long lastKept) {
        for (int i = own.size() - 1; i >= 0; i--) {
            OffsetIndex offsets = own.get(i).offsets();
            offsets.cut(lastKept);
            if (!offsets.isEmpty()) {
                // Earlier segments end before this one begins.
                return;
            }
        }
    }

    /** Returns the segment that contains the valid entry with an index, or null. */
    @Nullable
    Segment find(long index) {
        SegmentSearch now = search;
        return (now == null ? newSearch() : now).find(index);
    }

    private synchronized SegmentSearch newSearch() {
        if (search == null) {
            search = new SegmentSearch(joined(own, installed));
        }
        return search;
    }

    /** Returns the last index in the own segments, or 0 if they are empty. */
    long lastIndex() {
        List<Segment> segments = own();
        for (int i = segments.size() - 1; i >= 0; i--) {
            if (!segments.get(i).offsets().isEmpty()) {
                return segments.get(i).offsets().last();
            }
        }
        return 0;
    }
}
