package io.sluice.gateway.shards;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends one batch of acks and nacks of pulled messages for {@link ReceiptSettles}, as a SETTLE_RECEIPTS command. It
 * retransmits the command until the shard responds, and reports the outcome of each settlement. After
 * {@link #MAX_REPEATS} retransmissions have timed out, it reports the outcomes as unknown. <em>Confined to:</em> one
 * event loop.
 */
final class ReceiptBatch {
    /** The maximum number of retransmissions. The last one is sent after about 15 s, and times out 8 s later. */
    private static final int MAX_REPEATS = 4;

    private final List<ReceiptSettles.Waiting> settlements;
    private final RetriedCommand request;

    ReceiptBatch(ShardLink shards, Route route, List<ReceiptSettles.Waiting> settlements) {
        this.settlements = settlements;
        long sender = shards.senders().add(this::on);
        Map<Integer, FailureReason> reasons = new HashMap<>();
        for (int i = 0; i < settlements.size(); i++) {
            FailureReason failure = settlements.get(i).failure();
            if (failure != null) {
                reasons.put(i, failure);
            }
        }
        Payload settle = new SettleReceiptsCommand(
                settlements.stream().map(ReceiptSettles.Waiting::settlement).toList(),
                FailureReasons.of(reasons, settlements.size()));
        ShardCommand command = shards.command(route, sender, settle);
        this.request = new RetriedCommand(shards, route, command, MAX_REPEATS, () -> answer(i -> null));
    }

    void send() {
        request.start();
    }

    private void on(ShardEvent event) {
        if (event instanceof ShardEvent.ReceiptsSettled settled) {
            answer(i -> !settled.gone().get(i));
        } else if (event instanceof ShardEvent.Failed failed) {
            if (failed.code() == ErrorCode.UNAVAILABLE) {
                request.retryAfterPause();
            } else {
                // The queue group no longer exists, and neither do its messages.
                answer(i -> false);
            }
        }
    }

    private void answer(IntFunction<@Nullable Boolean> outcome) {
        request.end();
        for (int i = 0; i < settlements.size(); i++) {
            settlements.get(i).outcome().accept(outcome.apply(i));
        }
    }
}
