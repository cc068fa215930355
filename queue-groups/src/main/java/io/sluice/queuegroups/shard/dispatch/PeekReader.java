package io.sluice.queuegroups.shard.dispatch;

import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.machine.queue.messages.StoredMessage;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages for the operator's and tenant's views from the log. Safe for any thread.
 */
public final class PeekReader {
    /** Of a message's body; the rest is cut. */
    static final int MAX_BODY_BYTES = 64 << 10;

    private static final int MAX_BYTES = 1 << 20;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final StoredMessageReader reader;

    public PeekReader(StoredMessageReader reader) {
        this.reader = reader;
    }

    /**
     * Completes with the messages; what was acked or moved in the log meanwhile is missing.
     *
     * @param stored as the machine found them a moment ago
     */
    public Future<PeekedMessages> read(Peek peek, List<StoredMessage> stored) {
        if (!peek.content()) {
            Work work = new Work(peek, stored, Map.of());
            stored.forEach(message -> work.add(message, NOTHING));
            return Future.succeededFuture(work.page(stored.size()));
        }
        List<Wanted> wanted = stored.stream()
                .map(message -> new Wanted(peek.tenantId(), message.index(), message.ordinal(), 1))
                .toList();
        return readFailures(peek, stored)
                .compose(work -> reader.read(wanted, Mode.COUNTED, work::take).map(done -> work.page(work.next)));
    }

    /**
     * Like {@link #read}, but reads only the reasons of failures. The content of a message with a reason has only
     * the headers of that failure, and that of any other message is empty.
     */
    public Future<PeekedMessages> readOnlyFailures(Peek peek, List<StoredMessage> stored) {
        return readFailures(peek, stored).map(work -> {
            for (StoredMessage message : stored) {
                LastFailure failure = work.failureOf(message);
                if (failure != null) {
                    work.add(message, MessageWriter.toBuffer(Message.of("").withHeaders(failure.headers())));
                } else if (message.failure() == null) {
                    work.add(message, NOTHING);
                }
            }
            return work.page(stored.size());
        });
    }

    private Future<Work> readFailures(Peek peek, List<StoredMessage> stored) {
        Stream<FailureRef> refs = stored.stream().map(StoredMessage::failure).filter(Objects::nonNull);
        return FailureHeaders.read(reader, peek.tenantId(), refs, Mode.COUNTED)
                .map(failures -> new Work(peek, stored, failures));
    }

    /** One request. */
    private static final class Work {
        private final Peek peek;
        private final List<StoredMessage> stored;
        private final Map<FailureRef, LastFailure> failures;
        private final List<InspectedMessage> found = new ArrayList<>();
        private int next;
        private int bytes;

        Work(Peek peek, List<StoredMessage> stored, Map<FailureRef, LastFailure> failures) {
            this.failures = failures;
            this.peek = peek;
            this.stored = stored;
        }

        @Nullable
        LastFailure failureOf(StoredMessage message) {
            return message.failure() == null ? null : failures.get(message.failure());
        }

        PeekedMessages page(int end) {
            boolean more = end < stored.size() || stored.size() == peek.most();
            return new PeekedMessages(
                    List.copyOf(found), more ? stored.get(end - 1).peekIndex() : 0);
        }

        boolean take(int at, @Nullable ByteBuffer message) {
            next = at + 1;
            if (message != null) {
                ByteBuffer content = peek.whole() ? copy(message, message.remaining()) : content(message);
                LastFailure failure = failureOf(stored.get(at));
                content = failure == null ? content : FailureHeaders.add(content, failure);
                bytes += content.remaining();
                add(stored.get(at), content);
            }
            return bytes < MAX_BYTES;
        }

        private void add(StoredMessage message, ByteBuffer content) {
            found.add(new InspectedMessage(
                    message.peekIndex(),
                    message.deliveries(),
                    message.failures(),
                    message.publishedMs(),
                    message.expiryMs(),
                    message.bytes(),
                    message.deadLetter(),
                    content));
        }
    }

    /**
     * Returns a copy of the message with a truncated body. It copies so that the response does not keep the entry in
     * memory.
     */
    static ByteBuffer content(ByteBuffer message) {
        int end = Math.min(message.remaining(), MessageFormat.bodyPosition(message, 0) + MAX_BODY_BYTES);
        return copy(message, end);
    }

    private static ByteBuffer copy(ByteBuffer message, int end) {
        return ByteBuffer.allocate(end).put(message.slice(0, end)).flip();
    }
}
