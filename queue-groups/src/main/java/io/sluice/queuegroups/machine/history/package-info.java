/** Finds the messages that the leader consolidates, and makes their index pages. Changes no state. */
@NullMarked
package io.sluice.queuegroups.machine.history;

import org.jspecify.annotations.NullMarked;
