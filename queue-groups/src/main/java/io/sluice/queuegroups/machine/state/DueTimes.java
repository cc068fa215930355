package io.sluice.queuegroups.machine.state;

import it.unimi.dsi.fastutil.longs.Long2LongAVLTreeMap;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import java.util.TreeSet;

/** When groups or queues have something to do: finds those that are due without a look at the others. */
public final class DueTimes {
    public static final long NEVER = Long.MAX_VALUE;

    private final TreeSet<Due> times = new TreeSet<>();
    /** A hash table of 100,000 would hold the machine while it grows. */
    private final Long2LongAVLTreeMap byId = new Long2LongAVLTreeMap();

    private record Due(long atMs, long id) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return atMs != other.atMs ? Long.compare(atMs, other.atMs) : Long.compare(id, other.id);
        }
    }

    public DueTimes() {
        byId.defaultReturnValue(NEVER);
    }

    /** @param atMs {@link #NEVER} where there is nothing to do */
    public void set(long id, long atMs) {
        long before = byId.get(id);
        if (before == atMs) {
            return;
        }
        times.remove(new Due(before, id));
        if (atMs == NEVER) {
            byId.remove(id);
        } else {
            byId.put(id, atMs);
            times.add(new Due(atMs, id));
        }
    }

    /** @throws IllegalStateException when another time is noted, unless both are over */
    public void verify(long id, long atMs, long nowMs) {
        long noted = byId.get(id);
        Check.that(noted == atMs || Math.max(noted, atMs) <= nowMs, "due at " + atMs + ", but noted is " + noted);
    }

    public long of(long id) {
        return byId.get(id);
    }

    public long nextMs() {
        return times.isEmpty() ? NEVER : times.first().atMs;
    }

    /** Those that are due by then, the one that waits longest first. */
    public LongArrayList dueBy(long nowMs, int most) {
        LongArrayList ids = new LongArrayList();
        for (Due next : times) {
            if (next.atMs > nowMs || ids.size() == most) {
                break;
            }
            ids.add(next.id);
        }
        return ids;
    }

    /** All that are due, by id. A restored replica may have noted other times in the past, but not other ids. */
    public LongArrayList dueById(long nowMs) {
        LongArrayList ids = dueBy(nowMs, Integer.MAX_VALUE);
        ids.sort(null);
        return ids;
    }
}
