package io.sluice.config;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** How far one tenant's uses without room have grown, and whether they may grow further. Safe for any thread. */
final class Overdraft {
    /** By use without room: the least that the use has held since it first drew on the overdraft. */
    private final Map<HeapUse, Long> bases = new ConcurrentHashMap<>();

    /** The least that was drawn since the unreserved part was used up. The reserved part begins there. */
    private final AtomicLong reserveStartBytes = new AtomicLong(Long.MAX_VALUE);

    boolean includes(HeapUse use) {
        return bases.containsKey(use);
    }

    /** Includes the use from now on, and returns how far it has grown. */
    long drawnBytes(HeapUse use, long heldBytes) {
        return heldBytes - bases.merge(use, heldBytes, Math::min);
    }

    /** The tenant has room for that use again. */
    void exclude(HeapUse use) {
        bases.remove(use);
    }

    /**
     * More than the unreserved part can be drawn because neighbours have lowered the size, or because a command took
     * more than its estimate. That excess must not use up the reserve, or the tenant could never free its memory.
     */
    long maxBytes(OverdraftPurpose purpose, long drawnBytes, long sizeBytes) {
        long unreservedBytes = OverdraftPurpose.CONTINUE.maxBytes(sizeBytes);
        boolean exceeded = drawnBytes > unreservedBytes;
        long startBytes =
                reserveStartBytes.updateAndGet(start -> exceeded ? Math.min(start, drawnBytes) : Long.MAX_VALUE);
        long excessBytes = exceeded && purpose != OverdraftPurpose.CONTINUE ? startBytes - unreservedBytes : 0;
        return purpose.maxBytes(sizeBytes) + Math.max(0, excessBytes);
    }
}
