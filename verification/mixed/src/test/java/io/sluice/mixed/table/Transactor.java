package io.sluice.mixed.table;

import io.sluice.mixed.clients.KafkaClient;
import io.sluice.mixed.clients.KafkaEpoch;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.KafkaTransaction;
import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A transactional producer of Kafka on its own connection. Its transaction stays open until an operation ends it. When
 * it is fenced or in doubt, its next write begins a new epoch.
 */
final class Transactor {
    /** The last one follows a timeout. */
    private static final Set<Errors> FENCED =
            Set.of(Errors.PRODUCER_FENCED, Errors.INVALID_PRODUCER_ID_MAPPING, Errors.UNKNOWN_PRODUCER_ID);

    private final Stage stage;
    private final Judge judge;
    /** By topic and partition. */
    private final Map<String, Integer> sequences = new HashMap<>();

    private final Deque<LateEnd> lateEnds = new ArrayDeque<>();
    /** The write that began the epoch. Its key and timeout hold for all later operations. */
    private Operation origin;

    private @Nullable KafkaClient client;
    private @Nullable KafkaEpoch epoch;
    private @Nullable KafkaTransaction open;

    private record LateEnd(KafkaClient abandoned, KafkaEpoch epoch, boolean commit) {}

    Transactor(Stage stage, Operation first) {
        this.stage = stage;
        this.judge = stage.judge(first);
        this.origin = first;
    }

    /** Keeps its connection if that still answers. */
    private void connect(Operation operation) throws IOException {
        try {
            if (client != null) {
                client.partitionCount(operation.text("queue"), false);
                return;
            }
        } catch (IOException lost) {
            disconnect();
        }
        client = new KafkaClient(stage.door(origin.with("node", operation.node())));
    }

    /** Begins an epoch of the operation's transactional id. Returns null if that fails. */
    static @Nullable KafkaEpoch init(KafkaClient client, Judge judge, Operation operation) throws IOException {
        KafkaEpoch begun = KafkaEpoch.init(client, operation.text("id"), operation.number("timeoutMs"));
        if (begun != null) {
            judge.permissions().usedAnyKey(operation);
            judge.transactions().fenced(begun.producerId());
        }
        return begun;
    }

    Result write(Operation operation) throws IOException {
        origin = epoch == null ? operation : origin;
        connect(operation);
        boolean any = false;
        try {
            epoch = epoch == null ? init(client, judge, operation) : epoch;
            for (String topic : List.of(operation.text("queue"), operation.text("also"))) {
                any |= epoch != null && write(operation, operation.target().sibling(topic));
            }
        } catch (IOException e) {
            giveUp();
            throw e;
        }
        if (epoch == null) {
            giveUp();
        }
        return Result.doneIf(any);
    }

    private boolean write(Operation operation, Target stream) throws IOException {
        int partitionCount = client.partitionCount(stream.queue(), false);
        if (partitionCount == 0) {
            return false;
        }
        Errors added = epoch.add(
                client,
                stream.queue(),
                IntStream.range(0, partitionCount).boxed().toList());
        if (added != Errors.NONE) {
            epoch = FENCED.contains(added) ? null : epoch;
            return false;
        }
        open = open == null ? judge.transactions().begin(epoch.producerId(), origin.number("timeoutMs")) : open;
        boolean any = false;
        for (int i = 0; i < operation.number("count"); i++) {
            any |= append(stream, "key" + i, partitionCount, operation.flag("repeated"));
        }
        if (operation.flag("offsets")) {
            epoch.stageOffset(client, stream.queue());
        }
        return any;
    }

    private boolean append(Target stream, String key, int partitionCount, boolean repeated) throws IOException {
        int partition = KafkaClient.partitionOf(key, partitionCount);
        String lane = stream.queue() + "/" + partition;
        String body = judge.transactions().write(open, stream);
        var batch = epoch.batch(stream.queue(), partition, sequences.getOrDefault(lane, 0), key, body);
        Result result = client.call(batch, 8);
        if (result.outcome() == Result.Outcome.UNKNOWN) {
            throw new IOException("a batch has timed out");
        } else if (result.done()) {
            sequences.merge(lane, 1, Integer::sum);
            judge.confirmed(origin, stream, body, false);
            if (repeated) {
                client.call(batch, 8);
            }
        }
        return result.done();
    }

    /** With {@code delayed}, the first request is held up on its connection, and a new connection ends it. */
    Result end(Operation operation) throws IOException {
        if (open == null) {
            return Result.doneIf(false);
        }
        boolean commit = operation.flag("commit");
        connect(operation);
        if (commit) {
            open.committing();
        }
        boolean done = false;
        try {
            if (operation.flag("delayed")) {
                lateEnds.add(new LateEnd(client, epoch, commit));
                client = null;
                connect(operation);
            }
            done = end(commit) && (!operation.flag("repeated") || end(commit));
            return Result.doneIf(done);
        } finally {
            open = null;
            if (!done) {
                giveUp();
            }
        }
    }

    private boolean end(boolean commit) throws IOException {
        Errors error = epoch.end(client, commit);
        error = error == Errors.CONCURRENT_TRANSACTIONS ? epoch.end(client, commit) : error;
        if (error == Errors.INVALID_TXN_STATE) {
            throw new Finding(Finding.Rule.TRANSACTIONS, "the end of " + open + " gets the final error " + error);
        } else if (error == Errors.NONE && commit) {
            open.committed();
        } else if (error == Errors.NONE || error == Errors.PRODUCER_FENCED || error == Errors.UNKNOWN_PRODUCER_ID) {
            open.ended();
        }
        return error == Errors.NONE;
    }

    /** Lets the latest delayed end arrive. Nobody acts on its answer. */
    Result deliverLateEnd() throws IOException {
        LateEnd late = lateEnds.pollLast();
        if (late != null) {
            try {
                late.epoch.end(late.abandoned, late.commit);
            } finally {
                Stage.close(late.abandoned, true);
            }
        }
        return Result.doneIf(late != null);
    }

    private void giveUp() {
        epoch = null;
        open = null;
        sequences.clear();
        disconnect();
    }

    private void disconnect() {
        if (client != null) {
            Stage.close(client, true);
            client = null;
        }
    }

    void close() {
        disconnect();
        lateEnds.forEach(late -> Stage.close(late.abandoned, true));
    }
}
