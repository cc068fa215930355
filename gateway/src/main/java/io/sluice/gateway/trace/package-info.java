/** Follows single messages: their recent events for people, and spans for a collector. */
@NullMarked
package io.sluice.gateway.trace;

import org.jspecify.annotations.NullMarked;
