package io.sluice.queuegroups.machine.queue.work;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.command.RestoreCountersCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand.State;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.subscription.DeliveryAttempts;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.WaitingRun;
import java.util.List;

/**
 * Adds the messages and counters from an archive to a work queue, when {@code RestoreCommands} applies the commands
 * that restore that archive. It has no state of its own.
 */
public final class ArchiveRestore {
    private final QueueTotals totals;
    private final UndeliveredMessages undelivered;
    private final Subscription subscription;
    private final GroupContext context;

    public ArchiveRestore(
            GroupContext context, QueueTotals totals, UndeliveredMessages undelivered, Subscription subscription) {
        this.context = context;
        this.totals = totals;
        this.undelivered = undelivered;
        this.subscription = subscription;
    }

    /**
     * Returns whether messages in this state can be added now. That is false only for requeued messages once the queue
     * has a ready one, because requeued messages must get the lower positions.
     */
    public boolean accepts(State state) {
        return state != State.RETURNED || undelivered.first() == null;
    }

    /**
     * Adds the messages of the command to the queue, in the state in which they were archived. It ignores the queue's
     * limits.
     *
     * @param scanned the command's messages, as a publish would store them
     */
    public void add(RestoreMessagesCommand command, List<NewRun> scanned) {
        for (NewRun newRun : scanned) {
            Run run = asArchived(newRun.run(), command);
            totals.publish(run);
            switch (command.state()) {
                case READY -> undelivered.addReady(run);
                // Pass the due time itself with a delay of 0, so that it is not rounded a second time.
                case DELAYED ->
                    undelivered
                            .delayed()
                            .add(
                                    Math.min(command.notBeforeMs(), run.expiryMs()),
                                    0,
                                    run,
                                    context.shard().version());
                case RETURNED -> {
                    // An archive does not record which failures the message itself caused, so all are excused.
                    int excused = context.shard().has(FormatFeature.EXCUSED_FAILURES) ? command.failures() : 0;
                    DeliveryAttempts attempts = new DeliveryAttempts(command.deliveries(), command.failures(), excused);
                    subscription
                            .redeliveries()
                            .add(new WaitingRun(undelivered.assignPositions(run), attempts, command.notBeforeMs()));
                }
            }
        }
    }

    private Run asArchived(Run scanned, RestoreMessagesCommand command) {
        RestoreMessagesCommand.Source from = command.deadLetter();
        Run run = withArchivedExpiry(scanned.publishedAt(command.publishedMs()), command);
        return from == null
                ? run
                : run.withOrigin(new DeadLetterOrigin(
                        from.queueId(),
                        Subscription.ONLY,
                        from.reason(),
                        from.deliveries(),
                        from.failures(),
                        from.atMs()));
    }

    /**
     * Returns the run with times that give it the archived expiry. If possible, the queue's TTL produces that expiry,
     * so that a later change of the TTL applies to the run. It becomes the message's own expiry if the message has a
     * TTL and is no dead letter, if the queue's TTL cannot produce it, or if the message expires during its delay.
     */
    private Run withArchivedExpiry(Run scanned, RestoreMessagesCommand command) {
        long ttlMs = totals.definition().ttl().ms();
        long expiryMs = command.expiryMs();
        long arrivedMs = command.deadLetter() == null
                ? command.publishedMs()
                : command.deadLetter().atMs();
        boolean hasOwnTtl = scanned.expiryMs() != Run.NEVER && command.deadLetter() == null;
        boolean matchesQueueTtl = ttlMs == 0 ? expiryMs == Run.NEVER : expiryMs != Run.NEVER && expiryMs >= ttlMs;
        if (hasOwnTtl || !matchesQueueTtl || command.state() == State.DELAYED && expiryMs <= command.notBeforeMs()) {
            return scanned.withTimes(arrivedMs, Math.min(expiryMs, Run.NEVER - 1));
        }
        return scanned.withTimes(ttlMs == 0 ? arrivedMs : expiryMs - ttlMs, Run.NEVER);
    }

    public void addCounters(RestoreCountersCommand counters) {
        totals.countDropped(counters.expired(), DropReason.EXPIRED);
        totals.countDropped(counters.overflowed(), DropReason.OVERFLOW);
        totals.countDropped(counters.discarded(), DropReason.DISCARDED);
        totals.countDeadLetters(counters.deadLettered());
    }
}
