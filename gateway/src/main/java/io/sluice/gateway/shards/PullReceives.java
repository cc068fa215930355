package io.sluice.gateway.shards;

import io.sluice.gateway.spi.LoopTurn;
import it.unimi.dsi.fastutil.longs.Long2IntOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates the pull requests ({@link PullReceive}) of one event loop, and limits how many each tenant has pending. It
 * has a {@link GroupReceives} for each queue group with pending requests, which batches them into commands.
 * <em>Confined to:</em> one event loop.
 */
public final class PullReceives {
    /**
     * The maximum number of one tenant's pending requests on this event loop. A cancelled request counts until the
     * shard has confirmed the cancellation.
     */
    public static final int MAX_OF_TENANT = 20_000;

    /** A client that polls continuously sends its next request within this time after an empty response. */
    private static final int REMEMBER_IDLE_MS = 1_000;

    private final ShardLink shards;
    private final LoopTurn turn;
    private final Long2ObjectOpenHashMap<GroupReceives> groups = new Long2ObjectOpenHashMap<>();
    private final Long2IntOpenHashMap counts = new Long2IntOpenHashMap();
    /**
     * The idle queues whose last request has just ended. A queue is <em>idle</em> if its requests have found no message
     * for a second. Clients that began together also time out and poll again together, which leaves their queue without
     * a request for a moment. Without this set, the queue would then no longer count as idle.
     */
    private final Set<QueueReceives.Source> recentlyIdle = new HashSet<>();

    public PullReceives(ShardLink shards, LoopTurn turn) {
        this.shards = shards;
        this.turn = turn;
    }

    /** Creates a request without sending it. Returns null if the tenant has reached {@link #MAX_OF_TENANT}. */
    public @Nullable PullReceive open(Route route, PullReceive.ReceiveRequest requested, PullReceive.Client client) {
        if (client.isCounted()) {
            if (counts.get(route.tenantId) >= MAX_OF_TENANT) {
                return null;
            }
            counts.addTo(route.tenantId, 1);
        }
        return groups.computeIfAbsent(route.groupId, id -> new GroupReceives(this, route))
                .open(requested, client);
    }

    void finished(GroupReceives group, boolean counted) {
        if (counted && counts.addTo(group.route().tenantId, -1) == 1) {
            counts.remove(group.route().tenantId);
        }
        if (group.isIdle()) {
            groups.remove(group.route().groupId);
        }
    }

    void rememberIdle(QueueReceives.Source source) {
        recentlyIdle.add(source);
        shards.timers().after(REMEMBER_IDLE_MS, () -> recentlyIdle.remove(source));
    }

    /** Returns whether the queue was idle a moment ago, and removes that record. */
    boolean takeIdle(QueueReceives.Source source) {
        return recentlyIdle.remove(source);
    }

    /** Returns whether this is a long poll of a queue in which earlier ones have found nothing for a while. */
    public boolean isIdleLongPoll(long groupId, PullReceive.ReceiveRequest requested) {
        QueueReceives.Source source = new QueueReceives.Source(groupId, requested.queueId(), requested.subscription());
        GroupReceives group = groups.get(groupId);
        return QueueReceives.mayPark(requested.waitMs() * 1_000_000L)
                && (recentlyIdle.contains(source) || group != null && group.isQueueIdle(source));
    }

    /** Returns how many of the tenant's pending requests count towards {@link #MAX_OF_TENANT}. */
    public int count(long tenantId) {
        return counts.get(tenantId);
    }

    ShardLink shards() {
        return shards;
    }

    LoopTurn turn() {
        return turn;
    }
}
