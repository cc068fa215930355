package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DueCallbacksTest {
    @Test
    void tellsEveryCallbackAlsoWhenOneFailsWithAnError() {
        List<Long> told = new ArrayList<>();
        DueCallbacks outcomes = new DueCallbacks(null);
        outcomes.add(
                (sequence, rejection) -> {
                    throw new AssertionError("no");
                },
                1);
        outcomes.add((sequence, rejection) -> told.add(sequence), 2);
        assertThatThrownBy(outcomes::run).isInstanceOf(AssertionError.class);
        assertThat(told).containsExactly(2L);
    }
}
