package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the first messages of an outbox from the log. Each read from disk takes a turn of the tenant.
 *
 * <p>Safe for any thread.
 */
public final class OutboxReader {

    private final LoggedMessages log;
    private final BodyReaders readers;
    private final int maxBytes;

    /** @param maxBytes of the messages of one command; a larger message travels alone */
    public OutboxReader(LoggedMessages log, BodyReaders readers, int maxBytes) {
        this.log = log;
        this.readers = readers;
        this.maxBytes = maxBytes;
    }

    /** Completes on any thread. Fails if the messages were relocated meanwhile, and their entry was released. */
    public CompletableFuture<ForwardCommand> read(OutboxHead head) {
        Reading reading = new Reading(head);
        reading.proceed(false);
        return reading.done;
    }

    /** One request; each turn runs after the one before. */
    private final class Reading {
        private final CompletableFuture<ForwardCommand> done = new CompletableFuture<>();
        private final OutboxHead head;
        private final ArrayDeque<MessageRange> ranges;
        private final ByteArrayOutputStream messages = new ByteArrayOutputStream();
        private int count;

        Reading(OutboxHead head) {
            this.head = head;
            this.ranges = new ArrayDeque<>(head.ranges());
        }

        void proceed(boolean hasTurn) {
            try {
                if (hasTurn) {
                    take(log.read(ranges.element().index()));
                }
                while (!ranges.isEmpty()) {
                    EntryMessages cached = log.cached(ranges.element().index());
                    if (cached == null) {
                        long expectedBytes = (long) ranges.element().count() * messages.size() / Math.max(1, count);
                        readers.submit(new BodyReaders.Job(head.id().tenantId(), expectedBytes, () -> proceed(true)));
                        return;
                    }
                    take(cached);
                }
                ByteBuffer all = ByteBuffer.wrap(messages.toByteArray());
                done.complete(new ForwardCommand(
                        head.id().toQueueId(), head.id().groupId(), head.firstPosition(), count, all));
            } catch (IOException | RuntimeException e) {
                done.completeExceptionally(e);
            }
        }

        /** @param message of the range that was taken last */
        private ByteBuffer outgoing(ByteBuffer message) {
            DeadLetterRoute route = head.route();
            if (route == null) {
                return message;
            }
            DeadLetterOrigin origin = head.origins().get(head.ranges().size() - ranges.size() - 1);
            return route.copy(message, origin.reason(), origin.atMs());
        }

        /** Copies the next ranges that are in this entry, so that the entry need not stay in memory. */
        private void take(EntryMessages stored) {
            long index = ranges.element().index();
            while (!ranges.isEmpty() && ranges.element().index() == index) {
                MessageRange range = ranges.remove();
                for (int i = 0; i < range.count(); i++) {
                    ByteBuffer message = outgoing(stored.slice(range.firstOrdinal() + i, 1));
                    if (count > 0 && messages.size() + message.remaining() > maxBytes) {
                        ranges.clear();
                        return;
                    }
                    byte[] bytes = new byte[message.remaining()];
                    message.get(bytes);
                    messages.writeBytes(bytes);
                    count++;
                }
            }
        }
    }
}
