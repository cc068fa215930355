package io.sluice.gateway.spi;

import io.sluice.queuegroups.api.LinkRead;

/**
 * Identifies the tenant whose stream a link between tenants reads. The link's connection reads that stream instead of
 * the streams of its own tenant.
 */
public record SharedSource(long ownerId, long linkId, LinkRead.Terms terms) {}
