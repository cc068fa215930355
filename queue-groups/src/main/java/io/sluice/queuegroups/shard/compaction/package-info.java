/** The leader reads the keys of compacted streams, and logs which messages go. It also sheds aborted records. */
@NullMarked
package io.sluice.queuegroups.shard.compaction;

import org.jspecify.annotations.NullMarked;
