package io.sluice.gateway.session;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.ResumeConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Lets the client of a {@link MergedConsumer} find its unnamed subscription again, though it cannot resume.
 *
 * <p>That subscription is named after the consumer's id. A client shows the id in RESUME_CONSUMER, is refused, and
 * subscribes as before. The id's low bits tell which of its subscriptions that is. <em>Confined to:</em> the
 * connection's event loop.
 */
final class ReturningConsumers {
    private static final int ID_BYTES = 32;
    private static final int HASH_MASK = (1 << 20) - 1;

    private final SessionScope scope;
    private final List<Long> shown = new ArrayList<>();

    ReturningConsumers(SessionScope scope) {
        this.scope = scope;
    }

    void refuse(ResumeConsumer resume) {
        if (shown.size() < scope.loop.settings().maxConsumersPerConnection()) {
            shown.add(resume.consumerId());
            scope.heap.clients.add(ID_BYTES);
        }
        scope.refuse(
                resume.requestId(),
                ErrorCode.NOT_FOUND,
                "a consumer of several partitions cannot be resumed; subscribe anew");
    }

    /** The id of the consumer that this one continues, or a new one. */
    long idFor(QueueRef queue, SubscriptionSpec spec) {
        int hash = Objects.hash(
                        queue.queueId(),
                        spec.name(),
                        spec.filter(),
                        spec.withSeek(false).options())
                & HASH_MASK;
        for (int i = 0; i < shown.size(); i++) {
            if ((shown.get(i) & HASH_MASK) == hash) {
                scope.heap.clients.add(-ID_BYTES);
                return shown.remove(i);
            }
        }
        return (scope.loop.tokens().randomNumber() & ~(long) HASH_MASK) | hash;
    }

    static SubscriptionSpec named(SubscriptionSpec spec, long id) {
        return spec.name().isEmpty() ? spec.withName("unnamed-" + Long.toHexString(id)) : spec;
    }
}
