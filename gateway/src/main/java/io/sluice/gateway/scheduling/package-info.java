/** Divides the turns of an event loop among its clients. */
@NullMarked
package io.sluice.gateway.scheduling;

import org.jspecify.annotations.NullMarked;
