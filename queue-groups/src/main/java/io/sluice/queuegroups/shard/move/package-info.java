/** Moves a group to another shard. */
@NullMarked
package io.sluice.queuegroups.shard.move;

import org.jspecify.annotations.NullMarked;
