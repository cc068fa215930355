package io.sluice.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class ReachableHeapTest {
    private record Holder(long number, Object held) {}

    @Test
    void addsHeadersAndPadding() {
        assertThat(ReachableHeap.bytes(new Object())).isEqualTo(16);
        assertThat(ReachableHeap.bytes(new byte[9])).isEqualTo(32);
        assertThat(ReachableHeap.bytes(new Holder(1, new long[2]))).isEqualTo(24 + 32);
    }

    @Test
    void followsTheCollectionsOfTheJdkAndLambdas() {
        byte[] large = new byte[10_000];
        IntSupplier lambda = () -> large.length;
        Map<String, IntSupplier> map = new TreeMap<>(Map.of("key", lambda));

        assertThat(ReachableHeap.bytes(map)).isBetween(10_000L, 10_200L);
    }

    @Test
    void countsAnObjectOnceHoweverOftenItIsReached() {
        List<Object> cycle = new ArrayList<>(List.of(new byte[10_000]));
        cycle.add(cycle.get(0));
        cycle.add(cycle);

        assertThat(ReachableHeap.bytes(cycle, cycle)).isBetween(10_000L, 10_100L);
    }

    @Test
    void stopsAtSoftReferencesThreadsAndClasses() {
        assertThat(ReachableHeap.bytes(new SoftReference<>(new byte[10_000]), Thread.currentThread(), getClass()))
                .isLessThan(1_000);
    }
}
