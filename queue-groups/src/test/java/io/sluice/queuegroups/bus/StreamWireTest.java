package io.sluice.queuegroups.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.Golden;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StreamWireTest {
    @Test
    void aReadKeepsItsBytes() {
        StreamRead.Cursor cursor = new StreamRead.Cursor(6, 7, 8, 9, 10, 11);
        roundTrip(
                new AskWire(),
                new ShardAsk.Asking(
                        ShardQuestion.STREAMS, new StreamRead(StreamRead.Kind.SEARCH, 1, 2, 3, 4, 5, List.of(cursor))));
    }

    @Test
    void aPageKeepsItsBytes() {
        StreamPage.Piece piece = new StreamPage.Piece(8, 9, 10, ByteBuffer.wrap(new byte[] {11}));
        roundTrip(
                WireTest.registered("sluice.stream-page"),
                new StreamPage(
                        List.of(new StreamPage.Part(1, 2, 3, 4, new StreamPage.Unread(5, 6, 7), List.of(piece), 0))));
    }

    @Test
    void whatTransactionsAddKeepsItsBytes() {
        var cursor = new StreamRead.Cursor(6, 7, 8, 9, 10, 11, true);
        roundTrip(new AskWire(), new ShardAsk.Asking(ShardQuestion.STREAMS, StreamRead.search(1, List.of(cursor))));
        roundTrip(
                WireTest.registered("sluice.stream-page"),
                new StreamPage(List.of(
                        StreamPage.Part.at(1, 9, 3, StreamPage.Unread.NONE).stableUpTo(4))));
        var outcome =
                new StepOutcome(StepOutcome.Status.DEPOSED, new TransactionStep.Writer(2, 3), 4, Map.of("a", "b"));
        roundTrip(
                new EventWire(),
                new EventBatch(1, 3, 1, 5, new Sharing(true, 5), List.of(new ShardEvent.Transacted(1, outcome))));
    }

    private static <T> void roundTrip(LocalCodec.WireForm<T> form, T value) {
        Buffer buffer = Buffer.buffer();
        form.write(buffer, value);
        assertThat(form.read(buffer, 0)).isEqualTo(value);
        Golden.assertPinned(
                "bus.hex",
                form instanceof GrownRecordWire ? "RecordWire" : form.getClass().getSimpleName(),
                buffer.getBytes());
    }
}
