/** Brings the messages of outboxes to their queues, exactly once (ADR 0088, ADR 0162). */
@NullMarked
package io.sluice.queuegroups.shard.forward;

import org.jspecify.annotations.NullMarked;
