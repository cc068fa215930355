package io.sluice.gateway.read;

import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The first half of a poll, which waits until its streams have enough bytes. It transfers no messages, so it reserves
 * no memory for them, and nothing is wasted when another shard responds first.
 *
 * <p>It waits in {@link StreamWaits}. It queries the shards itself only where a shared response is not enough: for the
 * first response of each of several shards, for a short wait, and to confirm that an offset is out of range.
 * <em>Confined to:</em> one event loop.
 */
final class PollWatch implements StreamWaits.Listener {
    /** How long a poll waits for a shard that does not respond, when others have. */
    private static final int GRACE_MS = 250;

    /** A shorter poll could end before a shared wait reports a message that was confirmed before the poll. */
    private static final int SHORT_WAIT_MS = 50;

    /** The pause after new messages that were too few. Without it, each publish would wake each such reader. */
    private static final int LOOK_AGAIN_MS = 10;

    /** The minimum delay of a poll by an unavailable stream: the pause before a retry, and the retry. */
    private static final int UNAVAILABLE_MS = 2 * ReadScope.RETRY_MS;

    private final ReadScope scope;
    private final List<PolledStream> streams;
    private final long minBytes;
    private final long deadlineMs;
    private final LongConsumer held;
    private final Future<?> poll;
    /**
     * The callback. It is dropped at the end, because timers and waits at other shards must not keep the poll's
     * messages in memory.
     */
    private Runnable done;

    private StreamWaits.@Nullable Waiter waiter;
    /** Whether the streams have their first responses, except from silent shards. */
    private boolean informed;

    private int round;
    private int openCount;

    /**
     * The watch ends when so many bytes are ready, or at the deadline.
     *
     * @param held see {@link io.sluice.gateway.spi.StreamReader#whenHeld}
     */
    record Goal(long minBytes, long deadlineMs, LongConsumer held) {}

    /** @param poll the watch stops if this completes */
    PollWatch(ReadScope scope, List<PolledStream> streams, Goal goal, Future<?> poll, Runnable done) {
        this.scope = scope;
        this.streams = streams;
        this.minBytes = goal.minBytes();
        this.deadlineMs = goal.deadlineMs();
        this.held = goal.held();
        this.poll = poll;
        this.done = done;
    }

    void begin() {
        poll.onComplete(ended -> cancelWait());
        Map<Integer, List<PolledStream>> byShard = locate();
        if (byShard.size() == 1 && !isOver() && deadlineMs - scope.nowMs() >= SHORT_WAIT_MS) {
            awaitNews();
        } else {
            look(byShard);
        }
    }

    private void cancelWait() {
        if (waiter != null) {
            waiter.cancel();
            waiter = null;
        }
    }

    /** Returns the streams that the client may read, by shard. Also reports how long they are held back. */
    private Map<Integer, List<PolledStream>> locate() {
        Map<Integer, List<PolledStream>> byShard = new LinkedHashMap<>();
        long heldMs = 0;
        for (PolledStream stream : streams) {
            if (stream.locate(scope)) {
                byShard.computeIfAbsent(stream.queue().shard(), any -> new ArrayList<>())
                        .add(stream);
                heldMs = Math.max(heldMs, informed && stream.part.isUnavailable() ? UNAVAILABLE_MS : stream.pauseMs);
            }
        }
        if (heldMs > 0) {
            held.accept(heldMs);
        }
        return byShard;
    }

    /** Asks each shard for the present state of its streams, without a wait. */
    private void look(Map<Integer, List<PolledStream>> byShard) {
        int asked = round;
        openCount = byShard.size();
        if (byShard.isEmpty()) {
            scope.loop().timers().after(0, () -> endLook(asked));
        } else if (openCount > 1) {
            scope.loop().timers().after(GRACE_MS, () -> endGrace(asked, byShard.size()));
        }
        byShard.forEach((shard, ofShard) -> {
            List<Cursor> cursors = ofShard.stream()
                    .map(each -> each.cursor(0, each.countedBytes()))
                    .toList();
            StreamRead look = new StreamRead(
                    StreamRead.Kind.LOOK,
                    scope.tenantId(),
                    scope.origin(),
                    scope.reader(),
                    /* minBytes= */ 0,
                    /* waitMs= */ 0,
                    cursors);
            scope.ask(shard, look, parts -> answered(asked, ofShard, parts));
        });
    }

    /**
     * Stops waiting for the remaining shards. If no shard has responded, this node is the slow one, and the wait
     * continues.
     */
    private void endGrace(int asked, int shardCount) {
        if (asked != round || openCount < shardCount) {
            endLook(asked);
        } else {
            scope.loop().timers().after(GRACE_MS, () -> endGrace(asked, shardCount));
        }
    }

    private void answered(int asked, List<PolledStream> ofShard, List<Part> parts) {
        if (asked != round) {
            return;
        }
        for (int i = 0; i < parts.size(); i++) {
            ofShard.get(i).part = parts.get(i);
        }
        if (--openCount > 0) {
            return;
        }
        if (parts.stream().allMatch(Part::isUnavailable) && readyBytes(streams) < Math.max(1, minBytes)) {
            scope.loop().timers().after(ReadScope.RETRY_MS, () -> endLook(asked));
        } else {
            endLook(asked);
        }
    }

    private void endLook(int asked) {
        if (asked == round && !poll.isComplete()) {
            round++;
            informed = true;
            proceed();
        }
    }

    private void proceed() {
        if (!isOver()) {
            locate();
        }
        if (isOver()) {
            done.run();
            done = () -> {};
        } else {
            awaitNews();
        }
    }

    private boolean isOver() {
        return readyBytes(streams) >= minBytes
                || scope.nowMs() >= deadlineMs
                || streams.stream().anyMatch(PolledStream::isUrgent);
    }

    private void awaitNews() {
        if (!poll.isComplete()) {
            List<StreamWatch.Key> keys =
                    streams.stream().map(stream -> stream.watchKey(scope)).toList();
            waiter = scope.waits().await(scope, keys, dueMs(), this);
        }
    }

    /** Returns the deadline, or the earlier time at which a rule may release messages. Rules can change meanwhile. */
    private long dueMs() {
        long dueMs = deadlineMs;
        for (PolledStream stream : streams) {
            if (stream.hiddenMs() > 0 && stream.hasMessages()) {
                dueMs = Math.min(dueMs, scope.nowMs() + Math.min(stream.hiddenMs(), StreamRead.MAX_WAIT_MS));
            }
        }
        return dueMs;
    }

    @Override
    public void woken(StreamWaits.Waiter woken) {
        waiter = null;
        boolean certain = true;
        for (int i = 0; i < streams.size(); i++) {
            PolledStream stream = streams.get(i);
            Part news = woken.part(i, informed);
            certain &= news == null ? informed : stream.addNews(news);
            if (stream.pauseMs > 0) {
                stream.checkRules(scope);
            }
        }
        informed |= certain;
        if (!certain) {
            look(locate());
        } else if (isOver()) {
            proceed();
        } else {
            long dueMs = Math.min(dueMs(), scope.nowMs() + LOOK_AGAIN_MS);
            waiter = scope.waits().await(scope, List.of(), dueMs, paused -> proceed());
        }
    }

    @Override
    public void unavailable() {
        held.accept(UNAVAILABLE_MS);
    }

    static long readyBytes(List<PolledStream> some) {
        return some.stream().mapToLong(PolledStream::readyBytes).sum();
    }
}
