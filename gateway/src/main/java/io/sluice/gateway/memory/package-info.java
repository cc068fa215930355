/**
 * How much memory the clients of this node may use. A tenant beyond its share is not read from, and its deliveries stay
 * in the log (ADR 0041). Memory is reserved before a message grows (ADR 0180).
 */
@NullMarked
package io.sluice.gateway.memory;

import org.jspecify.annotations.NullMarked;
