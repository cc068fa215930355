package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Action;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.subscription.PullRequest;
import io.sluice.queuegroups.machine.subscription.Pulls;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the commands for pull receives in all queues of one group: RECEIVE and SETTLE_RECEIPTS. */
final class PullCommands {
    private final GroupContext context;
    private final Queues queues;
    private final SessionStates sessionStates;
    private final TemporaryQueues temporaryQueues;

    PullCommands(GroupContext context, Queues queues, SessionStates sessionStates, TemporaryQueues temporaryQueues) {
        this.context = context;
        this.queues = queues;
        this.sessionStates = sessionStates;
        this.temporaryQueues = temporaryQueues;
    }

    /**
     * Applies a RECEIVE, which contains several requests. A request may create its subscription, and restarts the idle
     * time of a temporary queue. A request for 0 messages cancels the waiting one with the same number.
     */
    void receive(CommandReader command) {
        for (ReceiveCommand.Request request :
                ReceiveCommand.read(command.payload()).requests()) {
            ClientKey client = new ClientKey(command.origin(), request.number());
            Queue queue = queues.find(request.queueId());
            if (queue == null) {
                refuse(client, ErrorCode.NOT_FOUND, RefusalCause.NO_QUEUE.text());
                continue;
            }
            String lock = sessionStates
                    .access()
                    .lockReason(
                            queue,
                            new ClientKey(command.origin(), request.spec().presence()));
            if (lock != null) {
                refuse(client, ErrorCode.CONFLICT, lock);
                continue;
            }
            temporaryQueues.recordUse(request.queueId());
            Subscription subscription = queue.pullFrom(
                    queue.definition().resolve(request.spec().withPresence(0)),
                    (code, why) -> refuse(client, code, why));
            if (subscription != null) {
                queue.totals().markUsed();
                receive(subscription.openPulls(), client, request);
                queues.scheduler().touch(queue, subscription);
            }
        }
    }

    private void refuse(ClientKey client, ErrorCode code, String why) {
        context.fail(client, CommandType.RECEIVE, code, why);
    }

    private void receive(Pulls pulls, ClientKey client, ReceiveCommand.Request request) {
        if (request.maxMessages() == 0) {
            pulls.cancel(client);
        } else {
            // Only in a work queue does a request have its own selector. Elsewhere the subscription has the selector.
            boolean hasOwnSelector = pulls.subscription().dispatcher().supportsSelectors();
            pulls.receive(
                    new PullRequest(
                            client,
                            request.maxMessages(),
                            Math.max(1, request.maxBytes()),
                            context.nowMs() + request.waitMs(),
                            request.leaseMs(),
                            request.visibility()),
                    hasOwnSelector ? Selector.parse(request.spec().where()) : Selector.ALL);
        }
    }

    /**
     * Applies a SETTLE_RECEIPTS. Each settlement succeeds or fails by itself, and the response lists the stale ones.
     */
    void settle(CommandReader command, MessageArea area, int firstOrdinal) {
        SettleReceiptsCommand settle = SettleReceiptsCommand.read(command.payload());
        LoggedReasons reasons = LoggedReasons.of(settle.reasons(), area, firstOrdinal, context);
        List<Settlement> settlements = settle.settlements();
        BitSet stale = new BitSet();
        int acked = 0;
        for (int i = 0; i < settlements.size(); i++) {
            Settlement settlement = settlements.get(i);
            boolean applied = settle(settlement, reasons.of(i));
            stale.set(i, !applied && !repeatsDelete(settlement));
            acked += applied && settlement.action().outcome() == Outcome.ACK ? 1 : 0;
        }
        ClientKey client = ClientKey.of(command);
        context.emit(client, new ShardEvent.ReceiptsSettled(client.sender(), stale, acked));
    }

    /**
     * Whether the settlement is an ack of a message that has already left an SQS FIFO queue. That is not reported as an
     * error, since it may repeat an ack whose response was lost.
     */
    private boolean repeatsDelete(Settlement settlement) {
        Pulls pulls = pulls(queues.find(settlement.queueId()), settlement.subscriptionId());
        return settlement.action() == Action.ACK
                && pulls != null
                && pulls.wasAlreadyRemoved(settlement.tag(), settlement.position());
    }

    /**
     * Whether the message is still checked out under this receipt, or waits for redelivery and may be settled late; see
     * {@link Pulls#canAck}.
     */
    boolean canAck(Ack ack) {
        Pulls pulls = pulls(queues.find(ack.queueId()), ack.subscriptionId());
        return pulls != null && pulls.canAck(ack.tag(), ack.position());
    }

    /** Acks the message, and returns whether that was possible. See {@link #canAck}. */
    boolean ack(Ack ack) {
        return settle(
                new Settlement(
                        ack.queueId(), ack.subscriptionId(), ack.tag(), ack.position(), Action.ACK, /* delayMs= */ 0),
                null);
    }

    private static @Nullable Pulls pulls(@Nullable Queue queue, long subscriptionId) {
        Subscription subscription = queue == null ? null : queue.subscription(subscriptionId);
        return subscription == null ? null : subscription.pulls();
    }

    /**
     * Applies one settlement, or extends its lease. Returns whether the message was still checked out under this
     * receipt, or could be settled late; see {@link Pulls#settleLate}. {@link Action#KEEP} and {@link Action#RENEW}
     * succeed only while the message is checked out.
     */
    private boolean settle(Settlement settlement, @Nullable FailureRef failure) {
        Queue queue = queues.find(settlement.queueId());
        Pulls pulls = pulls(queue, settlement.subscriptionId());
        if (queue == null || pulls == null) {
            return false;
        }
        if (settlement.action() == Action.KEEP || settlement.action() == Action.RENEW) {
            boolean extended = settlement.action() == Action.KEEP
                    ? pulls.extendAtLeast(settlement.tag(), settlement.delayMs())
                    : pulls.renew(settlement.tag(), settlement.delayMs());
            queues.scheduler().touch(queue, pulls.subscription());
            return extended;
        }
        Outcome outcome = settlement.action().outcome();
        boolean applied = outcome == null
                ? pulls.extend(settlement.tag(), settlement.delayMs())
                : pulls.settle(settlement.tag(), outcome, settlement.reason(), settlement.delayMs(), failure);
        applied = applied || pulls.settleLate(settlement.tag(), settlement.position(), outcome, settlement.delayMs());
        queues.scheduler().touch(queue, pulls.subscription());
        return applied;
    }
}
