/**
 * Compresses the entries of a shard's log, and decompresses them for the machine and for readers (docs/adr/0269).
 *
 * <p>Start with {@link CompressedEntry}, which defines the layout. The leader writes it with {@link EntryCompressor},
 * and a replica reads it through {@link PlainEntries}. {@link CompressionRatios} converts plain bytes to bytes on disk.
 */
@NullMarked
package io.sluice.queuegroups.shard.compress;

import org.jspecify.annotations.NullMarked;
