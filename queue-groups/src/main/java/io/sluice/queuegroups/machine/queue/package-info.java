/**
 * The queues of a group. Each form is a {@code Queue}, with its parts in {@code work}, {@code topic} or {@code keyed}.
 * Messages for another shard wait in {@code Outboxes}, and arrive through {@code Inboxes} (ADR 0088).
 */
@NullMarked
package io.sluice.queuegroups.machine.queue;

import org.jspecify.annotations.NullMarked;
