/**
 * Buffers the publishes of clients whose protocol has no publish credit, until their producers have credit. A rate
 * limit pauses only the sockets of these clients (ADR 0099).
 */
@NullMarked
package io.sluice.gateway.buffered;

import org.jspecify.annotations.NullMarked;
