package io.sluice.tenantmanager.samples;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stores the last {@link TenantSample}s that each node has sent, and sums them for each tenant into values for the
 * whole cluster. A node that has sent nothing for 3.5 seconds no longer counts. Safe for any thread.
 */
final class ClusterSamples {
    /** A node's samples expire after three missed ones. */
    private static final long EXPIRY_NS = 3_500_000_000L;

    private final Map<String, Received> nodes = new HashMap<>();

    private record Received(long atNs, List<TenantSample> tenants) {}

    synchronized void take(String node, List<TenantSample> tenants, long nowNs) {
        nodes.put(node, new Received(nowNs, tenants));
    }

    /** Returns the sums of the active tenants, sorted by name. */
    synchronized List<TenantSample> tenants(long nowNs) {
        nodes.values().removeIf(node -> nowNs - node.atNs() > EXPIRY_NS);
        Map<String, double[]> sums = new TreeMap<>();
        for (Received node : nodes.values()) {
            for (TenantSample tenant : node.tenants()) {
                add(sums.computeIfAbsent(tenant.tenant(), any -> new double[SampledMetric.COUNT]), tenant);
            }
        }
        List<TenantSample> tenants = new ArrayList<>();
        sums.forEach((tenant, values) -> tenants.add(new TenantSample(tenant, values)));
        return tenants;
    }

    /**
     * Adds one node's sample to a sum. For the time of throttling it takes the maximum, since several nodes may
     * throttle a tenant at once.
     */
    private static void add(double[] sum, TenantSample tenant) {
        for (SampledMetric metric : SampledMetric.values()) {
            int i = metric.ordinal();
            double value = tenant.get(metric);
            sum[i] = metric.kind() == SampledMetric.Kind.THROTTLED_MS ? Math.max(sum[i], value) : sum[i] + value;
        }
    }
}
