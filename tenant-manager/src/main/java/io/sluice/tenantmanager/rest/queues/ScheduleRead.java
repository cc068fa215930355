package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Repetition;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;

/** Reads one page of a queue's repeating schedules for {@link MessageHandlers}. */
record ScheduleRead(DataShards shards, GroupRecord home, SchedulePage.Query query, DeferredItems items)
        implements PageSource {
    @Override
    public Future<PeekedMessages> read() {
        return shards.ask(home.shard(), ShardQuestion.SCHEDULES, query)
                .timeout(DeferredItems.SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .map(page -> {
                    page.items().forEach(this::add);
                    return items.finish(page.next());
                });
    }

    private void add(SchedulePage.Item item) {
        Repetition repetition = item.repetition();
        JsonObject head = items.add(item.deferral(), item.storedMs(), item.bytes(), item.content());
        if (repetition.isCron()) {
            head.put("cron", repetition.cron()).put("zone", repetition.zone());
        } else {
            head.put("everyMs", repetition.everyMs());
        }
        putTime(head, "start", repetition.startMs());
        putTime(head, "due", item.dueMs());
        putTime(head, "last", item.lastDueMs());
        head.put("paused", item.paused())
                .put("occurrences", item.occurrenceCount())
                .put("skipped", item.skippedCount());
    }

    private static void putTime(JsonObject head, String field, long timeMs) {
        if (timeMs != 0) {
            head.put(field, Views.time(timeMs));
        }
    }

    @Override
    public JsonObject page(PeekedMessages shown) {
        return items.page(shown);
    }
}
