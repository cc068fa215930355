package io.sluice.tenantmanager.lease;

import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;

/**
 * One node's report of its demand for each rate that its clients use heavily. Immutable.
 *
 * @param wants the demands, by the key of their bucket
 */
record DemandReport(String node, Map<String, Want> wants) {
    /** Demands are sent as whole thousandths, so that all nodes compute with the same values. */
    private static final double PER_MILLE = 1_000;

    /**
     * The demand for one rate.
     *
     * @param part the fraction of the rate, up to 1
     * @param cutOff whether the node grants its share without Hazelcast
     */
    record Want(String key, double part, boolean cutOff) {
        Want {
            part = Math.round(part * PER_MILLE) / PER_MILLE;
        }
    }

    DemandReport {
        wants = Map.copyOf(wants);
    }

    double partOf(String key) {
        Want want = wants.get(key);
        return want == null ? RecentDemand.MIN_PART : Math.max(RecentDemand.MIN_PART, want.part);
    }

    boolean isCutOff(String key) {
        Want want = wants.get(key);
        return want != null && want.cutOff;
    }

    JsonObject toJson() {
        JsonObject connected = new JsonObject();
        JsonObject cutOff = new JsonObject();
        wants.forEach((key, want) -> (want.cutOff ? cutOff : connected).put(key, Math.round(want.part * PER_MILLE)));
        return new JsonObject().put("node", node).put("connected", connected).put("cutOff", cutOff);
    }

    static DemandReport of(JsonObject json) {
        Map<String, Want> wants = new HashMap<>();
        read(json.getJsonObject("connected"), false, wants);
        read(json.getJsonObject("cutOff"), true, wants);
        return new DemandReport(json.getString("node"), wants);
    }

    private static void read(JsonObject parts, boolean cutOff, Map<String, Want> wants) {
        for (String key : parts.fieldNames()) {
            wants.put(key, new Want(key, parts.getLong(key) / PER_MILLE, cutOff));
        }
    }
}
