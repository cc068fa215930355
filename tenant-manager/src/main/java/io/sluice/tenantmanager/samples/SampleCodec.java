package io.sluice.tenantmanager.samples;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the samples that nodes send each other.
 *
 * <p>A message looks like {@code {"node":"n1","tenants":{"acme":[512.3, …]}}}.
 */
final class SampleCodec {
    private static final String NODE = "node";
    private static final String TENANTS = "tenants";
    private static final double TENTHS = 10;

    private SampleCodec() {}

    static JsonObject write(String node, List<TenantSample> samples) {
        JsonObject tenants = new JsonObject();
        for (TenantSample sample : samples) {
            JsonArray values = new JsonArray();
            for (double value : sample.values()) {
                values.add(Math.round(value * TENTHS) / TENTHS);
            }
            tenants.put(sample.tenant(), values);
        }
        return new JsonObject().put(NODE, node).put(TENANTS, tenants);
    }

    static String node(JsonObject message) {
        return message.getString(NODE);
    }

    /** Reads the samples from a node of any release. Missing values are 0, and unknown ones are ignored. */
    static List<TenantSample> samples(JsonObject message) {
        List<TenantSample> samples = new ArrayList<>();
        JsonObject tenants = message.getJsonObject(TENANTS);
        for (String tenant : tenants.fieldNames()) {
            JsonArray sent = tenants.getJsonArray(tenant);
            double[] values = new double[SampledMetric.COUNT];
            for (int i = 0; i < Math.min(values.length, sent.size()); i++) {
                values[i] = sent.getDouble(i);
            }
            samples.add(new TenantSample(tenant, values));
        }
        return samples;
    }
}
