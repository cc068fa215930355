/**
 * How much a tenant may send and take: credit, windows, and the pauses that rate limits ask for. A client over its rate
 * gets no further credit, but its socket is still read, since acks arrive on it (ADR 0038).
 */
@NullMarked
package io.sluice.gateway.flow;

import org.jspecify.annotations.NullMarked;
