package io.sluice.gateway.shards;

import io.sluice.gateway.spi.LoopTurn;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import it.unimi.dsi.fastutil.longs.Long2IntOpenHashMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches the settlements (acks and nacks) of pulled messages for all clients of one event loop. A client names such a
 * message by its <em>receipt</em>, like a receipt handle of SQS. At the end of each iteration of the event loop, each
 * queue group's settlements are sent to its shard, in commands of up to {@link #MAX_IN_COMMAND}. <em>Confined to:</em>
 * one event loop.
 */
public final class ReceiptSettles {
    /** The limit for one tenant's settlements in flight. One call may exceed it if nothing else is in flight. */
    private static final int MAX_OF_TENANT = 20_000;

    private static final int MAX_IN_COMMAND = 2_000;

    private final ShardLink shards;
    private final LoopTurn turn;
    private final Long2IntOpenHashMap counts = new Long2IntOpenHashMap();
    private Map<Route, List<Waiting>> gathered = new LinkedHashMap<>();

    /**
     * A settlement that waits for its outcome.
     *
     * @param outcome see {@link #settle}
     */
    record Waiting(Settlement settlement, @Nullable FailureReason failure, Consumer<@Nullable Boolean> outcome) {}

    public ReceiptSettles(ShardLink shards, LoopTurn turn) {
        this.shards = shards;
        this.turn = turn;
    }

    /**
     * Counts settlements towards the tenant's limit, until {@link #release} is called. Returns false, and counts
     * nothing, if the tenant has too many in flight.
     */
    public boolean reserve(long tenantId, int count) {
        int now = counts.get(tenantId);
        if (now > 0 && now + count > MAX_OF_TENANT) {
            return false;
        }
        counts.put(tenantId, now + count);
        return true;
    }

    public void release(long tenantId, int count) {
        if (counts.addTo(tenantId, -count) == count) {
            counts.remove(tenantId);
        }
    }

    /**
     * Sends a settlement at the end of this iteration of the event loop.
     *
     * @param outcome receives true if the receipt was still valid and the message is now settled, false if it was not,
     *     or null if the shard does not respond
     */
    public void settle(
            Route route, Settlement settlement, @Nullable FailureReason failure, Consumer<@Nullable Boolean> outcome) {
        if (gathered.isEmpty()) {
            turn.atEnd(this::flush);
        }
        gathered.computeIfAbsent(route, to -> new ArrayList<>()).add(new Waiting(settlement, failure, outcome));
    }

    private void flush() {
        Map<Route, List<Waiting>> batches = gathered;
        gathered = new LinkedHashMap<>();
        batches.forEach((route, all) -> {
            int from = 0;
            Set<FailureReason> reasons = new HashSet<>();
            for (int end = 1; end <= all.size(); end++) {
                FailureReason failure = all.get(end - 1).failure;
                if (failure != null) {
                    reasons.add(failure);
                }
                if (end == all.size() || end - from == MAX_IN_COMMAND || reasons.size() == FailureReasons.MAX_COUNT) {
                    new ReceiptBatch(shards, route, all.subList(from, end)).send();
                    from = end;
                    reasons.clear();
                }
            }
        });
    }
}
