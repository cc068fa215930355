/**
 * Rate limits that apply to the sum over all nodes. Each node leases tokens from Bucket4j's buckets in Hazelcast, which
 * it reaches through {@link io.sluice.tenantmanager.spi.ClusterBuckets}, and spends them locally.
 */
@NullMarked
package io.sluice.tenantmanager.lease;

import org.jspecify.annotations.NullMarked;
