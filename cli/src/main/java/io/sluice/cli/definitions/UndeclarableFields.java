package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import java.util.List;
import java.util.Map;

/**
 * Refuses what a PUT may contain but a file must not. The server ignores read-only fields, so a file with one would
 * never come true. A blank list may be the rest of a failed template, and pruning would take it for an empty one.
 */
final class UndeclarableFields {
    private static final Map<String, List<String>> READ_ONLY = Map.of(
            "",
            List.of(
                    "account",
                    "assume",
                    "suspended",
                    "created",
                    "changed",
                    "groupCount",
                    "queueCount",
                    "published",
                    "waiting",
                    "effectiveCompression",
                    "endpoints"),
            "groups",
            List.of("shard", "status"),
            "queues",
            List.of("status", "mergesInto"),
            "keys",
            List.of("created", "rotated", "oldSecretEnds", "madeBy", "reason", "expires"),
            "placement",
            List.of("tenant", "status", "shard", "next", "stalled"));
    private static final Map<String, List<String>> LISTS =
            Map.of("", List.of("groups", "keys", "limitRules", "offers", "links"), "groups", List.of("queues"));

    private final String place;
    private final boolean printed;

    /** @param place of the document, for errors @param printed whether it is what {@code tenant get --json} prints */
    UndeclarableFields(String place, boolean printed) {
        this.place = place;
        this.printed = printed;
    }

    void check(JsonNode tenant) {
        check("", "", tenant);
        check("placement", "placement.", tenant.path("placement"));
        tenant.path("keys").forEach(key -> check("keys", path("keys", key), key));
        for (JsonNode group : tenant.path("groups")) {
            String path = path("groups", group);
            check("groups", path, group);
            group.path("queues").forEach(queue -> check("queues", path + path("queues", queue), queue));
        }
    }

    private void check(String owner, String path, JsonNode object) {
        for (String field : READ_ONLY.getOrDefault(owner, List.of())) {
            if (!printed && object.has(field)) {
                throw mistake(path + field + " cannot be set in a file: remove it");
            }
        }
        for (String field : LISTS.getOrDefault(owner, List.of())) {
            if (object.path(field).isNull()) {
                throw mistake(path + field + " has no value: list its entries, or write [] for none");
            }
        }
    }

    private static String path(String list, JsonNode item) {
        return list + "[" + item.path("name").asText() + "].";
    }

    private CliException mistake(String problem) {
        return new CliException(Printer.plain(place + ": " + problem));
    }
}
