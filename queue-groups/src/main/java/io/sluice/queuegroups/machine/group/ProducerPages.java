package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.transaction.StreamProducers;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.transaction.GroupTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists the Kafka producers of streams for one call of {@link GroupQueries#producers}, in bounded time. It reads them
 * from the {@link ProducerBatchHistory} objects and the open Kafka transactions. Changes no state.
 */
final class ProducerPages {
    /** Limits the work of one query. The batch histories have no index by stream, so each stream needs a scan. */
    private static final int MAX_VISITS = 10_000;

    private static final int VISITS_PER_ROW = 10;
    /** The maximum number of producers without an open Kafka transaction that are listed for one stream. */
    private static final int MAX_WITHOUT_TRANSACTION = 1_000;

    private final ProducerSequences sequences;
    private final @Nullable GroupTransactions transactions;
    private int visitCount;

    ProducerPages(GroupMachine group) {
        this.sequences = group.producers().sequences;
        this.transactions = group.transactions();
    }

    /**
     * Returns the producers of the first streams of the query. It omits the later streams once its work limit is
     * reached.
     */
    StreamProducers page(StreamProducers.Query query) {
        List<List<StreamProducers.Row>> streams = new ArrayList<>();
        while (streams.size() < query.queueIds().size() && visitCount < MAX_VISITS) {
            streams.add(producersOf(query.queueIds().get(streams.size())));
        }
        return new StreamProducers(streams);
    }

    /**
     * Returns the producers of a stream, sorted by id: all with records in an open Kafka transaction, and some of the
     * others. Those are found only among the group's {@link #MAX_VISITS} least recently used histories.
     */
    private List<StreamProducers.Row> producersOf(long queueId) {
        Map<Long, StreamProducers.Row> rows = new TreeMap<>();
        visitCount += sequences.visit(queueId, MAX_VISITS, (history, id) -> {
            if (rows.size() < MAX_WITHOUT_TRANSACTION) {
                rows.put(id, row(new TransactionStep.Writer(id, history.epoch), history, 0));
            }
        });
        if (transactions != null) {
            visitCount += transactions
                    .branches()
                    .forEachInStream(
                            queueId,
                            (writer, firstOffset) -> rows.put(
                                    writer.producerId(),
                                    row(writer, sequences.find(queueId, writer.producerId()), firstOffset)));
        }
        visitCount += VISITS_PER_ROW * (1 + rows.size());
        return List.copyOf(rows.values());
    }

    /**
     * Creates the row of one producer.
     *
     * @param history null if it was evicted or has expired; the last sequence number and its time are then -1
     * @param firstOffset the first offset of the producer's open Kafka transaction in the stream; 0 for none
     */
    private static StreamProducers.Row row(
            TransactionStep.Writer writer, @Nullable ProducerBatchHistory history, long firstOffset) {
        return history == null
                ? new StreamProducers.Row(writer, /* lastSequence= */ -1, /* lastMs= */ -1, firstOffset)
                : new StreamProducers.Row(
                        writer, Stamp.next(history.nextSequence(), -1), history.lastUsedMs(), firstOffset);
    }
}
