package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.Deferral;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the oldest messages of an outbox from the log. Each read from disk uses one of the tenant's slices. A
 * scheduled or prepared message loses its deferral here.
 *
 * <p>Safe for any thread.
 */
public final class OutboxReader {

    private final StoredMessageReader reader;
    private final int maxBytes;

    /** @param maxBytes of the messages of one command; a larger message travels alone */
    public OutboxReader(StoredMessageReader reader, int maxBytes) {
        this.reader = reader;
        this.maxBytes = maxBytes;
    }

    /** Completes on any thread. Fails if the messages were relocated meanwhile, and their entry was released. */
    public Future<ForwardCommand> read(OutboxHead head) {
        List<Wanted> wanted = head.ranges().stream()
                .map(range -> new Wanted(head.id().tenantId(), range.index(), range.firstOrdinal(), range.count()))
                .toList();
        Reading reading = new Reading(head);
        return reader.read(wanted, Mode.MEMORY_FIRST, reading::take).map(done -> reading.command());
    }

    /** One request. It copies the messages, so that their entries need not stay in memory. */
    private final class Reading {
        private final OutboxHead head;
        private final ByteArrayOutputStream messages = new ByteArrayOutputStream();
        private int count;

        Reading(OutboxHead head) {
            this.head = head;
        }

        ForwardCommand command() {
            ByteBuffer all = ByteBuffer.wrap(messages.toByteArray());
            return new ForwardCommand(
                    head.id().toQueueId(),
                    head.id().groupId(),
                    head.firstPosition(),
                    count,
                    Math.min(count, head.refusableCount()),
                    head.subscription(),
                    all);
        }

        boolean take(int range, @Nullable ByteBuffer read) throws IOException {
            ByteBuffer stored = StoredMessageReader.required(read);
            DeadLetterRoute route = head.route();
            for (int at = 0; at < stored.limit(); at += 4 + stored.getInt(at)) {
                ByteBuffer message = stored.slice(at, 4 + stored.getInt(at));
                if (Deferral.isIn(message, 0)) {
                    message = Deferral.removeFrom(message);
                }
                if (route != null) {
                    DeadLetterOrigin origin = head.origins().get(range);
                    message = route.copy(message, origin.reason(), origin.atMs());
                }
                if (count > 0 && messages.size() + message.remaining() > maxBytes) {
                    return false;
                }
                byte[] bytes = new byte[message.remaining()];
                message.get(bytes);
                messages.writeBytes(bytes);
                count++;
            }
            return true;
        }
    }
}
