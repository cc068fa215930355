/**
 * Stores a log's records in append-only segment files, and finds them by index. This package does not depend on JRaft.
 * {@code SegmentHeader}, {@code RecordCodec} and {@code SegmentTrailer} define the format (ADR 0008).
 */
@NullMarked
package io.sluice.log.segment;

import org.jspecify.annotations.NullMarked;
