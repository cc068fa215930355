package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.TimeoutState;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailureWireTest {
    private static final FailureReason REASON = new FailureReason("no stock", "worker");
    private static final FailureReasons REASONS = FailureReasons.of(Map.of(0, REASON, 2, REASON), 3);

    /** Returns the command as it arrives from another node, where its tail has become a part of its head. */
    private static ShardCommand joined(Payload payload) {
        ShardCommand sent = payload.forGroup(1, 2);
        assertThat(sent.isSupportedIn(6)).isFalse();
        assertThat(sent.type().supports(sent.layout(), sent.flags())).isTrue();
        ByteBuffer all = ByteBuffer.allocate(sent.sizeBytes())
                .put(sent.head().duplicate())
                .put(sent.tail().duplicate())
                .flip();
        return new ShardCommand(sent.type(), sent.layout(), sent.flags(), 1, 2, 0, 0, all, ByteBuffer.allocate(0));
    }

    @Test
    void aSettleStoresEqualReasonsOnceAndCostsOnlyItsTags() {
        var tags = Collections.nCopies(3, new SettleCommand.Settlement(SettleCommand.Outcome.REQUEUE, -1, 4, 5));
        SettleCommand settle = new SettleCommand(1, 2, 3, tags, null, TimeoutState.NONE, REASONS);

        assertThat(REASONS.numbers()).containsExactly(1, 0, 1);
        assertThat(SettleCommand.read(new PayloadReader(joined(settle)))).isEqualTo(settle);
        assertThat(SettleCommand.tagsOf(joined(settle), 1_000)).isEqualTo(6);
    }

    @Test
    void theSameHoldsForReceipts() {
        var discard = new SettleReceiptsCommand.Settlement(1, 9, 2, 5, SettleReceiptsCommand.Action.DISCARD, 0);
        SettleReceiptsCommand settle = new SettleReceiptsCommand(Collections.nCopies(3, discard), REASONS);

        assertThat(SettleReceiptsCommand.read(new PayloadReader(joined(settle))))
                .isEqualTo(settle);
        assertThat(SettleReceiptsCommand.countOf(joined(settle))).isEqualTo(3);
    }

    @Test
    void theQuestionForFailuresArrivesAsItWasSent() {
        ShardAsk ask = new ShardAsk.Asking(ShardQuestion.FAILURES, new Peek(1, 2, 3, Peek.Part.READY, 4, 5, false));
        Buffer bytes = Buffer.buffer();
        new AskWire().write(bytes, ask);

        assertThat(new AskWire().read(bytes, 0)).isEqualTo(ask);
    }
}
