/**
 * Copies streams from another cluster, the <em>source</em>, to the connector's own, the <em>target</em> (ADR 0274).
 *
 * <p>A {@link io.sluice.connect.mirror.Mirror} finds the streams, and runs a {@code StreamCopier} for each. The copier
 * commits the messages of its {@code PartitionReader}s together with its {@code StreamPosition}. {@code SourceStream}
 * and {@code TargetStream} check that both ends still fit that position.
 */
@NullMarked
package io.sluice.connect.mirror;

import org.jspecify.annotations.NullMarked;
