package io.sluice.mixed.table;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Reply;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Deletes all that a run has made, and judges the heap account. Added shards and plans cannot be deleted. */
public final class Cleanup {
    static final String BACKUP = "0123456789abcdef";

    private final Nodes nodes;
    private final List<Long> heldAtStart;

    /** Make it before the run. */
    public Cleanup(Nodes nodes) {
        this.nodes = nodes;
        nodes.closeSockets();
        Eventually.holdsWithin(Duration.ofSeconds(3), () -> held().stream().allMatch(bytes -> bytes == 0));
        heldAtStart = held();
    }

    private List<Long> held() {
        return Reply.rows(nodes.read(0, "/v1/heap"), "nodes").stream()
                .map(node -> node.getLong("heldBytes"))
                .toList();
    }

    public void deleteEverything() {
        nodes.insist(0, "DELETE", "/v1/backups/" + BACKUP, null);
        nodes.insist(0, "DELETE", "/v1/cluster/rebalance", null);
        nodes.insist(0, "DELETE", "/v1/operators/ann", null);
        nodes.insist(0, "PUT", "/v1/encryption", JsonObject.of("enabled", false));
        for (JsonObject tenant : Reply.rows(nodes.read(0, "/v1/tenants"), "tenants")) {
            String path = "/v1/tenants/" + tenant.getString("tenant");
            nodes.insist(0, "PUT", path + "/protection", JsonObject.of("protected", false));
            nodes.insist(0, "DELETE", path + "?purge=true", null);
        }
        for (JsonObject tenant : Reply.rows(nodes.read(0, "/v1/deleted-tenants"), "tenants")) {
            String path = "/v1/deleted-tenants/" + tenant.getString("tenant");
            nodes.insist(0, "POST", path + "/purge?account=" + tenant.getString("account"), null);
        }
        for (int shard = 0; shard < Nodes.SHARD_COUNT; shard++) {
            nodes.insist(0, "POST", "/v1/cluster/roles", JsonObject.of("shard", shard, "role", "general"));
        }
    }

    public void checkHeap() {
        nodes.closeSockets();
        boolean back = Eventually.holdsWithin(Nodes.PATIENCE, () -> {
            List<Long> held = held();
            return held.size() == heldAtStart.size()
                    && IntStream.range(0, held.size()).allMatch(node -> held.get(node) <= heldAtStart.get(node));
        });
        if (!back) {
            throw new Finding(
                    Finding.Rule.HEAP,
                    "the nodes began with " + heldAtStart + " bytes, and end with " + nodes.read(0, "/v1/heap"));
        }
    }
}
