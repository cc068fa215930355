package io.sluice.tenantmanager.lists;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.sluice.tenantmanager.spi.NodeLinks;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the status of links from the nodes that run them, through {@link NodeLists}. A <em>link</em> copies one
 * tenant's stream into a queue of another tenant. Safe for any thread.
 */
public record LinkList(NodeLists lists) {
    private static final String LIST = "links";
    private static final ObjectMapper MAPPER =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    public void serve(NodeLinks links) {
        lists.serve(LIST, query -> {
            JsonArray rows = new JsonArray();
            for (Object each : query.getJsonArray("ids")) {
                long id = ((Number) each).longValue();
                LinkStatus status = links.status(id);
                if (status != null) {
                    rows.add(JsonObject.of(
                            "id", id, "status", MAPPER.valueToTree(status).toString()));
                }
            }
            return Future.succeededFuture(rows);
        });
    }

    /** Returns the status by link id. A link is missing if no node that responds runs it. */
    public Future<Map<Long, LinkStatus>> find(List<Long> linkIds) {
        return linkIds.isEmpty()
                ? Future.succeededFuture(Map.of())
                : lists.ask(LIST, JsonObject.of("ids", new JsonArray(linkIds))).map(LinkList::newest);
    }

    /** Returns the newest status of each link. After a change of leader, two nodes may run a link for a moment. */
    private static Map<Long, LinkStatus> newest(NodeLists.Answer answer) {
        Map<Long, LinkStatus> found = new HashMap<>();
        for (JsonObject row : answer.rows()) {
            found.merge(
                    row.getLong("id"),
                    decode(row.getString("status")),
                    (one, other) -> lookedMs(one) >= lookedMs(other) ? one : other);
        }
        return found;
    }

    private static LinkStatus decode(String json) {
        try {
            return MAPPER.readValue(json, LinkStatus.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("a node sent an unreadable status of a link", e);
        }
    }

    private static long lookedMs(LinkStatus status) {
        LinkStatus.Progress progress = status.progress();
        return progress == null ? 0 : progress.lookedMs();
    }
}
