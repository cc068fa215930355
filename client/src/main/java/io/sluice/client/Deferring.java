package io.sluice.client;

import io.sluice.protocol.Deferral;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.frame.Features;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The sections with which one message is scheduled or prepared, and what the server has said of it. The client's event
 * loop sets the outcome before the message's confirm, after which any thread may read it.
 */
final class Deferring {
    private final Deferral deferral;
    private final @Nullable ScheduleSection section;
    private volatile ScheduleOutcome outcome = ScheduleOutcome.STORED;

    /** @param section null unless the message replaces another one, or repeats */
    Deferring(Deferral deferral, @Nullable ScheduleSection section) {
        this.deferral = deferral;
        this.section = section;
    }

    static Deferring repeating(String id, Repetition repetition) {
        return new Deferring(Deferral.afterDelay(id, 0), new ScheduleSection(repetition));
    }

    boolean isPrepared() {
        return deferral.isPrepared();
    }

    boolean repeats() {
        return section != null && section.repetition() != null;
    }

    /** The callback of such a message while it awaits its outcome. */
    record Callback(Deferring deferring, PublishCallback next) implements PublishCallback {
        void scheduled(boolean replaced) {
            deferring.outcome = replaced ? ScheduleOutcome.REPLACED : ScheduleOutcome.SCHEDULED;
        }

        @Override
        public void onOutcome(long sequence, @Nullable PublishRejectedException rejection) {
            next.onOutcome(sequence, rejection);
        }
    }

    ScheduleOutcome outcome() {
        return outcome;
    }

    boolean hasCron() {
        Repetition repetition = section == null ? null : section.repetition();
        return repetition != null && repetition.isCron();
    }

    int sizeBytes() {
        return deferral.sizeBytes() + (section == null ? 0 : section.sizeBytes());
    }

    /** Returns why the message cannot be sent with these sections, or null. */
    @Nullable
    PublishRejectedException refusal(ClientSession session) {
        String problem = section == null ? deferral.problem() : section.problem(deferral);
        long feature = section == null ? Features.DEFERRED_MESSAGES : Features.SCHEDULES;
        if (problem != null) {
            return new PublishRejectedException(ErrorCode.BAD_FRAME, problem, 0);
        }
        return session.has(feature)
                ? null
                : new PublishRejectedException(ErrorCode.UNAVAILABLE, DeferralChannel.unsupported(feature), 0);
    }

    ByteBuffer attachTo(ByteBuffer message) {
        return section == null ? deferral.attachTo(message) : section.attachTo(message, deferral);
    }
}
