package io.sluice.connect;

import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.client.Delivery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Applies the messages of a capture of many tables strictly as the manual describes them. Keys are named id. */
final class CaptureModel {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Map<Long, JsonNode>> tables = new TreeMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> snapshots = new ArrayList<>();
    private final Predicate<Map<String, Map<Long, JsonNode>>> invariant;
    private boolean open = true;
    private long seq;

    /** @param invariant must hold at each commit */
    CaptureModel(Rig rig, Predicate<Map<String, Map<Long, JsonNode>>> invariant) {
        this.invariant = invariant;
        var unused = rig.watch("g/rows", this::take);
    }

    private synchronized String take(Delivery message) {
        try {
            apply(message, JSON.readTree(message.body()));
        } catch (IOException | RuntimeException | AssertionError e) {
            faults.add(message.headers() + " " + Rig.body(message) + ": " + e);
        }
        return "";
    }

    private void apply(Delivery message, JsonNode body) throws IOException {
        String op = message.headers().get("op");
        if (op.equals("rollback")) {
            seq = 0;
            open = true;
            return;
        }
        long last = seq;
        seq = Long.parseLong(message.headers().get("seq"));
        assertThat(seq == 1 ? op.equals("begin-snapshot") : seq == last + 1).isTrue();
        Map<Long, JsonNode> rows = tables.get(message.key());
        long id = body.path("id").asLong();
        open = !op.equals("commit");
        switch (op) {
            case "begin-snapshot", "truncate" ->
                body.get("tables").forEach(table -> {
                    tables.put(table.asText(), new TreeMap<>());
                    if (!op.equals("truncate")) {
                        snapshots.add(table.asText().replace("public.", ""));
                    }
                });
            case "table" ->
                body.get("columns")
                        .forEach(column -> rows.values()
                                .forEach(row -> ((ObjectNode) row)
                                        .putIfAbsent(column.get("name").asText(), JSON.nullNode())));
            case "snapshot", "insert" -> assertThat(rows.put(id, body)).isNull();
            case "update" -> {
                String oldKey = message.headers().get("old-key");
                rows.remove(
                        oldKey == null ? id : JSON.readTree(oldKey).get("id").asLong());
                assertThat(rows.put(id, body)).isNull();
            }
            case "delete" -> rows.remove(id);
            case "forget" -> tables.remove(message.key());
            case "commit" -> assertThat(invariant.test(tables)).isTrue();
            default -> assertThat(op).isEqualTo("end-snapshot");
        }
    }

    /** Waits until it equals these tables, and returns those that have had a snapshot since the last call. */
    List<String> awaitEqual(String jdbc, String... names) throws Exception {
        Map<String, Map<Long, JsonNode>> expected = new TreeMap<>();
        for (String name : names) {
            Map<Long, JsonNode> rows = new TreeMap<>();
            for (String row : sql(jdbc, "SELECT to_json(t) FROM " + name + " t")) {
                rows.put(JSON.readTree(row).get("id").asLong(), JSON.readTree(row));
            }
            expected.put("public." + name.replace("ONLY ", ""), rows);
        }
        eventually(() -> {
            synchronized (this) {
                assertThat(tables).as("faults: %s", faults).isEqualTo(expected);
                return assertThat(open).isFalse();
            }
        });
        synchronized (this) {
            assertThat(faults).isEmpty();
            List<String> taken = snapshots.stream().distinct().toList();
            snapshots.clear();
            return taken;
        }
    }
}
