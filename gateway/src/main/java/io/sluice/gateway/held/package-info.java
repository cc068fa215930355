/** Publishes for clients whose protocol has no publish credit. */
@NullMarked
package io.sluice.gateway.held;

import org.jspecify.annotations.NullMarked;
