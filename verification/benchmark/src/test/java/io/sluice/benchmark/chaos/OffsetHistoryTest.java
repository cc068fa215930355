package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.benchmark.chaos.OffsetHistory.Value;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plants faults in the history of one producer's records. */
class OffsetHistoryTest {
    private final List<Kind> found = new ArrayList<>();
    private final OffsetHistory history = new OffsetHistory("t", (kind, text) -> found.add(kind));

    private void confirm(int... numbers) {
        for (int offset = 0; offset < numbers.length; offset++) {
            history.sent(new Value(0, numbers[offset]));
            history.confirmed(offset, new Value(0, numbers[offset]));
        }
    }

    private void consume(int member, int firstOffset, int... numbers) {
        for (int i = 0; i < numbers.length; i++) {
            history.consumed(member, firstOffset + (long) i, new Value(0, numbers[i]));
        }
    }

    private List<Kind> endWith(int... numbers) {
        for (int offset = 0; offset < numbers.length; offset++) {
            history.stored(offset, new Value(0, numbers[offset]));
        }
        history.judgeEnd();
        return found;
    }

    @Test
    void uncommittedRecordsMayComeAgainAfterARebalance() {
        confirm(0, 1, 2);
        consume(0, 0, 0, 1);
        history.committed(1);
        history.assigned(1);
        consume(1, 1, 1, 2);
        history.committed(3);
        consume(0, 2, 2);
        assertThat(endWith(0, 1, 2)).isEmpty();
    }

    @Test
    void findsAConfirmedRecordThatIsMissing() {
        confirm(0, 1);
        consume(0, 0, 0);
        assertThat(endWith(0)).containsExactly(Kind.LOST, Kind.STUCK);
    }

    @Test
    void findsConfirmsWithWrongOffsets() {
        confirm(1, 0);
        consume(0, 0, 0, 1);
        assertThat(endWith(0, 1)).containsExactly(Kind.LOST, Kind.LOST);
    }

    @Test
    void findsARecordThatIsStoredTwice() {
        confirm(0, 1);
        consume(0, 0, 0, 1, 1);
        assertThat(endWith(0, 1, 1)).containsExactly(Kind.DOUBLED);
    }

    @Test
    void findsRecordsThatOvertookEachOther() {
        confirm(1, 0);
        consume(0, 0, 1, 0);
        assertThat(endWith(1, 0)).containsExactly(Kind.REORDERED);
    }

    @Test
    void findsARecordThatWasNeverSent() {
        assertThat(endWith(7)).containsExactly(Kind.INVENTED);
    }

    @Test
    void findsAGroupThatSkipsARecord() {
        confirm(0, 1, 2);
        consume(0, 0, 0);
        history.assigned(1);
        consume(1, 2, 2);
        assertThat(endWith(0, 1, 2)).containsExactly(Kind.LOST);
    }

    @Test
    void findsAForgottenCommit() {
        consume(0, 0, 0, 1);
        history.committed(2);
        history.assigned(1);
        consume(1, 1, 1);
        assertThat(found).containsExactly(Kind.ACKED_AGAIN);
    }

    @Test
    void findsAMemberThatGoesBackWithoutARebalance() {
        consume(0, 0, 0, 1);
        consume(0, 1, 1);
        assertThat(found).containsExactly(Kind.DOUBLED);
    }

    @Test
    void findsAnOffsetThatChangesItsValue() {
        confirm(0);
        consume(0, 0, 0);
        consume(1, 0, 5);
        assertThat(endWith(0)).containsExactly(Kind.INVENTED, Kind.INVENTED);
    }

    @Test
    void findsAGapInTheLastRead() {
        history.stored(1, new Value(0, 0));
        assertThat(found).containsExactly(Kind.LOST);
    }

    @Test
    void findsARecordWithoutAConfirm() {
        history.sent(new Value(0, 0));
        assertThat(endWith()).containsExactly(Kind.STUCK);
    }
}
