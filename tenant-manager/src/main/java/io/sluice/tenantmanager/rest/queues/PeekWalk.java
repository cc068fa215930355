package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads one page of a queue's messages without consuming them, for {@link MessageHandlers}. It reads one partition
 * after another until the page is full. If there are several partitions, the cursor for the next page also encodes the
 * partition's number, so that clients page and search as in any other queue.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class PeekWalk implements PageSource {
    private static final int ENOUGH_BYTES = 1 << 20;
    private static final long SHARD_TIMEOUT_MS = 10_000;

    private final DataShards shards;
    private final List<QueuePart> parts;
    private final Peek wanted;
    private final ShardQuestion<Peek, PeekedMessages> question;

    /**
     * A cursor is {@code position * stride + partition}. The stride is not the number of partitions, because that may
     * rise between two pages.
     */
    private final int stride;

    private final List<InspectedMessage> found = new ArrayList<>();
    private long bytes;

    PeekWalk(DataShards shards, List<QueuePart> parts, Peek wanted) {
        this(shards, parts, wanted, ShardQuestion.PEEK);
    }

    PeekWalk(DataShards shards, List<QueuePart> parts, Peek wanted, ShardQuestion<Peek, PeekedMessages> question) {
        this.question = question;
        this.shards = shards;
        this.parts = parts;
        this.wanted = wanted;
        this.stride = stride(parts);
    }

    static int stride(List<QueuePart> parts) {
        return parts.size() == 1 ? 1 : Partitions.MAX_COUNT;
    }

    @Override
    public Future<PeekedMessages> read() {
        return Future.future(page -> read((int) (wanted.after() % stride), wanted.after() / stride, page));
    }

    private void read(int index, long after, Promise<PeekedMessages> page) {
        if (index >= parts.size() || bytes >= ENOUGH_BYTES || found.size() >= wanted.most()) {
            page.complete(new PeekedMessages(found, index < parts.size() ? index : 0));
            return;
        }
        QueuePart part = parts.get(index);
        Peek peek = new Peek(
                wanted.tenantId(),
                part.group().id(),
                part.queue().id(),
                wanted.part(),
                after,
                wanted.most() - found.size(),
                wanted.content(),
                wanted.whole());
        PartitionCalls.attributeFailure(
                        part.group(),
                        shards.ask(part.group().shard(), question, peek)
                                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .onFailure(page::fail)
                .onSuccess(read -> {
                    for (InspectedMessage message : read.messages()) {
                        found.add(at(message.place() * stride + index, message));
                        bytes += message.content().remaining();
                    }
                    if (read.next() == 0) {
                        read(index + 1, 0, page);
                    } else {
                        page.complete(new PeekedMessages(found, read.next() * stride + index));
                    }
                });
    }

    @Override
    public JsonObject page(PeekedMessages shown) {
        return new JsonObject()
                .put("messages", Views.array(shown.messages(), this::view))
                .put("next", shown.next() == 0 ? null : shown.next());
    }

    /** Returns the JSON of a message, with its cursor decoded into the partition and the position there. */
    private JsonObject view(InspectedMessage message) {
        QueuePart part = parts.get((int) (message.place() % stride));
        // A delayed message has no position yet, and an unacked one cannot be selected by its position.
        JsonObject view = MessageView.of(at(message.place() / stride, message), wanted.part() == Peek.Part.READY);
        return part.queue().partitions() == 1 ? view : view.put("partition", part.number());
    }

    private static InspectedMessage at(long place, InspectedMessage message) {
        return new InspectedMessage(
                place,
                message.deliveries(),
                message.failures(),
                message.publishedMs(),
                message.expiryMs(),
                message.bytes(),
                message.deadLetter(),
                message.content());
    }
}
