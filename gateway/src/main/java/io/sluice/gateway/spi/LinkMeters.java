package io.sluice.gateway.spi;

import io.sluice.metrics.Meters.Counter;

/**
 * The counters of bytes and frames on the client connections of one protocol, in each direction.
 *
 * @param link the protocol's name in the metrics
 */
public record LinkMeters(String link, Counter bytesIn, Counter bytesOut, Counter framesIn, Counter framesOut) {}
