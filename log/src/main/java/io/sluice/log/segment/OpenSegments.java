package io.sluice.log.segment;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the open files of a log. Of the sealed segments, to which nothing more is appended, it keeps the most recently
 * used ones open, and closes the others. A closed segment reopens its file when it is read.
 *
 * <p>It never waits for a reader, so each reading thread may keep one more segment open. Safe for any thread.
 */
final class OpenSegments {
    static final int MAX = 16;

    private final Set<Segment> oldestFirst = new LinkedHashSet<>();

    /** Marks a segment as most recently used. Call it after each use, without the segment's lock. */
    synchronized void used(Segment segment) throws IOException {
        oldestFirst.remove(segment);
        oldestFirst.add(segment);
        Iterator<Segment> oldest = oldestFirst.iterator();
        while (oldestFirst.size() > MAX && oldest.hasNext()) {
            if (oldest.next().closeIfUnused()) {
                oldest.remove();
            }
        }
    }
}
