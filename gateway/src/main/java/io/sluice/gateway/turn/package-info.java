/** Divides the turns of an event loop among its clients. */
@NullMarked
package io.sluice.gateway.turn;

import org.jspecify.annotations.NullMarked;
