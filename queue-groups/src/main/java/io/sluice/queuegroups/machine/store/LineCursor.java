package io.sluice.queuegroups.machine.store;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Finds runs of a line by position. Whoever asks for one after the other has no chunk decoded twice. Follows from the
 * positions asked for.
 */
public final class LineCursor {
    private final Line line;
    private @Nullable Run run;
    private @Nullable Iterator<Run> chunk;
    private long asked;
    private int edits;

    public LineCursor(Line line) {
        this.line = line;
    }

    /** The run that has the message at the position, or else the next one; null at the end. */
    @Nullable
    public Run at(long position) {
        if (edits != line.edits() || position < asked) {
            edits = line.edits();
            run = null;
            chunk = null;
        }
        asked = position;
        if (run == null || run.endPosition() <= position) {
            run = find(position);
        }
        return run;
    }

    private @Nullable Run find(long position) {
        Run next = next(position);
        if (next != null) {
            return next;
        }
        Chunk found = line.chunk(position);
        if (found != null && found.isPaged() && position <= found.startPosition()) {
            chunk = null;
            return found.first();
        }
        chunk = found == null ? null : found.iterator(position);
        return found == null ? line.inTail(position) : next(position);
    }

    private @Nullable Run next(long position) {
        while (chunk != null && chunk.hasNext()) {
            Run next = chunk.next();
            if (next.endPosition() > position) {
                return next;
            }
        }
        return null;
    }
}
