package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.Partitioner;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads one page of a queue's <em>deferred</em> messages for {@link MessageHandlers}. These are the scheduled messages,
 * which wait until they are due, or the prepared ones, which wait for a commit. The shard always sends each message's
 * content (key, headers and body), because the message's id is stored in it. For an operator, who may not see content,
 * it is dropped at once.
 */
final class DeferredRead implements PageSource {
    private static final long SHARD_TIMEOUT_MS = 10_000;
    private static final ByteBuffer NO_CONTENT = ByteBuffer.allocate(0);

    private final DataShards shards;
    private final GroupRecord home;
    private final DeferredPage.Query query;
    private final boolean showsContent;

    /** The JSON fields of each message apart from its content, in the order of the page. */
    private final List<JsonObject> heads = new ArrayList<>();

    private DeferredPage.Cursor next = DeferredPage.Cursor.START;

    /** @param query asks for whole bodies if and only if it serves a search */
    DeferredRead(DataShards shards, GroupRecord home, DeferredPage.Query query, boolean showsContent) {
        this.shards = shards;
        this.home = home;
        this.query = query;
        this.showsContent = showsContent;
    }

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
                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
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
        List<InspectedMessage> messages = new ArrayList<>();
        for (DeferredPage.Item item : page.items()) {
            ByteBuffer content = showsContent ? item.content() : NO_CONTENT;
            messages.add(new InspectedMessage(
                    heads.size(),
                    /* deliveries= */ 0,
                    /* failures= */ 0,
                    item.storedMs(),
                    /* expiryMs= */ 0,
                    item.bytes(),
                    null,
                    content));
            heads.add(head(item));
        }
        next = page.next();
        return new PeekedMessages(messages, 0);
    }

    private static JsonObject head(DeferredPage.Item item) {
        Deferral deferral = item.deferral();
        JsonObject head = new JsonObject()
                .put("id", deferral.id())
                .put("stored", Views.time(item.storedMs()))
                .put("bytes", item.bytes());
        if (deferral.partition() != Partitioner.ANY) {
            head.put("partition", deferral.partition());
        }
        if (!deferral.isPrepared()) {
            return head.put("due", Views.time(item.dueMs()));
        }
        head.put("owner", deferral.owner()).put("checks", item.checkCount()).put("parked", item.parked());
        return item.parked() ? head : head.put("nextCheck", Views.time(item.dueMs()));
    }

    @Override
    public JsonObject page(PeekedMessages shown) {
        return new JsonObject()
                .put("messages", Views.array(shown.messages(), this::view))
                .put("next", next.equals(DeferredPage.Cursor.START) ? null : next.toText());
    }

    private JsonObject view(InspectedMessage message) {
        JsonObject view = heads.get((int) message.place());
        if (showsContent) {
            MessageView.content(message.content(), view);
        }
        return view;
    }
}
