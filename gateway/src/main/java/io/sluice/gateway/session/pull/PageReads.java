package io.sluice.gateway.session.pull;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.ReplyException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks shards for pages of stored messages, for one session and one page at a time. It reserves the memory of a page,
 * and charges its messages to the tenant's delivery rate.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class PageReads {
    static final int RETRY_MS = 50;
    private static final int PAGE_BYTES = 1 << 20;

    private final SessionScope scope;
    private boolean busy;

    PageReads(SessionScope scope) {
        this.scope = scope;
    }

    /** Returns whether a page may be read now: no other is pending, and the client and the memory have room for it. */
    boolean isReady() {
        return !busy && scope.peer.writable() && !scope.peer.memory().unsent().mustWaitFor(PAGE_BYTES);
    }

    /**
     * Reads one page, right after {@link #isReady}.
     *
     * @param contents returns the messages of a page
     * @param missing the text of the refusal if the queue or the group does not exist
     */
    <T> Future<T> read(Supplier<Future<T>> query, Function<T, Stream<ByteBuffer>> contents, String missing) {
        busy = true;
        scope.peer.memory().unsent().add(PAGE_BYTES);
        Promise<T> response = Promise.promise();
        query.get()
                .onComplete(result -> scope.loop.execute(() -> {
                    busy = false;
                    scope.peer.memory().unsent().release(PAGE_BYTES);
                    Refusal refusal = result.succeeded()
                            ? charge(contents.apply(result.result()).toList())
                            : explain(result.cause(), missing);
                    response.complete(refusal == null ? result.result() : null, refusal);
                }));
        return response.future();
    }

    /** Charges the messages that were read. Returns the refusal, or null. */
    private @Nullable Refusal charge(List<ByteBuffer> read) {
        long bytes = read.stream().mapToLong(ByteBuffer::remaining).sum();
        if (bytes > PAGE_BYTES && scope.peer.memory().unsent().mustWaitFor(bytes)) {
            String reason = "the node is short of memory, and this tenant's clients use much of it; try again";
            return new Refusal(ErrorCode.THROTTLED, reason, RETRY_MS);
        }
        if (bytes > 0 && scope.flow.gate.takeDeliver(read.size(), bytes) instanceof Verdict.Paced throttled) {
            scope.flow.deliverThrottle.pause(throttled);
        }
        return null;
    }

    private static Refusal explain(Throwable failure, String missing) {
        return failure instanceof ReplyException refused && refused.failureCode() == ErrorCode.NOT_FOUND.wire()
                ? Refusal.of(ErrorCode.NOT_FOUND, missing)
                : Refusal.of(ErrorCode.UNAVAILABLE, "the queue's shard does not respond; try again");
    }
}
