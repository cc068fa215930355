/** Reads of streams by offset, which a shard's leader serves outside its log. */
@NullMarked
package io.sluice.queuegroups.shard.read;

import org.jspecify.annotations.NullMarked;
