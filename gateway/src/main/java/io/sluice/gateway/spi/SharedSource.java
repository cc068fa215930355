package io.sluice.gateway.spi;

import io.sluice.queuegroups.api.LinkRead;

/** The other tenant whose stream the connection of a link reads, in place of the streams of its own tenant. */
public record SharedSource(long ownerId, long linkId, LinkRead.Terms terms) {}
