package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What one connection's worth of a consumer does with its messages: it mostly acks, sometimes gives back, discards or
 * takes its time. Deliveries after the end of the connection are not seen. <em>Confined to:</em> its client's thread,
 * but for {@link #end}.
 */
final class Decisions {
    static final int MAX_HOLD_MS = 2_000;

    private final Stage stage;
    private final Hand hand;
    private final String queue;
    private final boolean steady;
    private final SplittableRandom random;
    private final ScheduledExecutorService later;
    private volatile boolean over;

    Decisions(
            Stage stage, Judge.Seat seat, Feeder.Where where, SplittableRandom random, ScheduledExecutorService later) {
        this.stage = stage;
        this.hand = new Hand(seat);
        this.queue = where.tenant() + " " + where.source();
        this.steady = where.isSteady();
        this.random = random;
        this.later = later;
    }

    void take(Taken message) {
        if (over) {
            return;
        }
        Held held = stage.judge().delivered(hand, message.body(), message.key(), message.deliveryCount());
        if (held == null) {
            return;
        }
        message.leaseLeftMs().ifPresent(ms -> stage.judge().leased(held, ms));
        stage.watch().turnout().count(message.taker());
        if (steady) {
            stage.watch().deliveries().went(queue);
        }
        int choice = random.nextInt(1_000);
        if (choice < 955) {
            ack(message, held);
        } else if (choice < 985) {
            int delayMs = choice < 975 ? 0 : 200;
            stage.judge().returned(held, delayMs + message.keptMs());
            var unused = message.giveBack(delayMs).thenRun(() -> stage.judge().returnApplied(held, delayMs));
        } else if (choice < 990) {
            stage.judge().discarded(held);
            message.discard();
        } else {
            var unused = later.schedule(() -> ack(message, held), random.nextInt(MAX_HOLD_MS), TimeUnit.MILLISECONDS);
        }
    }

    private void ack(Taken message, Held held) {
        if (!over) {
            stage.judge().acked(held);
            var unused = message.ack().whenComplete((applied, failure) -> answered(held, failure));
        }
    }

    private void answered(Held held, @Nullable Throwable failure) {
        if (failure == null) {
            stage.judge().applied(held);
        } else if (failure instanceof SluiceException refused && refused.code() == ErrorCode.NOT_FOUND) {
            stage.judge().notApplied(held);
        } else {
            stage.judge().unanswered(held);
        }
    }

    /** @param grace for which the server may keep what it had */
    void end(Custody.Grace grace) {
        over = true;
        stage.judge().gone(hand, grace);
    }
}
