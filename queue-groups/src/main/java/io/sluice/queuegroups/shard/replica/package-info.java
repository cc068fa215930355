/** A shard's machine as its log sees it, on every replica. */
@NullMarked
package io.sluice.queuegroups.shard.replica;

import org.jspecify.annotations.NullMarked;
