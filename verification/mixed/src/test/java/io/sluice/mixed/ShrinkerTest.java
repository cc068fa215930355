package io.sluice.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ShrinkerTest {
    private static final List<Operation> NEEDED = List.of(step(2), step(31), step(59));

    private static Operation step(int number) {
        return new Operation("step" + number, new JsonObject());
    }

    private static Optional<Runner.Failure> replay(List<Operation> operations) {
        Finding.Rule rule = operations.containsAll(NEEDED) ? Finding.Rule.MESSAGES : Finding.Rule.ORDER;
        return Optional.of(new Runner.Failure(new Finding(rule, "planted"), operations));
    }

    private final Runner.Failure whole =
            replay(IntStream.range(0, 60).mapToObj(ShrinkerTest::step).toList()).orElseThrow();

    @Test
    void keepsOnlyTheOperationsThatBreakTheSameRule() throws IOException {
        assertThat(Shrinker.shrink(whole, ShrinkerTest::replay, () -> true).operations())
                .isEqualTo(NEEDED);
    }

    @Test
    void replaysNothingWhenTheTimeIsOver() throws IOException {
        assertThat(Shrinker.shrink(whole, ShrinkerTest::replay, () -> false)).isSameAs(whole);
    }
}
