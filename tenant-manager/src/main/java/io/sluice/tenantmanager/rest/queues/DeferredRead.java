package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Deferral;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads one page of a queue's <em>deferred</em> messages for {@link MessageHandlers}. These are the scheduled messages,
 * which wait until they are due, or the prepared ones, which wait for a commit.
 *
 * @param query asks for whole bodies if and only if it serves a search
 */
record DeferredRead(DataShards shards, GroupRecord home, DeferredPage.Query query, DeferredItems items)
        implements PageSource {
    @Override
    public Future<PeekedMessages> read() {
        return read(query);
    }

    /**
     * Only the shard can give a cursor, so a search cannot end within a page. If one step cannot examine the whole
     * page, this reads a shorter one.
     */
    private Future<PeekedMessages> read(DeferredPage.Query asked) {
        return shards.ask(home.shard(), ShardQuestion.DEFERRED, asked)
                .timeout(DeferredItems.SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .compose(page -> {
                    List<ByteBuffer> contents = page.items().stream()
                            .map(DeferredPage.Item::content)
                            .toList();
                    int count = asked.whole() ? MessageSearch.countForOneStep(contents) : contents.size();
                    QueueId queue = new QueueId(asked.groupId(), asked.queueId());
                    return count == contents.size()
                            ? Future.succeededFuture(take(page))
                            : read(DeferredPage.Query.of(
                                    asked.tenantId(), queue, asked.part(), asked.after(), count, /* whole= */ true));
                });
    }

    private PeekedMessages take(DeferredPage page) {
        page.items().forEach(this::add);
        return items.finish(page.next());
    }

    private void add(DeferredPage.Item item) {
        Deferral deferral = item.deferral();
        JsonObject head = items.add(deferral, item.storedMs(), item.bytes(), item.content());
        if (deferral.isPrepared()) {
            head.put("owner", deferral.owner()).put("checks", item.checkCount()).put("parked", item.parked());
        }
        if (!item.parked()) {
            head.put(deferral.isPrepared() ? "nextCheck" : "due", Views.time(item.dueMs()));
        }
    }

    @Override
    public JsonObject page(PeekedMessages shown) {
        return items.page(shown);
    }
}
