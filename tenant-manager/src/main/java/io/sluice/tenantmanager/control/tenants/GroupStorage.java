package io.sluice.tenantmanager.control.tenants;

import io.sluice.config.ShardNumbers;
import java.util.Locale;

/**
 * Whether a queue group stores its messages on disk or only in memory. Each data shard has a companion <em>memory
 * shard</em>, with its own number, for its in-memory groups. The names of the constants are stored in the control log.
 */
public enum GroupStorage {
    DISK,
    MEMORY;

    /** The storage of the groups in a shard or memory shard. */
    public static GroupStorage of(int shard) {
        return ShardNumbers.isMemoryShard(shard) ? MEMORY : DISK;
    }

    /** Given either number of a shard and its memory shard, returns the number of the one with this storage. */
    public int in(int shard) {
        return this == MEMORY ? ShardNumbers.memoryShard(shard) : ShardNumbers.home(shard);
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
