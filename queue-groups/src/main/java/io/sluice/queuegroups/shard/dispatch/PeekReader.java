package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.queue.StoredMessage;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads messages for the operator's and tenant's views from the log, one entry in each turn of the tenant, so that it
 * delays no deliveries. Safe for any thread.
 */
public final class PeekReader {
    /** Of a message's body; the rest is cut. */
    static final int MOST_BODY_BYTES = 64 << 10;

    private static final int MOST_BYTES = 1 << 20;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final LoggedMessages log;
    private final BodyReaders readers;

    public PeekReader(LoggedMessages log, BodyReaders readers) {
        this.log = log;
        this.readers = readers;
    }

    /**
     * Completes with the messages; what was acked or moved in the log meanwhile is missing.
     *
     * @param stored as the machine found them a moment ago
     */
    public Future<PeekedMessages> read(Peek peek, List<StoredMessage> stored) {
        Work work = new Work(peek, stored);
        if (peek.content()) {
            work.goOn();
        } else {
            stored.forEach(message -> work.add(message, NOTHING));
            work.next = stored.size();
            work.end();
        }
        return work.done.future();
    }

    /** One request; each turn runs after the one before. */
    private final class Work {
        final Promise<PeekedMessages> done = Promise.promise();
        private final Peek peek;
        private final List<StoredMessage> stored;
        private final List<InspectedMessage> found = new ArrayList<>();
        private int next;
        private int bytes;

        Work(Peek peek, List<StoredMessage> stored) {
            this.peek = peek;
            this.stored = stored;
        }

        void goOn() {
            if (next == stored.size() || bytes >= MOST_BYTES) {
                end();
            } else {
                readers.submit(
                        new BodyReaders.Job(peek.tenantId(), stored.get(next).bytes(), this::readEntry));
            }
        }

        void end() {
            boolean more = next < stored.size() || stored.size() == peek.most();
            done.complete(new PeekedMessages(
                    List.copyOf(found), more ? stored.get(next - 1).place() : 0));
        }

        private void readEntry() {
            long index = stored.get(next).index();
            try {
                EntryMessages entry = entry(index);
                while (next < stored.size() && stored.get(next).index() == index && bytes < MOST_BYTES) {
                    StoredMessage message = stored.get(next++);
                    ByteBuffer slice = entry.slice(message.ordinal(), 1);
                    ByteBuffer content = peek.whole() ? copy(slice, slice.remaining()) : content(slice);
                    bytes += content.remaining();
                    add(message, content);
                }
            } catch (IllegalArgumentException e) {
                // The entry was released: all of its messages are settled, or stored elsewhere.
                while (next < stored.size() && stored.get(next).index() == index) {
                    next++;
                }
            } catch (IOException | RuntimeException e) {
                done.fail(e);
                return;
            }
            goOn();
        }

        private void add(StoredMessage message, ByteBuffer content) {
            found.add(new InspectedMessage(
                    message.place(),
                    message.deliveries(),
                    message.failures(),
                    message.publishedMs(),
                    message.expiryMs(),
                    message.bytes(),
                    message.deadLetter(),
                    content));
        }
    }

    private EntryMessages entry(long index) throws IOException {
        EntryMessages cached = log.cached(index);
        return cached == null ? log.read(index) : cached;
    }

    /** A copy, so that the answer does not keep the entry in memory. */
    static ByteBuffer content(ByteBuffer message) {
        int end = Math.min(message.remaining(), MessageFormat.bodyPosition(message, 0) + MOST_BODY_BYTES);
        return copy(message, end);
    }

    private static ByteBuffer copy(ByteBuffer message, int end) {
        return ByteBuffer.allocate(end).put(message.slice(0, end)).flip();
    }
}
