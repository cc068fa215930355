package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The source queues of the dead letters in one {@link IndexPage}. An import gives queues new ids, but a page cannot
 * change. So a paged chunk maps the ids in its page to the present ones (docs/adr/0291). Immutable.
 */
final class SourceQueues {
    private static final SourceQueues NONE = new SourceQueues(new TreeMap<>());

    /** The present id of each queue, by its id in the page. */
    private final TreeMap<Long, Long> presentIds;

    private SourceQueues(TreeMap<Long, Long> presentIds) {
        this.presentIds = presentIds;
    }

    /** Returns the source queues of a new page with these runs. */
    static SourceQueues of(List<Run> runs) {
        TreeMap<Long, Long> ids = new TreeMap<>();
        for (Run run : runs) {
            DeadLetterOrigin origin = run.origin();
            if (origin != null) {
                ids.put(origin.queueId(), origin.queueId());
            }
        }
        return new SourceQueues(ids);
    }

    /** Returns a run of the page with the present id of its source queue. */
    Run update(Run paged) {
        DeadLetterOrigin origin = paged.origin();
        if (origin == null) {
            return paged;
        }
        long queueId = Objects.requireNonNull(presentIds.get(origin.queueId()));
        return queueId == origin.queueId() ? paged : paged.withOrigin(origin.withQueueId(queueId));
    }

    /** Writes nothing for a page without dead letters, as all pages are before format version 7. */
    void write(StateWriter out) {
        presentIds.forEach((pagedId, presentId) -> {
            out.varint(pagedId);
            out.zigzag(presentId - pagedId);
        });
    }

    /** Reads all remaining bytes. An import translates the present ids. */
    static SourceQueues read(StateReader in) {
        if (in.remaining() == 0) {
            return NONE;
        }
        TreeMap<Long, Long> ids = new TreeMap<>();
        while (in.remaining() > 0) {
            long pagedId = in.varint();
            ids.put(pagedId, in.queueId(pagedId + in.zigzag()));
        }
        return new SourceQueues(ids);
    }
}
