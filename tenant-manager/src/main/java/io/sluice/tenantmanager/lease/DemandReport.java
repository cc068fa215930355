package io.sluice.tenantmanager.lease;

import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;

/**
 * One node's report of its <i>demand</i> for each rate limit: the fraction of the rate that its clients need. It omits
 * rates that they hardly use. The {@link DemandBoard} divides the rates among the nodes by these reports while
 * Hazelcast is unavailable. Immutable.
 *
 * @param demands the demands, by the key of their bucket, which is {@code tenantId/limit}
 */
record DemandReport(String node, Map<String, Demand> demands) {
    /** Demands are sent as whole thousandths, so that all nodes compute with the same values. */
    private static final double PER_MILLE = 1_000;

    /**
     * The demand for one rate.
     *
     * @param part the fraction of the rate, up to 1
     * @param cutOff whether the node cannot use the bucket in Hazelcast, and so grants only its share of the rate
     */
    record Demand(String key, double part, boolean cutOff) {
        Demand {
            part = Math.round(part * PER_MILLE) / PER_MILLE;
        }
    }

    DemandReport {
        demands = Map.copyOf(demands);
    }

    double partOf(String key) {
        Demand demand = demands.get(key);
        return demand == null ? RecentDemand.MIN_PART : Math.max(RecentDemand.MIN_PART, demand.part);
    }

    boolean isCutOff(String key) {
        Demand demand = demands.get(key);
        return demand != null && demand.cutOff;
    }

    JsonObject toJson() {
        JsonObject connected = new JsonObject();
        JsonObject cutOff = new JsonObject();
        demands.forEach(
                (key, demand) -> (demand.cutOff ? cutOff : connected).put(key, Math.round(demand.part * PER_MILLE)));
        return new JsonObject().put("node", node).put("connected", connected).put("cutOff", cutOff);
    }

    static DemandReport of(JsonObject json) {
        Map<String, Demand> demands = new HashMap<>();
        read(json.getJsonObject("connected"), false, demands);
        read(json.getJsonObject("cutOff"), true, demands);
        return new DemandReport(json.getString("node"), demands);
    }

    private static void read(JsonObject parts, boolean cutOff, Map<String, Demand> demands) {
        for (String key : parts.fieldNames()) {
            demands.put(key, new Demand(key, parts.getLong(key) / PER_MILLE, cutOff));
        }
    }
}
