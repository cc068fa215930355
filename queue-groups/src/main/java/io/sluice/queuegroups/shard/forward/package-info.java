/** Brings the messages of outboxes to their queues, exactly once. */
@NullMarked
package io.sluice.queuegroups.shard.forward;

import org.jspecify.annotations.NullMarked;
