package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.machine.DeferredQueries.Found;
import io.sluice.queuegroups.machine.queue.deferred.RepeatingSchedule;
import io.sluice.queuegroups.machine.queue.deferred.WaitingMessage;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.machine.store.Run;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;

/** Reads scheduled and prepared messages from the log, within the limits of a peek. Safe for any thread. */
public record DeferredReader(PeekReader peeks) {
    /** @param found as the machine found them a moment ago */
    public Future<DeferredPage> read(DeferredPage.Query query, List<Found> found) {
        if (found.isEmpty()) {
            return Future.succeededFuture(new DeferredPage(List.of(), Cursor.START));
        }
        List<Run> runs = found.stream().map(each -> each.message().run()).toList();
        return read(query.tenantId(), query.groupId(), query.queueId(), runs, query.pageSize(), query.whole())
                .map(page -> new DeferredPage(
                        page.messages().stream()
                                .map(read -> item(found.get((int) read.place() - 1), read.content()))
                                .toList(),
                        page.next() == 0
                                ? Cursor.START
                                : found.get((int) page.next() - 1).message().cursor()));
    }

    /** @param found as the machine found them a moment ago */
    public Future<SchedulePage> readSchedules(SchedulePage.Query query, List<RepeatingSchedule> found) {
        if (found.isEmpty()) {
            return Future.succeededFuture(new SchedulePage(List.of(), Cursor.START));
        }
        List<Run> runs = found.stream().map(RepeatingSchedule::run).toList();
        return read(query.tenantId(), query.groupId(), query.queueId(), runs, query.pageSize(), query.whole())
                .map(page -> new SchedulePage(
                        page.messages().stream()
                                .map(read -> item(found.get((int) read.place() - 1), read.content()))
                                .toList(),
                        page.next() == 0
                                ? Cursor.START
                                : new Cursor(0, runs.get((int) page.next() - 1).position())));
    }

    private Future<PeekedMessages> read(
            long tenantId, long groupId, long queueId, List<Run> runs, int max, boolean whole) {
        List<StoredMessage> stored = new ArrayList<>(runs.size());
        for (Run run : runs) {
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
        return peeks.read(
                new Peek(
                        tenantId, groupId, queueId, Peek.Part.DELAYED, /* after= */ 0, max, /* content= */ true, whole),
                stored);
    }

    private static SchedulePage.Item item(RepeatingSchedule schedule, ByteBuffer content) {
        RepeatingSchedule.History history = schedule.history();
        return new SchedulePage.Item(
                schedule.run().publishedMs(),
                schedule.paused(),
                dueMs(schedule),
                history.lastDueMs(),
                history.occurrenceCount(),
                history.skippedCount(),
                schedule.run().bytes(),
                content);
    }

    /** For a schedule that was just stored or resumed, returns the due time that the leader is about to log. */
    private static long dueMs(RepeatingSchedule schedule) {
        RepeatingSchedule.Next next = schedule.next();
        try {
            return next.occurs()
                    ? next.dueMs()
                    : schedule.paused() ? 0 : schedule.recurrence().after(next.dueMs());
        } catch (DateTimeException unknownZone) {
            return 0;
        }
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
