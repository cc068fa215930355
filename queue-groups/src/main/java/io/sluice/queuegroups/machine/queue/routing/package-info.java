/** Stores one publish or dead letter in several queues (ADR 0097, ADR 0098). */
@NullMarked
package io.sluice.queuegroups.machine.queue.routing;

import org.jspecify.annotations.NullMarked;
