package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.machine.DeferredQueries.Found;
import io.sluice.queuegroups.machine.queue.deferred.WaitingMessage;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.store.Run;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads scheduled and prepared messages from the log, within the limits of a peek. Safe for any thread. */
public record DeferredReader(PeekReader peeks) {
    /** @param found as the machine found them a moment ago */
    public Future<DeferredPage> read(DeferredPage.Query query, List<Found> found) {
        if (found.isEmpty()) {
            return Future.succeededFuture(new DeferredPage(List.of(), Cursor.START));
        }
        List<StoredMessage> stored = new ArrayList<>(found.size());
        for (Found each : found) {
            Run run = each.message().run();
            // The peek index counts from 1, since 0 ends a peek.
            stored.add(new StoredMessage(
                    stored.size() + 1L,
                    run.index(),
                    run.ordinal(),
                    run.bytes(),
                    /* deliveries= */ 0,
                    /* failures= */ 0,
                    /* publishedMs= */ 0,
                    /* expiryMs= */ 0,
                    /* deadLetter= */ null,
                    /* failure= */ null));
        }
        int max = query.pageSize();
        Peek peek = new Peek(
                query.tenantId(),
                query.groupId(),
                query.queueId(),
                Peek.Part.DELAYED,
                /* after= */ 0,
                max,
                /* content= */ true,
                query.whole());
        return peeks.read(peek, stored)
                .map(page -> new DeferredPage(
                        page.messages().stream()
                                .map(read -> item(found.get((int) read.place() - 1), read.content()))
                                .toList(),
                        page.next() == 0
                                ? Cursor.START
                                : found.get((int) page.next() - 1).message().cursor()));
    }

    private static DeferredPage.Item item(Found found, ByteBuffer content) {
        WaitingMessage message = found.message();
        Run run = message.run();
        return new DeferredPage.Item(
                found.queueId(),
                found.queue(),
                run.publishedMs(),
                run.readyMs(),
                message.checkCount(),
                message.parked(),
                run.bytes(),
                content);
    }
}
