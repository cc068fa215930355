/** Starts the shards of a node: puts the parts of each together, and connects it to the event bus. */
@NullMarked
package io.sluice.queuegroups.shard;

import org.jspecify.annotations.NullMarked;
