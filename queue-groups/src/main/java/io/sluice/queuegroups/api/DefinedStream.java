package io.sluice.queuegroups.api;

import java.util.Map;

/**
 * A stream as control knows it, also one that can be undeleted. Immutable.
 *
 * @param lastingId by which committed offsets name it
 * @param queueIds by partition
 */
public record DefinedStream(long homeGroupId, long lastingId, Map<Integer, Long> queueIds) {}
