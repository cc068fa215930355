package io.sluice.gatewaykafka.transactions;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The number of each producer's transaction, as it was last reported to one connection. <em>Confined to:</em> the
 * connection's event loop.
 */
final class KnownTransactions {
    /** A forgotten number costs its client one retry. */
    private static final int MAX_WRITERS = 64;

    private static final int WRITER_HEAP_BYTES = 100;

    private final HeapCharge heap;

    /** The oldest first. */
    private final Map<Writer, Long> numbers = new LinkedHashMap<>(2);

    private @Nullable StepOutcome lastTimeout;

    private KnownTransactions(KafkaClient client) {
        this.heap = client.heap().part(0);
    }

    static KnownTransactions of(KafkaClient client) {
        return client.state(KnownTransactions.class, KnownTransactions::new);
    }

    long numberOf(Writer writer) {
        return numbers.getOrDefault(writer, 0L);
    }

    /** Returns false if the previous call was for the same transaction. */
    boolean noteTimeout(StepOutcome outcome) {
        boolean first = !outcome.equals(lastTimeout);
        lastTimeout = outcome;
        return first;
    }

    void note(StepOutcome outcome) {
        numbers.remove(outcome.writer());
        numbers.put(outcome.writer(), outcome.number());
        if (numbers.size() > MAX_WRITERS) {
            numbers.remove(numbers.keySet().iterator().next());
        }
        heap.set((long) WRITER_HEAP_BYTES * numbers.size());
    }
}
