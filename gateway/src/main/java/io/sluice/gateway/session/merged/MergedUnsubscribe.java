package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.scope.CancellableTimers;
import io.sluice.gateway.shards.ShardSilence;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Unsubscribes a {@link MergedConsumer} from all its partitions. If the subscription is deleted, the response waits for
 * every partition. Otherwise it waits for a partition longer than {@link ShardSilence#PATIENCE_MS} only if that
 * partition may still have to apply settlements of the client. The wait for settlements that were sent has no limit.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedUnsubscribe {
    /**
     * The longest wait for a partition that has not responded to its takeover. It is longer than an election. A client
     * that is about to subscribe again must not wait for one shard without a limit.
     */
    private static final int RESUME_TIMEOUT_MS = 5_000;

    private final Set<ConsumerPart> parts;
    private final MergedSettlements settlements;
    private final Consumer<Refusal> respond;
    /** The reason with which the client's handle is closed. {@code NOT_FOUND} stands for success. */
    private Refusal response = Refusal.of(ErrorCode.NOT_FOUND, "unsubscribed");

    /** @param parts the consumer's own set, from which each part is removed when it has left */
    MergedUnsubscribe(Set<ConsumerPart> parts, MergedSettlements settlements, Consumer<Refusal> respond) {
        this.parts = parts;
        this.settlements = settlements;
        this.respond = respond;
    }

    /**
     * Unsubscribes the parts.
     *
     * @param delete whether to delete the subscription too
     * @param allOpen whether the consumer has an open part in every partition. If not, the subscription is not deleted,
     *     and the response says so
     */
    void start(boolean delete, boolean allOpen, CancellableTimers timers) {
        boolean deletes = delete && allOpen;
        if (delete && !deletes) {
            response = Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "unsubscribed, but a partition is unavailable: delete the subscription later");
        }
        for (ConsumerPart part : List.copyOf(parts)) {
            if (part.session.isActive()) {
                part.session.unsubscribe(deletes);
            } else if (!mayLackAcks(part)) {
                abandon(part);
            }
        }
        if (!deletes) {
            timers.after(ShardSilence.PATIENCE_MS, () -> abandonIf(part -> !mayLackAcks(part)));
            timers.after(RESUME_TIMEOUT_MS, () -> abandonIf(part -> !part.hasUnapplied()));
        }
    }

    private boolean mayLackAcks(ConsumerPart part) {
        return part.hasUnapplied() || part.resuming && settlements.hasWaiting();
    }

    private void abandonIf(Predicate<ConsumerPart> condition) {
        List.copyOf(parts).stream().filter(condition).forEach(this::abandon);
    }

    /** Stops waiting for a part. Its shard learns of the consumer's end when that shard is available again. */
    private void abandon(ConsumerPart part) {
        part.session.end(0, false);
        remove(part);
    }

    /**
     * Stops waiting for a part that its shard has closed. A code other than {@code NOT_FOUND} becomes the client's
     * response.
     */
    void onClosed(ConsumerPart part, Refusal why) {
        response = why.code == ErrorCode.NOT_FOUND ? response : why;
        remove(part);
    }

    private void remove(ConsumerPart part) {
        if (parts.remove(part) && parts.isEmpty()) {
            respond.accept(response);
        }
    }
}
