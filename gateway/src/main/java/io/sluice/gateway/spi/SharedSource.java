package io.sluice.gateway.spi;

import io.sluice.queuegroups.api.LinkRead;

/**
 * Identifies another tenant whose stream an internal connection may read. A tenant can offer a stream to another
 * tenant, and a <em>link</em> then copies it into a queue of that tenant. The link's connection reads the owner's
 * stream instead of the streams of its own tenant.
 *
 * @param ownerId the id of the tenant that owns the stream
 * @param terms the offer and its filter, which the shard checks at each read
 */
public record SharedSource(long ownerId, long linkId, LinkRead.Terms terms) {}
