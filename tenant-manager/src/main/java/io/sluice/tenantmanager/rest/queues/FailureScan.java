package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.MessageReader;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads why the ready messages of a queue have failed, oldest first and one partition after another, without reading
 * their bodies. One request has one scan, and continues behind an earlier one by that scan's cursor.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class FailureScan {
    static final int MAX_MESSAGES = 10_000;

    private static final int PAGE_MESSAGES = 500;
    /** A scan reads no further page after this time. */
    private static final long MAX_NS = TimeUnit.SECONDS.toNanos(5);

    private final DataShards shards;
    private final QueuePath at;
    private final List<QueuePart> parts;
    private final boolean readsReasons;
    private final long startNs = System.nanoTime();
    private int examinedCount;
    private long readBytes;
    private long next;

    /**
     * One examined message.
     *
     * @param timeMs when it was dead-lettered; if it is no dead letter, when it failed or else was published
     */
    record Found(QueuePart part, long position, FailureGroup group, String reason, long timeMs) {}

    /** @param readsReasons if false, each message counts as having no reason */
    FailureScan(DataShards shards, QueuePath at, boolean readsReasons) {
        this.shards = shards;
        this.at = at;
        this.parts = at.parts();
        this.readsReasons = readsReasons;
    }

    /** Passes each message after the cursor to the visitor, outside the event loops. */
    Future<Void> run(Request request, long after, Consumer<Found> visitor) {
        int count = Math.min(PAGE_MESSAGES, MAX_MESSAGES - examinedCount);
        Peek peek = new Peek(
                at.tenant().id(),
                at.group().id(),
                at.queue().id(),
                Peek.Part.READY,
                after,
                count,
                /* content= */ false);
        return new PeekWalk(shards, parts, peek, readsReasons ? ShardQuestion.FAILURES : ShardQuestion.PEEK)
                .read()
                .compose(page -> request.offLoop(() -> {
                    page.messages().forEach(message -> visitor.accept(examine(message)));
                    return page.next();
                }))
                .compose(cursor -> {
                    next = cursor;
                    boolean ends = next == 0 || examinedCount == MAX_MESSAGES || System.nanoTime() - startNs > MAX_NS;
                    return ends ? Future.succeededFuture() : run(request, next, visitor);
                });
    }

    private Found examine(InspectedMessage message) {
        examinedCount++;
        readBytes += message.content().remaining();
        LastFailure failure =
                message.content().hasRemaining() ? LastFailure.of(MessageReader.headers(message.content(), 0)) : null;
        DeadLetter letter = message.deadLetter();
        long failedMs = failure == null ? message.publishedMs() : failure.timestampMs();
        int stride = PeekWalk.stride(parts);
        return new Found(
                parts.get((int) (message.place() % stride)),
                message.place() / stride,
                FailureGroup.of(letter, failure),
                failure == null ? "" : failure.reason(),
                letter == null ? failedMs : letter.timestampMs());
    }

    long readBytes() {
        return readBytes;
    }

    /** Returns the fields that every response to a scan has. */
    JsonObject view() {
        return new JsonObject()
                .put("queue", at.address())
                .put("examined", examinedCount)
                .put("next", next == 0 ? null : next);
    }
}
