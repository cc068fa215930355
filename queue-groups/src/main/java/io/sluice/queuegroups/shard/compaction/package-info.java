/** The leader reads the keys of compacted streams, and logs which messages go. */
@NullMarked
package io.sluice.queuegroups.shard.compaction;

import org.jspecify.annotations.NullMarked;
