/** A shard's leader: accepts or refuses commands, proposes its own, and recovers from lost bus messages. */
@NullMarked
package io.sluice.queuegroups.shard.leader;

import org.jspecify.annotations.NullMarked;
