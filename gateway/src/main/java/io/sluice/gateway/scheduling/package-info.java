/** Divides the time of an event loop among its clients. A <em>turn</em> is one iteration of the event loop. */
@NullMarked
package io.sluice.gateway.scheduling;

import org.jspecify.annotations.NullMarked;
