package io.sluice.log.api.health;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a node tells the others of its health, over both the Raft port and the bus.
 *
 * @param problems that are confirmed
 * @param signs problems of its disk, machines or heap that it was near to lately
 * @param heard nodes whose vitals arrive over at least one port
 * @param heardFully nodes whose vitals arrive over both
 * @param cut running nodes to which its link is, or lately was, incomplete
 * @param leaders by log, where it knows one
 */
public record Vitals(
        String node,
        List<HealthProblem> problems,
        List<HealthProblem> signs,
        List<String> heard,
        List<String> heardFully,
        List<String> cut,
        Map<String, String> leaders) {

    /** How vitals arrive. */
    public enum Port {
        RAFT,
        BUS
    }

    public boolean canServe() {
        return problems.stream().noneMatch(HealthProblem::isGrave);
    }

    /** The problems in words, the worst first. A stall stands alone, since it causes most of the others. */
    public List<String> reasons() {
        return problems.stream()
                .limit(problems.stream().anyMatch(HealthProblem::isStall) ? 1 : problems.size())
                .map(each -> each == HealthProblem.LINK_CUT ? each.text() + " " + String.join(", ", cut) : each.text())
                .toList();
    }

    public JsonObject toJson() {
        return new JsonObject()
                .put("node", node)
                .put("ailments", labels(problems))
                .put("signs", labels(signs))
                .put("heard", new JsonArray(heard))
                .put("heardFully", new JsonArray(heardFully))
                .put("cut", new JsonArray(cut))
                .put("leaders", new JsonObject(new TreeMap<String, Object>(leaders)));
    }

    /** Skips the fields and problems of later releases. */
    public static Vitals of(JsonObject json) {
        Map<String, String> leaders = new TreeMap<>();
        json.getJsonObject("leaders", new JsonObject())
                .forEach(log -> leaders.put(log.getKey(), String.valueOf(log.getValue())));
        return new Vitals(
                json.getString("node", ""),
                labelled(strings(json, "ailments")),
                labelled(strings(json, "signs")),
                strings(json, "heard"),
                strings(json, "heardFully"),
                strings(json, "cut"),
                leaders);
    }

    private static JsonArray labels(List<HealthProblem> problems) {
        return new JsonArray(problems.stream().map(HealthProblem::label).toList());
    }

    private static List<HealthProblem> labelled(List<String> labels) {
        return Stream.of(HealthProblem.values())
                .filter(each -> labels.contains(each.label()))
                .toList();
    }

    private static List<String> strings(JsonObject json, String field) {
        return json.getJsonArray(field, new JsonArray()).stream()
                .map(String::valueOf)
                .toList();
    }
}
