package io.sluice.gateway.session;

import io.sluice.gateway.session.merged.PartNumbers;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * Finds a consumer among the earlier connections of its client (docs/adr/0313). A client may lose a second
 * connection while it resumes. Its consumer then still belongs to the first connection, or to the second one, whose
 * response the client never got.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class ResumeTrail {
    private final SessionScope scope;
    private final List<Long> earlier;
    /**
     * Whether a takeover keeps the consumer's sender number, so that the next connection can derive it from the old id.
     * False if this event loop may have used the number before: it is in the trail, or a resume on this connection has
     * failed. The shard would then take the command for a retransmission, and late events would reach the consumer.
     */
    private boolean keepsNumbers;

    /**
     * An origin and a sender number under which the shard may know the consumer.
     *
     * @param nextSender the sender number that the consumer should have after the takeover; 0 for a random one
     */
    record Place(long origin, long sender, long nextSender) {}

    /** @param earlier the packed origins of the earlier connections, the latest first */
    ResumeTrail(SessionScope scope, List<Long> earlier) {
        this.scope = scope;
        this.earlier = earlier;
        this.keepsNumbers = scope.clusterAllows(FormatFeature.RESUME_TRAILS)
                && !earlier.contains(scope.shards.origin().pack());
    }

    boolean isEmpty() {
        return earlier.isEmpty();
    }

    /** Attempts the takeover at each possible place, until the result is not NOT_FOUND. The trail must not be empty. */
    <T> Future<T> search(QueueRef queue, long consumerId, Function<Place, Future<T>> takeOver) {
        return attemptNext(places(queue, consumerId).iterator(), takeOver).onFailure(cause -> keepsNumbers = false);
    }

    private static <T> Future<T> attemptNext(Iterator<Place> places, Function<Place, Future<T>> takeOver) {
        return takeOver.apply(places.next())
                .recover(cause -> cause instanceof Refusal it && it.code == ErrorCode.NOT_FOUND && places.hasNext()
                        ? attemptNext(places, takeOver)
                        : Future.failedFuture(cause));
    }

    /**
     * Returns the places in the order of their attempts. A wrong origin yields an arbitrary number, so an origin is
     * skipped if no consumer can have its number. A merged consumer's number rarely arises by chance, and comes first.
     */
    private List<Place> places(QueueRef queue, long consumerId) {
        long latest = earlier.getFirst();
        List<Place> places = new ArrayList<>();
        for (long origin : earlier) {
            long sender = scope.consumerIds.toSender(origin, queue, consumerId);
            if (PartNumbers.isFirst(sender)) {
                places.addFirst(new Place(origin, sender, 0));
            } else if (PartNumbers.isOrdinary(sender)) {
                places.add(new Place(origin, sender, keepsNumbers ? sender : 0));
                if (origin != latest) {
                    // The latest connection may have taken the consumer over, and kept its number.
                    places.add(new Place(latest, sender, 0));
                }
            }
        }
        // No consumer has the number 0, so the shard refuses an impossible id like any unknown one.
        return places.isEmpty() ? List.of(new Place(latest, 0, 0)) : places;
    }
}
