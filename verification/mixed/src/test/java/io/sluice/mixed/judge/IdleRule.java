package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Reply;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/**
 * When clients are idle and nothing is due, the logs stop growing, whatever is full, paused, suspended or stalled. And
 * no tenant's heap exceeds its limit and its overdraft.
 */
public final class IdleRule {
    /** Longer than the pause of any retry. */
    private static final Duration SILENCE = Duration.ofMillis(1_500);

    private final Nodes nodes;

    public IdleRule(Nodes nodes) {
        this.nodes = nodes;
    }

    /** Call it while no client sends anything. */
    public void check() {
        if (!Eventually.holdsWithin(Nodes.PATIENCE, this::staysSilent)) {
            throw new Finding(Finding.Rule.IDLE, "the logs keep growing although the clients are idle");
        }
        for (JsonObject node : Reply.rows(nodes.read(0, "/v1/heap"), "nodes")) {
            long limitBytes = node.getLong("limitBytes");
            for (JsonObject tenant : Reply.rows(node, "tenants")) {
                if (tenant.getLong("heldBytes") > limitBytes + limitBytes / 8) {
                    throw new Finding(Finding.Rule.IDLE, "a tenant exceeds its heap limit and overdraft: " + node);
                }
            }
        }
    }

    private boolean staysSilent() {
        long before = entryCount();
        return !Eventually.holdsWithin(SILENCE, () -> entryCount() != before);
    }

    private long entryCount() {
        return nodes.metric("sluice_shard_entries_total", "");
    }
}
