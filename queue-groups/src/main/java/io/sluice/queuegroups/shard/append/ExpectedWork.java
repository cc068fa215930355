package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import it.unimi.dsi.fastutil.longs.Long2IntOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongOpenHashSet;
import java.util.function.LongPredicate;

/**
 * Estimates what the commands of consumers cost in addition to their size. A SUBSCRIBE has a hundred bytes, but may
 * deliver a thousand runs, which takes as long as applying megabytes of publishes. The number of runs is known only
 * afterwards, so each such command counts as much as the most expensive recent one of its tenant. A SETTLE counts less
 * if it names few messages: each settled message leaves, and frees credit for one more delivery.
 *
 * <p>In the same way, a PUBLISH counts the steps that selectors recently took for a PUBLISH of its tenant.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class ExpectedWork {
    /** A run takes about as long as a small command. */
    static final int RUN_BYTES = 128;

    /**
     * A client that subscribes to many queues is not held up for the sake of one large queue among them: the memory of
     * it is gone after some 60 entries.
     */
    private static final int FADING = 16;

    private static final int MAX_RUNS = 1 << 16;
    private static final int STEPS_PER_BYTE = 2;

    /** However small, a DROP may decode and seal some chunks. */
    private static final int DROP_BYTES = 8 << 10;

    private final Long2IntOpenHashMap runs = new Long2IntOpenHashMap();

    private final Long2IntOpenHashMap routingBytes = new Long2IntOpenHashMap();
    private final LongOpenHashSet charged = new LongOpenHashSet();

    int bytes(ShardCommand command) {
        if (command.type() == CommandType.PUBLISH) {
            return routingBytes.get(command.tenantId());
        }
        if (command.type() == CommandType.DROP) {
            return DROP_BYTES;
        }
        if (!command.type().changesDeliveries()) {
            return 0;
        }
        int max = runs.get(command.tenantId());
        return RUN_BYTES
                * switch (command.type()) {
                    case SETTLE -> (int) Math.min(max, 2 * SettleCommand.tagsOf(command, max));
                    case SETTLE_RECEIPTS -> Math.min(max, 2 * SettleReceiptsCommand.countOf(command));
                    default -> max;
                };
    }

    /** An entry with such commands of the tenant was applied. @param maxRuns the most runs that one touched */
    void applied(long tenantId, int maxRuns) {
        int before = runs.get(tenantId);
        int now = Math.max(Math.min(maxRuns, MAX_RUNS), before - (before + FADING - 1) / FADING);
        if (now == 0) {
            runs.remove(tenantId);
        } else {
            runs.put(tenantId, now);
        }
    }

    void forgetTenants(LongPredicate which) {
        runs.keySet().removeIf(which);
    }

    /** An entry was applied in which selectors took so many steps for one PUBLISH of the tenant. */
    void routed(long tenantId, long maxSteps) {
        routingBytes.mergeInt(tenantId, (int) (maxSteps / STEPS_PER_BYTE), Math::max);
    }

    /** The command is on its way into an entry. */
    void taken(ShardCommand command) {
        if (command.type() == CommandType.PUBLISH && routingBytes.containsKey(command.tenantId())) {
            charged.add(command.tenantId());
        }
    }

    /** After each entry. A tenant whose publishes meet no more selectors soon pays for none. */
    void fadeRouting() {
        for (long tenantId : charged) {
            int left = routingBytes.remove(tenantId) / 4 * 3;
            if (left > 0) {
                routingBytes.put(tenantId, left);
            }
        }
        charged.clear();
    }
}
