package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.Partitioner;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of scheduled or prepared messages, or of repeating schedules, between its read and its response. The shard
 * always sends each message's content (key, headers and body), because the id is stored in it. For an operator, who may
 * not see content, it is dropped at once. <em>Confined to:</em> one thread at a time.
 */
final class DeferredItems {
    static final long SHARD_TIMEOUT_MS = 10_000;
    private static final ByteBuffer NO_CONTENT = ByteBuffer.allocate(0);

    private final boolean showsContent;

    /** The JSON fields of each message apart from its content, in the order of the page. */
    private final List<JsonObject> heads = new ArrayList<>();

    private final List<InspectedMessage> messages = new ArrayList<>();
    private DeferredPage.Cursor next = DeferredPage.Cursor.START;

    DeferredItems(boolean showsContent) {
        this.showsContent = showsContent;
    }

    /** Adds a message, and returns its JSON fields, to which the caller adds those of its kind. */
    JsonObject add(Deferral deferral, long storedMs, long bytes, ByteBuffer content) {
        messages.add(new InspectedMessage(
                heads.size(),
                /* deliveries= */ 0,
                /* failures= */ 0,
                storedMs,
                /* expiryMs= */ 0,
                bytes,
                null,
                showsContent ? content : NO_CONTENT));
        JsonObject head = JsonObject.of("id", deferral.id(), "stored", Views.time(storedMs), "bytes", bytes);
        heads.add(head);
        return deferral.partition() == Partitioner.ANY ? head : head.put("partition", deferral.partition());
    }

    /** Ends the read, and hands the messages over. */
    PeekedMessages finish(DeferredPage.Cursor following) {
        next = following;
        List<InspectedMessage> all = List.copyOf(messages);
        messages.clear();
        return new PeekedMessages(all, 0);
    }

    JsonObject page(PeekedMessages shown) {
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
