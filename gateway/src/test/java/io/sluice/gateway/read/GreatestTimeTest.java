package io.sluice.gateway.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GreatestTimeTest {
    private static final long GREATEST_MS = 1_700_000_000_123L;

    /** The least guess is what a node of format 5 makes of the question. */
    @ParameterizedTest
    @ValueSource(longs = {StreamReader.GREATEST_TIME, GREATEST_MS, GREATEST_MS + 1, Long.MAX_VALUE})
    void anyGuessLeadsToTheFirstGreatestMessageWhileLaterOnesArrive(long guessMs) {
        List<Long> times = new ArrayList<>(List.of(-1L, 7L, GREATEST_MS - 1, GREATEST_MS, 9L, GREATEST_MS));
        GreatestTime search = new GreatestTime();
        OffsetInfo result = search.searched(find(times, guessMs));
        int count = 1;
        for (; result == null && count <= 66; count++) {
            times.add(GREATEST_MS + 1_000_000L * count);
            result = search.searched(find(times, search.wantedMs()));
        }
        assertThat(result).extracting("offset", "timeMs").containsExactly(4L, GREATEST_MS);
        assertThat(count).isLessThanOrEqualTo(guessMs == GREATEST_MS ? 2 : 66);
    }

    private static OffsetInfo find(List<Long> times, long wantedMs) {
        int at = 0;
        while (at < times.size() && times.get(at) < wantedMs) {
            at++;
        }
        long end = times.size() + 1L;
        return new OffsetInfo(
                StreamReader.Status.OK,
                1,
                end,
                at + 1L,
                at < times.size() ? times.get(at) : StreamReader.NO_TIME,
                0,
                end);
    }
}
