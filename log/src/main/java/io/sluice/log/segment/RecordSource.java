package io.sluice.log.segment;

import org.jspecify.annotations.Nullable;

/** Fetches from the other replicas an entry whose local copy is damaged. */
@FunctionalInterface
public interface RecordSource {
    /** Returns another replica's copy of the entry, or null if no reachable replica has it. Blocks. */
    @Nullable
    LogRecord fetch(long index);
}
