/** The scheduled and the prepared messages of one queue, and the outcomes that the queue remembers for them. */
@NullMarked
package io.sluice.queuegroups.machine.queue.deferred;

import org.jspecify.annotations.NullMarked;
