package io.sluice.queuegroups.shard.append;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.ShardCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A fair queue, and ways to fill it and take entries from it. */
abstract class FairQueueFixture {
    static final int ENTRY_BYTES = 256 * 1024;

    final Map<Long, Integer> weights = new HashMap<>();
    long nowMs;
    final HeavyTenants heavy = new HeavyTenants(new Contention(() -> nowMs * 1_000_000));
    final FairQueue queue = new FairQueue(16 * 1024, tenant -> weights.getOrDefault(tenant, 1), heavy);

    void flood(long... tenants) {
        for (long tenant : tenants) {
            for (int i = 0; i < 5_000; i++) {
                add(tenant, i, 960);
            }
        }
    }

    void add(long tenant, long sender, int bytes) {
        add(tenant, sender, bytes, CommandType.SETTLE);
    }

    void add(long tenant, long sender, int bytes, CommandType type) {
        queue.add(new Pending(command(tenant, sender, bytes, type), null));
    }

    Map<Long, Long> bytesByTenant(int entries) {
        Map<Long, Long> bytes = new HashMap<>();
        for (int i = 0; i < entries; i++) {
            entry().forEach(c -> bytes.merge(c.tenantId(), (long) c.costBytes(), Long::sum));
        }
        return bytes;
    }

    List<ShardCommand> entry() {
        return take(ENTRY_BYTES);
    }

    /** As the proposer does: the first command whatever its size, then what fits. */
    List<ShardCommand> take(int room) {
        List<ShardCommand> commands = new ArrayList<>();
        for (Pending next = queue.poll(Integer.MAX_VALUE); next != null; next = queue.poll(room)) {
            commands.add(next.command());
            room -= next.command().sizeBytes();
        }
        return commands;
    }

    private static ShardCommand command(long tenant, long sender, int bytes, CommandType type) {
        return new ShardCommand(type, 1, 0, tenant, 5, 0, sender, ByteBuffer.allocate(bytes), ByteBuffer.allocate(0));
    }
}
