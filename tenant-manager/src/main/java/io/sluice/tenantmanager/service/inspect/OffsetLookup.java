package io.sluice.tenantmanager.service.inspect;

import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Finds the first offset, the end and the offset of a time in partitions of streams. Each shard gets one query at a
 * time, and reads a limited number of messages for it. An instance serves one lookup. Safe for any thread.
 */
public final class OffsetLookup {
    /** The time after which a lookup sends no further query. */
    public static final int MAX_MS = 20_000;

    private static final int PARTITIONS_PER_QUERY = 100;

    private final DataShards shards;
    private final long tenantId;
    private final long timeMs;
    private final IntConsumer charge;
    private final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_MS);
    private final Map<Long, StreamPage.Part> found = new ConcurrentHashMap<>();

    /** @param offset where the search continues */
    private record Open(QueuePart part, long offset) {}

    /**
     * @param timeMs the time to search for, or {@link StreamRead#NO_TIME}
     * @param charge counts operations against the rate limit of the requester; each query is one
     */
    public OffsetLookup(DataShards shards, long tenantId, long timeMs, IntConsumer charge) {
        this.shards = shards;
        this.tenantId = tenantId;
        this.timeMs = timeMs;
        this.charge = charge;
    }

    /**
     * Completes with the results by queue id, which lack some partitions if {@link #MAX_MS} has passed. Fails with
     * {@link PartitionCalls.NoResponse} if a partition is unavailable.
     */
    public Future<Map<Long, StreamPage.Part>> find(List<QueuePart> parts) {
        Map<Integer, ArrayDeque<Open>> byShard = new HashMap<>();
        parts.forEach(part -> byShard.computeIfAbsent(part.group().shard(), shard -> new ArrayDeque<>())
                .add(new Open(part, /* offset= */ 0)));
        return Future.join(byShard.values().stream()
                        .map(open -> Future.<Void>future(done -> askNext(open, done)))
                        .toList())
                .map(found);
    }

    private void askNext(ArrayDeque<Open> open, Promise<Void> done) {
        if (open.isEmpty() || System.nanoTime() - endNs > 0) {
            done.complete();
            return;
        }
        List<Open> asked = new ArrayList<>();
        while (!open.isEmpty() && asked.size() < PARTITIONS_PER_QUERY) {
            asked.add(open.remove());
        }
        var group = asked.getFirst().part.group();
        StreamRead search =
                StreamRead.search(tenantId, asked.stream().map(this::cursor).toList());
        charge.accept(1);
        PartitionCalls.withTimeout(group, shards.ask(group.shard(), ShardQuestion.STREAMS, search))
                .compose(page -> take(asked, page, open))
                .onComplete(taken -> askNext(open, done), done::fail);
    }

    /** The search includes open transactions, since their records may still be committed. */
    private StreamRead.Cursor cursor(Open open) {
        return new StreamRead.Cursor(
                open.part.group().id(),
                open.part.queue().id(),
                open.offset,
                /* maxCount= */ 0,
                /* maxBytes= */ 0,
                timeMs,
                /* uncommitted= */ true);
    }

    private Future<Void> take(List<Open> asked, StreamPage page, ArrayDeque<Open> open) {
        for (int i = 0; i < asked.size(); i++) {
            QueuePart part = asked.get(i).part;
            StreamPage.Part result = page.parts().get(i);
            if (result.isUnavailable()) {
                return PartitionCalls.attributeFailure(
                        part.group(), Future.failedFuture("the stream is being created, moved or deleted"));
            } else if (result.timeMs() != StreamRead.NO_TIME || result.offset() == result.endOffset()) {
                found.put(part.queue().id(), result);
            } else {
                open.add(new Open(part, result.offset()));
            }
        }
        return Future.succeededFuture();
    }
}
