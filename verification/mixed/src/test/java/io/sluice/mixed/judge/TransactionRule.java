package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Target;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Readers see no open or aborted record of Kafka's transactions, and a committed one once. Only an open transaction
 * holds them back. From its commit on, {@link MessageRule} looks for each record.
 */
public final class TransactionRule {
    private final Ledger ledger;
    private final List<KafkaTransaction> transactions = new ArrayList<>();

    TransactionRule(Ledger ledger) {
        this.ledger = ledger;
    }

    public KafkaTransaction begin(long producerId, int timeoutMs) {
        KafkaTransaction transaction = new KafkaTransaction(producerId, timeoutMs);
        transactions.add(transaction);
        return transaction;
    }

    /** Returns the body of a new record. */
    public String write(KafkaTransaction transaction, Target stream) {
        String body = ledger.write(stream, 0);
        Ledger.Entry record = ledger.entry(Ledger.idOf(body));
        record.transaction = transaction;
        transaction.records.put(record, stream);
        return body;
    }

    /** That producer id has got a new epoch. */
    public void fenced(long producerId) {
        transactions.stream().filter(each -> each.producerId == producerId).forEach(KafkaTransaction::ended);
    }

    void changed(Operation operation) {
        if (operation.object("query").containsKey("as")) {
            transactions.forEach(each -> each.renamed = true);
        }
    }

    /** One visible record decides a commit that had no answer. */
    void shown(String id, String reader) {
        KafkaTransaction transaction = ledger.entry(id).transaction;
        if (transaction != null && !transaction.mayCommit) {
            throw new Finding(
                    Finding.Rule.TRANSACTIONS,
                    "aborted read: " + reader + " gets " + id + ", which is open or aborted");
        } else if (transaction != null) {
            transaction.committed();
        }
    }

    void check(Census now) {
        now.queues().forEach((queue, state) -> {
            Set<String> listed = new HashSet<>();
            for (QueueState.Stored stored : state.messages()) {
                if (!stored.heldBack()) {
                    shown(stored.id(), "a peek at " + queue);
                }
                // Each subscription can make a dead letter of a record, so a moved one may have copies.
                Ledger.Entry record = ledger.entry(stored.id());
                if (record.transaction != null
                        && queue.equals(record.transaction.records.get(record))
                        && state.hasForm("stream")
                        && !record.moved
                        && !stored.unacked()
                        && !listed.add(stored.id())) {
                    throw new Finding(
                            Finding.Rule.TRANSACTIONS, "duplicate: " + queue + " has " + stored.id() + " twice");
                }
            }
        });
    }

    /** The streams that hold messages back without a reason. */
    List<Target> stalled(Census now) {
        return now.queues().keySet().stream()
                .filter(queue -> now.queues().get(queue).messages().stream().anyMatch(QueueState.Stored::heldBack))
                .filter(queue -> transactions.stream().noneMatch(each -> each.mayHoldBack(queue)))
                .toList();
    }

    /** A line for each transaction that has records among these. */
    static String brokenCommits(List<Ledger.Entry> missing) {
        return missing.stream()
                .map(record -> record.transaction)
                .filter(Objects::nonNull)
                .distinct()
                .map(each ->
                        (missing.containsAll(each.records.keySet()) ? "\nlost commit: " : "\ntorn commit: ") + each)
                .collect(Collectors.joining());
    }
}
