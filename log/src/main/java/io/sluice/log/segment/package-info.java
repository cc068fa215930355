/**
 * Append-only segment files: the log's records on disk, found again by index. Knows nothing of consensus.
 * {@code SegmentHeader}, {@code RecordCodec} and {@code SegmentTrailer} define the format (ADR 0008).
 */
@NullMarked
package io.sluice.log.segment;

import org.jspecify.annotations.NullMarked;
