/**
 * Starts the shards of a node. {@code ShardReplica} has the log and the machine, {@code ShardParts} builds the rest
 * around them, and {@code ShardRequests} receives from the event bus.
 */
@NullMarked
package io.sluice.queuegroups.shard;

import org.jspecify.annotations.NullMarked;
