package io.sluice.log.api.health;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The health report that a node sends to the other nodes, over both the Raft port and the event bus. {@link HealthRule}
 * uses the reports to find healthier nodes and blocked ports.
 *
 * @param problems the node's problems that have lasted long enough to be confirmed
 * @param signs the problems of its disk, state machines or heap to whose thresholds it has recently come close
 * @param heard the nodes whose reports it receives over at least one of the two ports
 * @param heardFully the nodes whose reports it receives over both ports
 * @param cut the running nodes with which it cannot, or recently could not, exchange reports in both directions over
 *     both ports
 * @param leaders the leader of each log for which the node has one
 */
public record Vitals(
        String node,
        List<HealthProblem> problems,
        List<HealthProblem> signs,
        List<String> heard,
        List<String> heardFully,
        List<String> cut,
        Map<String, String> leaders) {

    /** The port over which vitals arrive. */
    public enum Port {
        RAFT,
        BUS
    }

    public boolean canServe() {
        return problems.stream().noneMatch(HealthProblem::isGrave);
    }

    /**
     * Returns the problems as text, the worst first. A stall is listed alone, because it causes most other problems.
     */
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

    /** Parses vitals, and ignores the fields and problems that later releases have added. */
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
