package io.sluice.queuegroups.machine.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.RoutingChange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The order and the heap estimate of bindings, on which all releases must agree. */
class BindingTest {
    private static final List<String> TEXTS = List.of("", "a", "é€😀");

    private final Random random = new Random(1);
    private final List<Binding> bindings =
            LongStream.range(0, 500).mapToObj(this::randomBinding).toList();

    private Binding randomBinding(long id) {
        Map<String, String> arguments = new TreeMap<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            arguments.put(text(), text());
        }
        long queueId = random.nextInt(3) - 1L;
        return new Binding(id, new BindingSpec(text(), text(), queueId == 0, text(), arguments), queueId);
    }

    private String text() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    @Test
    void bindingsSortByDestinationKeyArgumentNamesAndArgumentValues() {
        Comparator<Binding> released = Comparator.comparingLong(Binding::queueId)
                .thenComparing(each -> each.queueId() == 0 ? each.spec().destination() : "")
                .thenComparing(each -> each.spec().key())
                .thenComparing(each -> each.spec().arguments().keySet().toArray(String[]::new), Arrays::compare)
                .thenComparing(each -> each.spec().arguments().values().toArray(String[]::new), Arrays::compare);

        assertThat(bindings.stream().sorted(Binding.BY_CONTENT).toList())
                .isEqualTo(bindings.stream().sorted(released).toList());
    }

    @Test
    void theHeapEstimateFollowsTheEncodedSize() {
        for (Binding binding : bindings) {
            int encodedBytes = new RoutingChange.Bind(binding.spec()).toBytes().length;
            assertThat(binding.heapBytes())
                    .isEqualTo(370 + 130L * binding.spec().arguments().size() + 2L * encodedBytes);
        }
    }
}
