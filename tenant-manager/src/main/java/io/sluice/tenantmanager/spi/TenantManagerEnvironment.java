package io.sluice.tenantmanager.spi;

import io.sluice.config.HeapAccount;
import io.sluice.log.api.LogNode;
import io.sluice.metrics.ReadableMeters;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.vertx.core.Vertx;

/**
 * The dependencies that the node gives to the tenant manager. The caller owns and closes them.
 *
 * @param tokens the source of the token buckets for rate limits
 * @param keys the cluster's secret, which is the same on all nodes
 */
public record TenantManagerEnvironment(
        LogNode logs,
        Vertx vertx,
        DataShards shards,
        ClusterView cluster,
        ReadableMeters meters,
        TokenSource tokens,
        ClusterKeys keys,
        HeapAccount heap) {}
