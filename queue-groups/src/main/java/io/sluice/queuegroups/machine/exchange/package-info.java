/** The exchanges and bindings of a queue group, and the search for the queues of a message. */
@NullMarked
package io.sluice.queuegroups.machine.exchange;

import org.jspecify.annotations.NullMarked;
