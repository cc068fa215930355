package io.sluice.gateway.spi;

/** The other tenant whose stream the connection of a link reads, in place of the streams of its own tenant. */
public record SharedSource(long ownerId, long linkId) {}
