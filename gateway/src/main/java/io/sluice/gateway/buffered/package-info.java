/** Publishes for clients whose protocol has no publish credit. A rate pauses only their sockets (ADR 0099). */
@NullMarked
package io.sluice.gateway.buffered;

import org.jspecify.annotations.NullMarked;
