/**
 * Flow control for each tenant's publishes and deliveries: credit, windows, and the pauses of rate limits. A client
 * over its rate gets no further credit, but its socket is still read, because its acks arrive there (ADR 0038).
 */
@NullMarked
package io.sluice.gateway.flow;

import org.jspecify.annotations.NullMarked;
