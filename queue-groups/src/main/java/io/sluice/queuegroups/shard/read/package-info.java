/** Reads of streams by offset, which a shard's leader serves outside its log (ADR 0168). */
@NullMarked
package io.sluice.queuegroups.shard.read;

import org.jspecify.annotations.NullMarked;
