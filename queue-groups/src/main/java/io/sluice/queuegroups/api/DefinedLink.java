package io.sluice.queuegroups.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A link as the control shard defines it, for a recovery. Immutable.
 *
 * @param name for people
 * @param queueIds the queue id of each partition of its source, by partition number; null if the source is erased
 */
public record DefinedLink(
        long linkId, String name, @Nullable Map<Integer, Long> queueIds) {}
