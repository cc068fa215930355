package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Target;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A transaction of Kafka, as far as its producer knows it. */
public final class KafkaTransaction {
    final long producerId;
    /** With the stream that each was sent to. */
    final Map<Ledger.Entry, Target> records = new LinkedHashMap<>();

    boolean mayCommit;
    boolean committed;
    /** An undeletion may have given its streams other names. */
    boolean renamed;

    private final long deadlineNs;
    private boolean ended;

    KafkaTransaction(long producerId, int timeoutMs) {
        this.producerId = producerId;
        this.deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    /** Call it before the request is sent, since one without an answer may count. */
    public void committing() {
        mayCommit |= !ended;
    }

    public void committed() {
        if (!mayCommit) {
            throw new Finding(Finding.Rule.TRANSACTIONS, "a fenced producer has committed " + this);
        }
        committed = true;
        ended = true;
    }

    /** It was aborted, or its producer is fenced. */
    public void ended() {
        ended = true;
    }

    boolean mayHoldBack(Target stream) {
        return !ended && System.nanoTime() - deadlineNs < 0 && (renamed || records.containsValue(stream));
    }

    @Override
    public String toString() {
        return records.keySet().stream().map(record -> record.id).toList().toString();
    }
}
