/** The log, the bounds and the definitions of a twin, which holds a shard's groups in memory. */
@NullMarked
package io.sluice.queuegroups.shard.memory;

import org.jspecify.annotations.NullMarked;
