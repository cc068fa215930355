package io.sluice.queuegroups.machine.state;

import io.sluice.queuegroups.api.OutboxId;
import java.util.Map;
import java.util.TreeMap;

/** Replaces the ids in the state of a group that is imported. Immutable. */
public final class Renumbering {
    /** Keeps the id of a deleted queue apart from the ids of this cluster. */
    private static final long DELETED_QUEUE = 1L << 59;
    /** Below all ids, so it counts as deleted in every cluster. */
    private static final long DELETED_GROUP = 1;

    private final Map<Long, Long> newIds;
    private final Map<Long, Long> oldIds = new TreeMap<>();

    public Renumbering(Map<Long, Long> newIds) {
        this.newIds = newIds;
        newIds.forEach((oldId, newId) -> oldIds.put(newId, oldId));
    }

    long queueId(long stored) {
        long id = OutboxId.queueIn(stored);
        return id == 0 ? stored : newIds.getOrDefault(id, id | DELETED_QUEUE) | (stored ^ id);
    }

    long groupId(long stored) {
        return newIds.getOrDefault(stored, DELETED_GROUP);
    }

    /** Whether the archive has the queue or group with this new id. */
    public boolean isImported(long newId) {
        return oldIds.containsKey(newId);
    }

    long storedId(long newId) {
        return oldIds.getOrDefault(newId, newId);
    }
}
